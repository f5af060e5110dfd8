package io.lodestone.migrate.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.journal.JournalEntry.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LifecycleTest {
  private final List<JournalEntry> entries = new ArrayList<>();

  private void add(Event event, String... fact) {
    Map<String, String> facts = fact.length == 0 ? Map.of() : Map.of(fact[0], fact[1]);
    entries.add(new JournalEntry(Instant.EPOCH.plusSeconds(entries.size()), event, facts));
  }

  private Stage stage() {
    return Position.of(entries).stage();
  }

  private void cutOver() {
    add(Event.FENCING);
    add(Event.ENTERED, "phase", "CUTOVER");
    add(Event.OPENED);
  }

  @Test
  void refusesToLiftFenceOnceClientsMayHaveMoved() {
    cutOver();

    assertThatThrownBy(() -> Lifecycle.requireLegal(stage(), Event.UNFENCED, Map.of()))
        .hasMessage("the step UNFENCE_SOURCE is illegal in stage SWITCHED");
  }

  @Test
  void keepsRollbackOpenUntilDestinationIsKnownToBeReopened() {
    cutOver();
    add(Event.FENCING_DESTINATION);
    add(Event.UNFENCED);
    add(Event.FENCING);
    add(Event.REFUSED, "request", "ROLLBACK");
    assertThat(stage()).isEqualTo(Stage.ROLLING_BACK);

    add(Event.ENTERED, "phase", "REVERSE_SYNC");

    assertThat(stage()).isEqualTo(Stage.SWITCHED);
  }

  @Test
  void endsRollbackOfBuildThatNeverRecordedItsBeginning() {
    cutOver();
    add(Event.UNFENCED);
    add(Event.ENDED, "outcome", "ROLLED_BACK");

    assertThat(stage()).isEqualTo(Stage.ROLLED_BACK);
  }

  @Test
  void countsWaitWhileNoProcessRan() {
    add(Event.FENCING);
    add(Event.UNFENCED);
    add(Event.FENCING);
    add(Event.ENTERED, "phase", "STEADY"); // The process was killed, and another has resumed.
    cutOver();

    assertThat(MigrationReport.of(entries).writersWaitedMillis()).hasValue(4_000);
  }
}
