package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.SystemdService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal that the first build with {@code recover} wrote on a machine with systemd. */
final class StoredJournalTest {
  @TempDir Path root;

  @Test
  void aJournalOfVersion1StillHasAllThatContinuesOrUndoesTheRecovery() throws Exception {
    try (StateDirectory state =
        StateDirectory.open(new Machine(root, "host0", Optional.empty()), Scheduler.system())) {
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

  @Test
  void readsRejoinJournalOfVersion1() throws Exception {
    try (StateDirectory state =
        StateDirectory.open(new Machine(root, "node", Optional.empty()), Scheduler.system())) {
      Path file =
          Files.copy(
              Path.of("src/test/resources/stored/rejoin-journal-1.json"),
              state.path().resolve("rejoin.json"));
      RejoinJournal journal = state.rejoinJournal().orElseThrow();
      assertThat(journal.stage()).isEqualTo(RejoinJournal.Stage.DONE);
      assertThat(journal.voters()).hasSize(2);
      assertThat(journal.newId()).isPresent().isNotEqualTo(journal.oldId());

      String text = Files.readString(file);
      Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n"));
      assertThat(state.rejoinJournal()).contains(journal);
      for (String damaged : List.of("", "null", "{}", text.substring(0, text.length() / 2))) {
        Files.writeString(file, damaged);
        assertThatThrownBy(state::rejoinJournal).isInstanceOf(CorruptDataException.class);
      }
      Files.writeString(file, "{\"version\": 3}");
      assertThatThrownBy(state::rejoinJournal).isInstanceOf(UnsupportedFormatException.class);
    }
  }
}
