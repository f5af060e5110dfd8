package io.lodestone.migrate.journal;

import static io.lodestone.migrate.journal.Stage.ABORTED;
import static io.lodestone.migrate.journal.Stage.ABORTING;
import static io.lodestone.migrate.journal.Stage.DONE;
import static io.lodestone.migrate.journal.Stage.FENCED;
import static io.lodestone.migrate.journal.Stage.FINISHING;
import static io.lodestone.migrate.journal.Stage.JOINING;
import static io.lodestone.migrate.journal.Stage.PREPARING;
import static io.lodestone.migrate.journal.Stage.REMOVING_NEW_MEMBERS;
import static io.lodestone.migrate.journal.Stage.RETURNED;
import static io.lodestone.migrate.journal.Stage.RETURNING;
import static io.lodestone.migrate.journal.Stage.ROLLED_BACK;
import static io.lodestone.migrate.journal.Stage.ROLLING_BACK;
import static io.lodestone.migrate.journal.Stage.SWITCHED;
import static io.lodestone.migrate.journal.Stage.SWITCHING;

import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Table;
import io.lodestone.migrate.journal.JournalEntry.Event;
import java.util.Map;
import java.util.Optional;

/**
 * The table of a migration's legal transitions. A run may journal a step only if the table has it
 * for the current {@link Stage}, and a request is possible only where its step is. Stateless.
 */
public final class Lifecycle {
  /** What a journal entry does. Entries that only report something are no steps. */
  public enum Step {
    ADD_MEMBERS,
    FENCE_SOURCE,
    UNFENCE_SOURCE,
    CUT_OVER,
    CLIENTS_SENT,
    AWAIT_CLIENTS,
    RETIRE_SOURCE,
    FINISH,
    ABORT,
    FENCE_DESTINATION,
    REMOVE_NEW_MEMBERS,
    COMMIT_ROLLBACK,
    CLIENTS_SENT_BACK,
    CLIENTS_BACK,
    PLAN_MACHINES,
    PREPARE_MACHINE,
    SWITCH_MACHINE,
    RETIRE_MACHINE,
    RESTORE_MACHINE
  }

  private static final Table<Stage, Step, Stage> TRANSITIONS =
      ImmutableTable.<Stage, Step, Stage>builder()
          // The cutover to a new cluster.
          .put(PREPARING, Step.FENCE_SOURCE, FENCED)
          .put(FENCED, Step.FENCE_SOURCE, FENCED)
          .put(FENCED, Step.UNFENCE_SOURCE, PREPARING)
          .put(FENCED, Step.CUT_OVER, SWITCHING)
          .put(SWITCHING, Step.CUT_OVER, SWITCHING)
          .put(SWITCHING, Step.CLIENTS_SENT, SWITCHED)
          .put(SWITCHED, Step.CUT_OVER, SWITCHED)
          .put(SWITCHED, Step.AWAIT_CLIENTS, SWITCHED)
          // The end.
          .put(SWITCHED, Step.RETIRE_SOURCE, FINISHING)
          .put(SWITCHED, Step.FINISH, DONE)
          .put(FINISHING, Step.RETIRE_SOURCE, FINISHING)
          .put(FINISHING, Step.FINISH, DONE)
          .put(PREPARING, Step.ABORT, ABORTED)
          // A rollback.
          .put(SWITCHING, Step.FENCE_DESTINATION, ROLLING_BACK)
          .put(SWITCHED, Step.FENCE_DESTINATION, ROLLING_BACK)
          .put(FINISHING, Step.FENCE_DESTINATION, ROLLING_BACK)
          .put(DONE, Step.FENCE_DESTINATION, ROLLING_BACK)
          .put(ROLLING_BACK, Step.FENCE_DESTINATION, ROLLING_BACK)
          .put(ROLLING_BACK, Step.UNFENCE_SOURCE, ROLLING_BACK)
          .put(ROLLING_BACK, Step.COMMIT_ROLLBACK, RETURNING)
          .put(RETURNING, Step.UNFENCE_SOURCE, RETURNING)
          .put(RETURNING, Step.CLIENTS_SENT_BACK, RETURNED)
          .put(RETURNED, Step.AWAIT_CLIENTS, RETURNED)
          .put(RETURNED, Step.CLIENTS_BACK, ROLLED_BACK)
          // A rollback that has failed is undone, and goes back to where it began.
          .put(ROLLING_BACK, Step.FENCE_SOURCE, ROLLING_BACK)
          .put(ROLLING_BACK, Step.CUT_OVER, SWITCHING)
          .put(ROLLING_BACK, Step.AWAIT_CLIENTS, SWITCHED)
          .put(ROLLING_BACK, Step.FINISH, DONE)
          // Replacing the members of one cluster.
          .put(PREPARING, Step.ADD_MEMBERS, JOINING)
          .put(JOINING, Step.CUT_OVER, SWITCHING)
          .put(PREPARING, Step.REMOVE_NEW_MEMBERS, ABORTING)
          .put(JOINING, Step.REMOVE_NEW_MEMBERS, ABORTING)
          .put(ABORTING, Step.REMOVE_NEW_MEMBERS, ABORTING)
          .put(ABORTING, Step.ABORT, ABORTED)
          .put(SWITCHING, Step.REMOVE_NEW_MEMBERS, REMOVING_NEW_MEMBERS)
          .put(SWITCHED, Step.REMOVE_NEW_MEMBERS, REMOVING_NEW_MEMBERS)
          .put(REMOVING_NEW_MEMBERS, Step.REMOVE_NEW_MEMBERS, REMOVING_NEW_MEMBERS)
          .put(REMOVING_NEW_MEMBERS, Step.COMMIT_ROLLBACK, ROLLED_BACK)
          .put(ROLLED_BACK, Step.CLIENTS_SENT_BACK, ROLLED_BACK)
          // Changing the members' machines.
          .put(PREPARING, Step.PLAN_MACHINES, PREPARING)
          .put(JOINING, Step.PREPARE_MACHINE, JOINING)
          .put(SWITCHING, Step.SWITCH_MACHINE, SWITCHING)
          // A skipped API server is moved after all if its machine comes back.
          .put(SWITCHED, Step.SWITCH_MACHINE, SWITCHED)
          .put(FINISHING, Step.SWITCH_MACHINE, FINISHING)
          .put(FINISHING, Step.RETIRE_MACHINE, FINISHING)
          .put(ABORTING, Step.RESTORE_MACHINE, ABORTING)
          .put(REMOVING_NEW_MEMBERS, Step.RESTORE_MACHINE, REMOVING_NEW_MEMBERS)
          // The same for a new cluster. Nothing is changed while writers wait.
          .put(PREPARING, Step.PREPARE_MACHINE, PREPARING)
          .put(PREPARING, Step.SWITCH_MACHINE, PREPARING)
          .put(PREPARING, Step.RESTORE_MACHINE, ABORTING)
          .put(SWITCHED, Step.PREPARE_MACHINE, SWITCHED)
          .put(SWITCHED, Step.RETIRE_MACHINE, SWITCHED)
          .put(RETURNED, Step.RESTORE_MACHINE, RETURNED)
          .buildOrThrow();

