package io.lodestone.migrate.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.testkit.simulation.SimulatedDisk;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FullDiskJournalTest {
  private static final Map<String, String> LONG = Map.of("message", "x".repeat(5_000));

  private final Simulation simulation = new Simulation(1);
  private final SimulatedDisk disk = new SimulatedDisk(simulation);
  private final Path file = disk.path("/journal");

  @AfterEach
  void close() {
    simulation.close();
  }

  private Journal begin() throws IOException {
    Journal journal = Journal.open(file, simulation::now);
    journal.begin("1");
    return journal;
  }

  @Test
  void takesReservedSpace() throws IOException {
    try (Journal journal = begin()) {
      journal.reserveSpace();
      disk.fill();

      journal.record(Event.FAILED, LONG);
    }

    assertThat(Journal.read(file)).hasSize(2);
  }

  @Test
  void leavesNoPartOfRefusedEntry() throws IOException {
    try (Journal journal = begin()) {
      disk.fill();
      assertThatThrownBy(() -> journal.record(Event.FAILED, LONG)).hasMessageContaining("No space");

      journal.record(Event.FENCING, Map.of());
    }

    assertThat(Journal.read(file))
        .extracting(JournalEntry::event)
        .containsExactly(Event.BEGUN, Event.FENCING);
  }

  @Test
  void writesDeferredEntryBeforeNextOne() throws IOException {
    try (Journal journal = begin()) {
      journal.defer(Event.FENCING, Map.of());
      assertThat(journal.position().stage()).isEqualTo(Stage.FENCED);

      journal.record(Event.UNFENCED, Map.of());
    }

    assertThat(Journal.read(file))
        .extracting(JournalEntry::event)
        .containsExactly(Event.BEGUN, Event.FENCING, Event.UNFENCED);
  }
}
