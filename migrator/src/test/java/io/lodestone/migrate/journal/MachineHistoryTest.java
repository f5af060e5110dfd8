package io.lodestone.migrate.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineChange.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class MachineHistoryTest {
  /** A rollback after a half-made change. The machine cp2 is dead. */
  private static final Path STORED = Path.of("src/test/resources/stored/machines-1.journal");

  /** A move of three members with automatic repair, after the new member has started. */
  private static final Path WITH_REPAIR = STORED.resolveSibling("machines-1-repair.journal");

  @Test
  void readsEveryKindOfChangeFromStoredJournals() throws IOException {
    List<MachineChange> planned = new ArrayList<>();
    for (Path file : List.of(STORED, WITH_REPAIR)) {
      planned.addAll(MachineHistory.of(Journal.read(file)).plan().orElseThrow());
    }

    assertThat(planned).extracting(MachineChange::kind).contains(Kind.values());
  }

  @Test
  void readsClusterOfDisabledRepair() throws IOException {
    MachineHistory history = MachineHistory.of(Journal.read(WITH_REPAIR));

    assertThat(history.stateBefore(new MachineChange(Kind.DISABLE_REPAIR, "admin@cp2")))
        .hasValue("default");
  }

  @Test
  void readsStoredJournal() throws IOException {
    List<JournalEntry> entries = Journal.read(STORED);
    MachineHistory history = MachineHistory.of(entries);

    MachineChange halfMade = new MachineChange(Kind.MOVE_API_SERVER, "cp2");
    assertThat(Position.of(entries).stage()).isEqualTo(Stage.REMOVING_NEW_MEMBERS);
    assertThat(history.toUndo())
        .containsExactly(
            halfMade,
            new MachineChange(Kind.START_AGENT, "new1"),
            new MachineChange(Kind.START_MEMBER, "new1"));
    assertThat(history.stateBefore(halfMade)).hasValue("https://127.0.0.1:2379");
    assertThat(MigrationReport.of(entries).leftToDo()).containsExactly("cp2 does not answer");
  }

  @Test
  void keepsRandomPlans() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      List<MachineChange> plan = new ArrayList<>();
      while (random.nextInt(5) > 0) {
        plan.add(
            new MachineChange(
                List.of(Kind.values()).get(random.nextInt(Kind.values().length)),
                "a=:\" é-1".substring(random.nextInt(8))));
      }
      List<String> leftOut = plan.stream().map(MachineChange::toString).toList();
      JournalEntry entry =
          new JournalEntry(
              Instant.EPOCH, Event.MACHINES_PLANNED, MachineHistory.facts(plan, leftOut));

      assertThat(MachineHistory.of(List.of(entry)).plan()).hasValue(plan);
      assertThat(MachineHistory.of(List.of(entry)).leftOut()).isEqualTo(leftOut);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "MACHINES_PLANNED, changes, START_MEMBER, is damaged",
    "CHANGING_MACHINE, change, START_MEMBER, is damaged",
    "CHANGED_MACHINE, change, REBOOT, this build does not know"
  })
  void refusesInvalidEntry(
      Event event, String fact, String value, String error, @TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("journal");
    Journal.replace(
        file,
        List.of(
            Journal.beginning(Instant.EPOCH, "c1"),
            new JournalEntry(Instant.EPOCH, event, Map.of(fact, value, "member", "a"))));

    assertThatThrownBy(() -> Journal.read(file)).hasMessageContainingAll("line 2", error);
  }
}
