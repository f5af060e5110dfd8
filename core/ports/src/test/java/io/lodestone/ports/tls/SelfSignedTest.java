package io.lodestone.ports.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lodestone.ports.tls.ServerTls.KeyFiles;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SelfSignedTest {
  private static final int DISK_MIB = 16;

  @TempDir Path folder;

  /** A crash came after the key had its name, or while the certificate was written. */
  @Test
  void whatACrashLeftHalfDoneIsMadeAnew() throws Exception {
    String before = made(folder);
    Files.delete(folder.resolve("cert.pem"));
    Files.writeString(folder.resolve("cert.pem.new"), "-----BEGIN CERT");
    Files.writeString(folder.resolve("key.pem.new"), "");
    String after = made(folder);
    assertThat(after).isNotEqualTo(before);
    assertThat(made(folder)).isEqualTo(after);
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("cert.pem", "key.pem");
  }

  @Test
  void aCertificateOutlivesALossOfPower() throws Exception {
    assumeThat(CrashDisk.isPossible()).as("root, and loop devices").isTrue();
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), DISK_MIB)) {
      Path directory = disk.root().resolve("fixtures").resolve("peer");
      String made = made(directory);
      disk.crash();
      disk.recover();
      assertThat(made(directory)).isEqualTo(made);
    }
  }

  /** The certificate there, which fits its key. */
  private static String made(Path directory) throws IOException {
    KeyFiles made = SelfSigned.in(directory, List.of("127.0.0.1"), 1);
    assertThat(made.manager().getServerAliases("EC", null)).hasSize(1);
    return Files.readString(made.certificate());
  }
}
