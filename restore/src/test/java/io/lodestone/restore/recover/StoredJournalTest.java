package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.StateDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Journals that builds with each format version wrote on machines with systemd. */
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

  /**
   * Version 1 left no files that record the swap. The columns say where each copy of the data is.
   */
  @ParameterizedTest
  @CsvSource({
    "STOPPING,      .,         ASIDE/new",
    "STOPPING,      ASIDE/old, ASIDE/new",
    "OLD_SET_ASIDE, ASIDE/old, ASIDE/new",
    "OLD_SET_ASIDE, ASIDE/old, .",
    "REPLACED,      ASIDE/old, .",
    "DONE,          ASIDE/old, .",
    "UNDOING,       ASIDE/old, ASIDE/undone",
    "NEW_SET_ASIDE, .,         ASIDE/undone",
    "OLD_BACK,      .,         ASIDE/undone"
  })
  void continuesAndRevertsSwapOfVersion1(String stage, String oldData, String newData)
      throws Exception {
    Machine machine = new Machine(root, "host0", Optional.empty());
    Journal journal;
    try (StateDirectory state = StateDirectory.open(machine, Scheduler.system())) {
      Files.writeString(
          state.path().resolve("journal.json"),
          Files.readString(Path.of("src/test/resources/stored/recovery-journal-1.json"))
              .replaceFirst("(\"stage\" *: *\")\\w+", "$1" + stage));
      state.write(state.journal().orElseThrow());
      journal = state.journal().orElseThrow();
    }
    Path data = machine.resolve(journal.installation().dataDirectory());
    for (Map.Entry<String, String> copy : Map.of("old", oldData, "new", newData).entrySet()) {
      Path member =
          data.resolve(copy.getValue().replace("ASIDE", journal.aside())).resolve("member");
      Files.writeString(Files.createDirectories(member.normalize()).resolve("db"), copy.getKey());
    }

    if (journal.stage() != Journal.Stage.UNDOING) {
      journal.swapOn(machine).install();
      assertThat(data.resolve("member/db")).hasContent("new");
    }
    journal.swapOn(machine).revert();

    assertThat(data.resolve("member/db")).hasContent("old");
    assertThat(data.resolve(journal.aside()).resolve("undone/member/db")).hasContent("new");
  }

  @Test
  void readsJournalsOfVersion2() throws Exception {
    try (StateDirectory state =
        StateDirectory.open(new Machine(root, "cp1", Optional.empty()), Scheduler.system())) {
      Path stored = Path.of("src/test/resources/stored");
      Files.copy(stored.resolve("recovery-journal-2.json"), state.path().resolve("journal.json"));
      Files.copy(stored.resolve("rejoin-journal-2.json"), state.path().resolve("rejoin.json"));

      Journal undo = state.journal().orElseThrow();

      assertThat(undo.plan().undoes().orElseThrow().newRevision())
          .isLessThan(undo.plan().newRevision());
      assertThat(undo.undoneAside()).isPresent().isNotEqualTo(Optional.of(undo.aside()));
      assertThat(undo.proof().flatMap(HashProof::revision)).isPresent();
      assertThat(state.rejoinJournal().orElseThrow().hashKv()).isPresent();
    }
  }

  @Test
  void readsAndWritesJournalOfExternalControlPlane() throws Exception {
    try (StateDirectory state =
        StateDirectory.open(new Machine(root, "cp1", Optional.empty()), Scheduler.system())) {
      Path stored = Path.of("src/test/resources/stored/recovery-journal-2-external.json");
      Path file = Files.copy(stored, state.path().resolve("journal.json"));

      Journal journal = state.journal().orElseThrow();
      state.write(journal);

      assertThat(journal.installation().hasMember()).isFalse();
      assertThat(journal.installation().member().describe())
          .startsWith("etcd at http://127.0.0.1:");
      assertThat(journal.installation().services()).singleElement().isInstanceOf(StaticPod.class);
      assertThat(journal.member()).isEmpty();
      assertThat(journal.proof()).isEmpty();
      assertThat(file).hasSameTextualContentAs(stored);
    }
  }

  @Test
  void readsAndWritesJournalOfContainer() throws Exception {
    try (StateDirectory state =
        StateDirectory.open(new Machine(root, "cp1", Optional.empty()), Scheduler.system())) {
      Path stored = Path.of("src/test/resources/stored/recovery-journal-2-docker.json");
      Path file = Files.copy(stored, state.path().resolve("journal.json"));

      Journal journal = state.journal().orElseThrow();
      state.write(journal);

      assertThat(journal.installation().member().describe()).isEqualTo("container app-etcd-1");
      assertThat(file).content().isEqualToIgnoringWhitespace(Files.readString(stored));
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