  private Lifecycle() {}

  public static boolean allows(Stage stage, Step step) {
    return TRANSITIONS.contains(stage, step);
  }

  /** Fails if the table forbids this entry, which would be a fault of the program. */
  public static void requireLegal(Stage stage, Event event, Map<String, String> facts) {
    Optional<Step> step = stepOf(event, facts);
    if (step.isPresent() && !allows(stage, step.get())) {
      throw new IllegalStateException("the step " + step.get() + " is illegal in stage " + stage);
    }
  }

  /**
   * The stage after an entry. Cold migrations and earlier builds have also written steps that the
   * table lacks. Of those, only the end of the migration counts.
   */
  static Stage after(Stage stage, JournalEntry entry) {
    Optional<Step> step = stepOf(entry.event(), entry.facts());
    if (step.isEmpty()) {
      return stage;
    }
    Stage next = TRANSITIONS.get(stage, step.get());
    if (next != null) {
      return next;
    }
    return switch (step.get()) {
      case FINISH -> DONE;
      case ABORT -> ABORTED;
      case COMMIT_ROLLBACK -> ROLLED_BACK;
      default -> stage;
    };
  }

  private static Optional<Step> stepOf(Event event, Map<String, String> facts) {
    return switch (event) {
      case ENTERED -> stepInto(Phase.valueOf(facts.getOrDefault("phase", "")));
      case ENDED ->
          Optional.of(stepTo(MigrationOutcome.valueOf(facts.getOrDefault("outcome", ""))));
      case REPLACING_MEMBERS -> Optional.of(Step.ADD_MEMBERS);
      case FENCING -> Optional.of(Step.FENCE_SOURCE);
      case UNFENCED -> Optional.of(Step.UNFENCE_SOURCE);
      case OPENED -> Optional.of(Step.CLIENTS_SENT);
      case RETIRED -> Optional.of(Step.RETIRE_SOURCE);
      case FENCING_DESTINATION -> Optional.of(Step.FENCE_DESTINATION);
      case ROLLING_BACK -> Optional.of(Step.REMOVE_NEW_MEMBERS);
      case RETURNED -> Optional.of(Step.CLIENTS_SENT_BACK);
      case CLIENTS_LEFT -> Optional.of(Step.CLIENTS_BACK);
      case MACHINES_PLANNED -> Optional.of(Step.PLAN_MACHINES);
      case CHANGING_MACHINE, CHANGED_MACHINE ->
          Optional.of(stepFor(MachineChange.Kind.valueOf(facts.getOrDefault("change", ""))));
      case RESTORING_MACHINE, RESTORED_MACHINE -> Optional.of(Step.RESTORE_MACHINE);
      case BEGUN,
          SKIPPED_MACHINE,
          FORGING,
          SEEDING_LATE,
          SEEDED,
          REHEARSED,
          LEADING,
          USERS_COPIED,
          FENCED,
          PROVED,
          HANDING_OVER,
          HANDED_OVER,
          DIFFERED,
          REFUSED,
          FAILED ->
          Optional.empty();
    };
  }

  private static Optional<Step> stepInto(Phase phase) {
    return switch (phase) {
      case CUTOVER -> Optional.of(Step.CUT_OVER);
      case REVERSE_SYNC, AWAIT_CLIENTS -> Optional.of(Step.AWAIT_CLIENTS);
      case REMOVE_MEMBERS -> Optional.of(Step.RETIRE_SOURCE);
      default -> Optional.empty();
    };
  }

  private static Step stepFor(MachineChange.Kind change) {
    return switch (change) {
      case DISABLE_REPAIR, START_MEMBER, START_AGENT -> Step.PREPARE_MACHINE;
      case MOVE_API_SERVER, MOVE_AGENT, UPDATE_KUBEADM_CONFIG -> Step.SWITCH_MACHINE;
      case RETIRE_MEMBER, WRITE_FINAL_MEMBERS, ENABLE_REPAIR -> Step.RETIRE_MACHINE;
    };
  }

  private static Step stepTo(MigrationOutcome outcome) {
    return switch (outcome) {
      case DONE -> Step.FINISH;
      case ABORTED -> Step.ABORT;
      case ROLLED_BACK -> Step.COMMIT_ROLLBACK;
    };
  }
}
