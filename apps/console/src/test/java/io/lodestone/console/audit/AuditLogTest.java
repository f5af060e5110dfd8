package io.lodestone.console.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
  @TempDir Path folder;

  private static AuditEntry entry(String subject) {
    return new AuditEntry(
        Instant.EPOCH, "ada\n{", "::1", "prod", "put-key", subject, 7, AuditEntry.DONE, "");
  }

  @Test
  void aLineThatACrashHasTornAnywhereHidesNoOtherEntry() throws IOException {
    Path file = folder.resolve("state/audit.jsonl");
    AuditLog log = AuditLog.open(file);
    log.append(entry("first"));
    int intact = (int) Files.size(file);
    log.append(entry("törn"));
    byte[] both = Files.readAllBytes(file);
    for (int length = intact; length < both.length - 1; length++) {
      Files.write(file, Arrays.copyOf(both, length));

      log.append(entry("next"));

      assertThat(log.newest(10)).containsExactly(entry("next"), entry("first"));
    }
  }

  @Test
  void aPowerLossThatTearsALineHidesNoOtherEntry() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(1);
    AuditEntry torn = entry("torn ".repeat(2000));
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 32)) {
      AuditLog log = AuditLog.open(disk.root().resolve("state/audit.jsonl"));
      for (int crash = 1; crash <= 8; crash++) {
        log.append(entry("kept"));
        disk.crashDuring(() -> log.append(torn), random);
        disk.recover();

        assertThat(log.newest(100))
            .filteredOn(found -> !found.equals(torn))
            .isEqualTo(Collections.nCopies(crash, entry("kept")));
      }
    }
  }

  @Test
  void theLogIsPrivateAndBeginsAnewAfterARotation() throws IOException {
    Path file = folder.resolve("audit.jsonl");
    AuditLog log = AuditLog.open(file);
    log.append(entry("old"));
    Files.move(file, folder.resolve("audit.jsonl.1"));
    assertThat(log.newest(10)).isEmpty();

    log.append(entry("new"));

    assertThat(log.newest(10)).containsExactly(entry("new"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }
}
