package io.lodestone.proxy.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import io.lodestone.client.Endpoint;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SwitchFileTest {
  private static final List<Endpoint> OLD =
      List.of(Endpoint.parse("10.0.0.1:2379"), Endpoint.parse("10.0.0.2:2379"));
  private static final List<Endpoint> NEW = List.of(Endpoint.parse("https://[fd00::1]:2379"));

  @TempDir Path folder;

  private static byte[] versionOne() throws IOException {
    return Resources.toByteArray(Resources.getResource("stored/proxy-1/endpoints"));
  }

  private List<Endpoint> read(byte[] content) throws IOException {
    Files.write(folder.resolve("endpoints"), content);
    return new SwitchFile(folder, Lists.reverse(OLD)).read();
  }

  @Test
  void versionOneIsWrittenAndRead() throws IOException {
    new SwitchFile(folder, OLD).write(NEW);

    assertThat(folder.resolve("endpoints")).hasBinaryContent(versionOne());
    assertThat(read(versionOne())).isEqualTo(NEW);
  }

  @Test
  void everyTruncationAndEveryChangedByteIsRefused() throws IOException {
    byte[] intact = versionOne();
    for (int at = 0; at < intact.length; at++) {
      byte[] truncated = Arrays.copyOf(intact, at);
      byte[] changed = intact.clone();
      changed[at] ^= 0x10;
      assertThatThrownBy(() -> read(truncated)).hasMessageContaining("is damaged");
      assertThatThrownBy(() -> read(changed)).hasMessageContaining("is damaged");
    }
  }

  @Test
  void aPowerLossKeepsTheLastRecordWhole() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(1);
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 32)) {
      SwitchFile file = new SwitchFile(disk.root().resolve("proxy"), OLD);
      for (int crash = 1; crash <= 6; crash++) {
        List<Endpoint> switched = Collections.nCopies(100, Endpoint.parse("10.0.1.1:" + crash));
        // A record that is overwritten in place would be torn.
        disk.crashDuring(() -> file.write(switched), random);
        disk.recover();

        assertThat(file.read()).isEqualTo(switched);
      }
    }
  }

  @Test
  void aNewerVersionIsNotCalledDamaged() {
    assertThatThrownBy(() -> read("lodestone proxy endpoints 2\nmore\n".getBytes(UTF_8)))
        .hasMessageContaining("newer build");
  }
}
