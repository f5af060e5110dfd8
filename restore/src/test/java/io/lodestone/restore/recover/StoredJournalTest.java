package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.SystemdService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal that the first build with {@code recover} wrote on a machine with systemd. */
final class StoredJournalTest {
  @TempDir Path root;

  @Test
  void aJournalOfVersion1StillHasAllThatContinuesOrUndoesTheRecovery() throws Exception {
    try (StateDirectory state = StateDirectory.open(new Machine(root, "host0", Optional.empty()))) {
      Files.copy(
          Path.of("src/test/resources/stored/recovery-journal-1.json"),
          state.path().resolve("journal.json"));

      Journal journal = state.journal().orElseThrow();

      assertThat(journal.member()).isEqualTo("host0");
      assertThat(journal.aside()).startsWith("lodestone-recover-2026");
      assertThat(journal.plan().point().revision()).isEqualTo(31);
      assertThat(journal.plan().newRevision()).isEqualTo(2_000_000_000L);
      assertThat(journal.plan().members()).hasSize(3);
      assertThat(journal.installation().dataDirectory()).isEqualTo("/var/lib/etcd/default");
      assertThat(journal.installation().member()).isInstanceOf(SystemdService.class);
    }
  }
}
