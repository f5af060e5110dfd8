package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.lodestone.api.authpb.Role;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.fence.OriginalRoles;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.rollback.OverwrittenValues;
import io.lodestone.testkit.CrashDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files beside a migration's journal, after a power loss that tears a write. */
final class MigrationPowerLossTest {
  @TempDir Path folder;

  @Test
  void savedValuesAndRolesStayAndATornStatusIsNone() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(1);
    MigrationStatus status = new MigrationStatus(Instant.EPOCH, Phase.STEADY, 5, 5, 0, 0, 0, false);
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 32)) {
      MigrationDirectory directory = new MigrationDirectory(disk.root());
      for (int crash = 1; crash <= 8; crash++) {
        Role role = Role.newBuilder().setName(ByteString.copyFromUtf8("role" + crash)).build();
        new OriginalRoles(disk.root().resolve("revoked-roles")).remember(List.of(role));
        try (OverwrittenValues saved =
            OverwrittenValues.open(disk.root().resolve("overwritten.jsonl"))) {
          saved.add(KeyValue.newBuilder().setModRevision(crash).build());
          directory.write(status);
          KeyValue large =
              KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[9000])).build();
          disk.crashDuring(() -> saved.add(large), random);
        }
        disk.recover();

        assertThat(Files.readAllLines(disk.root().resolve("overwritten.jsonl")))
            .filteredOn(line -> line.startsWith("{\"key\":\"\",\"value\":\"\","))
            .hasSize(crash);
        assertThat(new OriginalRoles(disk.root().resolve("revoked-roles")).remembered())
            .containsExactly(role);
        assertThat(directory.status()).isIn(Optional.empty(), Optional.of(status));
      }
    }
  }
}
