package io.lodestone.proxy.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import io.lodestone.client.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
  void aNewerVersionIsNotCalledDamaged() {
    assertThatThrownBy(() -> read("lodestone proxy endpoints 2\nmore\n".getBytes(UTF_8)))
        .hasMessageContaining("newer build");
  }
}
