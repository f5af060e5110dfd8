package io.lodestone.migrate.members;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.MachineHistory;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes and undoes the planned changes to machines, one at a time, and journals each before and
 * after. Every method may be repeated, and does nothing in a migration without {@link Machines}.
 *
 * <p>A machine may be dead for good, so cleaning up skips a step that keeps failing. A step on
 * which an API server depends is skipped only by force, and its move only if its own machine is
 * unreachable. Confined to the migration's thread.
 */
@NullMarked
final class MachineSteps implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MachineSteps.class);
  private static final int ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Set<Kind> AT_CUTOVER =
      Set.of(Kind.MOVE_API_SERVER, Kind.MOVE_AGENT, Kind.UPDATE_KUBEADM_CONFIG);

  private final Optional<Machines> machines;
  private final MigrationStateTracker tracker;

  private interface Action {
    void run() throws IOException, InterruptedException;
  }

  private interface Query<T> {
    T ask() throws IOException, InterruptedException;
  }

  /** Fails unless the options and the journal agree on whether machines are changed. */
  MachineSteps(RunContext run) {
    this.machines = run.options().machines();
    this.tracker = run.tracker();
    boolean planned = history().plan().isPresent();
    boolean begun =
        tracker.position().sameCluster()
            || tracker.journal().state().seeded().isPresent()
            || !tracker.stage().isBeforeCutover();
    if ((planned || begun) && planned != machines.isPresent()) {
      throw new LodestoneException(
          "the migration in "
              + run.options().directory()
              + " was started "
              + (planned ? "with" : "without")
              + " access to the members' machines",
          "resume it with the settings that it was started with");
    }
  }

  private MachineHistory history() {
    return MachineHistory.of(tracker.journal().entries());
  }

  private List<MachineChange> pending(Set<Kind> kinds) {
    MachineHistory history = history();
    return history.plan().orElse(List.of()).stream()
        .filter(change -> kinds.contains(change.kind()) && !history.isApplied(change))
        .toList();
  }

  void recordPlan(List<PreflightCheck> checks) throws IOException, InterruptedException {
    if (machines.isPresent()) {
      List<MachineChange> plan = machines.get().plan();
      List<String> leftOut =
          checks.stream()
              .filter(check -> check.name().equals(Machines.LEFT_OUT))
              .map(check -> check.detail() + "; " + check.hint())
              .toList();
      if (!history().plan().equals(Optional.of(plan)) || !history().leftOut().equals(leftOut)) {
        tracker.recordIntent(Event.MACHINES_PLANNED, MachineHistory.facts(plan, leftOut));
      }
    }
  }

  void startMember(String name, Map<String, String> variables, boolean running)
      throws IOException, InterruptedException {
    MachineChange change = new MachineChange(Kind.START_MEMBER, name);
    if (machines.isPresent() && !(running && history().isApplied(change))) {
      tracker.checkRequests();
      apply(change, variables);
    }
  }

  /** Makes the planned changes of one kind before the cutover. */
  void prepare(Kind kind) throws IOException, InterruptedException {
    for (MachineChange change : pending(Set.of(kind))) {
      tracker.checkRequests();
      apply(change, Map.of());
    }
  }

  /** Makes the planned changes of one kind after the cutover. Only force skips one that fails. */
  void require(Kind kind, boolean forced) throws IOException, InterruptedException {
    for (MachineChange change : pending(Set.of(kind))) {
      runRequired(change, () -> apply(change, Map.of()), forced);
    }
  }

  /** Makes the cutover's changes. {@code checkpoint} runs before each, and may fail. */
  void cutOver(boolean forced, Runnable checkpoint) throws IOException, InterruptedException {
    for (MachineChange change : pending(AT_CUTOVER)) {
      checkpoint.run();
      runRequired(
          change, forced ? () -> applyByForce(change) : () -> apply(change, Map.of()), forced);
    }
  }

  /**
   * Moves the skipped API servers whose machines are back. Returns the others' machines that have
   * an old member. Fails if an API server may still run on one that has none.
   */
  List<String> retrySkippedMoves() throws IOException, InterruptedException {
    return retryIfReachable(
        pending(Set.of(Kind.MOVE_API_SERVER)),
        change -> () -> applyByForce(change),
        /* ofOldMembers= */ true);
  }

  /** The same for the API servers that a rollback has skipped. */
  List<String> retrySkippedReturns() throws IOException, InterruptedException {
    return retryIfReachable(
        history().toUndo().stream().filter(one -> one.kind() == Kind.MOVE_API_SERVER).toList(),
        change -> () -> undo(change),
        /* ofOldMembers= */ false);
  }

  private List<String> retryIfReachable(
      List<MachineChange> skipped, Function<MachineChange, Action> step, boolean ofOldMembers)
      throws IOException, InterruptedException {
    List<String> withMember = new ArrayList<>();
    List<String> withoutMember = new ArrayList<>();
    for (MachineChange change : skipped) {
      if (!isUnreachable(change) || !history().endsWith(change, Event.SKIPPED_MACHINE)) {
        runOrSkip(change, step.apply(change));
      }
      if (history().endsWith(change, Event.SKIPPED_MACHINE)) {
        boolean hasMember =
            history()
                .plan()
                .orElseThrow()
                .contains(new MachineChange(Kind.RETIRE_MEMBER, change.member()));
        (hasMember ? withMember : withoutMember).add(change.member());
      }
    }
    if (!withoutMember.isEmpty()) {
      perform(
          "confirm that no API server runs on " + String.join(", ", withoutMember),
          () -> machines.orElseThrow().requireApiServersGone(withoutMember, ofOldMembers));
    }
    return withMember;
  }

  void requireShutDown(List<String> unreachable, List<String> answering, boolean ofOldMembers)
      throws InterruptedException {
    perform(
        "confirm the shutdown of " + String.join(", ", unreachable),
        () -> machines.orElseThrow().requireShutDown(unreachable, answering, ofOldMembers));
  }

  private boolean isUnreachable(MachineChange change) throws InterruptedException {
    return ask("check " + change.member(), () -> machines.orElseThrow().isUnreachable(change));
  }

  /** Fails if anything may still need the old members. With {@code forced}, only warns. */
  void verify(boolean forced) throws InterruptedException {
    if (machines.isEmpty()) {
      return;
    }
    tracker.waitFor("the check that nothing needs the old members");
    try {
      perform("confirm that nothing needs the old members", this::requireOldMembersUnused);
    } catch (MachineException e) {
      if (!forced) {
        throw e.remediedBy(MigrationRemedy.ROLLBACK, MigrationRemedy.FORCE_FINISH);
      }
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("removing the old members by force");
    }
  }

  private void requireOldMembersUnused() throws IOException, InterruptedException {
    List<MachineChange> skipped = pending(AT_CUTOVER);
    if (!skipped.isEmpty()) {
      throw new LodestoneException(
          "the migration did not " + describe(skipped.get(0)),
          "finish by force, and do what the report lists as left to do; or roll back");
    }
    machines.orElseThrow().verify(history().plan().orElseThrow());
    if (!tracker.position().sameCluster()) {
      return; // Behind a fence, only renewals of leases delay the end.
    }
    List<String> connected = machines.orElseThrow().connectedClients(/* ofOldMembers= */ true);
    if (!connected.isEmpty()) {
      throw new LodestoneException(
          "clients are still connected: " + String.join(", ", connected),
          "point them at the new members, and finish again; or roll back");
    }
  }

  /** Makes the planned changes of these kinds, and skips those that keep failing. */
  void complete(Kind... kinds) throws IOException, InterruptedException {
    for (MachineChange change : pending(Set.of(kinds))) {
      runOrSkip(change, () -> apply(change, Map.of()));
    }
  }

  /** Undoes what uses the new members. Unless forced, no API server then needs a new member. */
  void releaseNewMembers(boolean forced) throws IOException, InterruptedException {
    List<MachineChange> postponed = new ArrayList<>();
    for (MachineChange change : history().toUndo()) {
      switch (change.kind()) {
        case MOVE_API_SERVER -> runRequired(change, () -> undo(change), forced);
        case MOVE_AGENT, START_AGENT, ENABLE_REPAIR -> runOrSkip(change, () -> undo(change));
        case UPDATE_KUBEADM_CONFIG -> {
          // This needs an API server, and none may work until it is moved back.
          if (attempt(() -> undo(change)).isPresent()) {
            postponed.add(change);
          }
        }
        case DISABLE_REPAIR, START_MEMBER, RETIRE_MEMBER, WRITE_FINAL_MEMBERS -> {}
      }
    }
    for (MachineChange change : postponed) {
      runRequired(change, () -> undo(change), forced);
    }
  }

  /**
   * Also turns the old members' repair on again. Call it once the new members have left the
   * cluster.
   */
  void stopNewMembers() throws IOException, InterruptedException {
    for (MachineChange change : history().toUndo()) {
      if (change.kind() == Kind.START_MEMBER || change.kind() == Kind.DISABLE_REPAIR) {
        runOrSkip(change, () -> undo(change));
      }
    }
  }

  private void runRequired(MachineChange change, Action step, boolean forced)
      throws IOException, InterruptedException {
    if (forced) {
      runOrSkip(change, step);
      return;
    }
    try {
      step.run();
    } catch (MachineException e) {
      throw new LodestoneException(
              FailureText.reason(e),
              e.hint() + "; if the machine is gone for good, finish by force, which skips it",
              e)
          .remediedBy(MigrationRemedy.ROLLBACK, MigrationRemedy.FORCE_FINISH);
    }
  }

  private void runOrSkip(MachineChange change, Action step)
      throws IOException, InterruptedException {
    Optional<String> failure = attempt(step);
    for (int attempts = 1; failure.isPresent() && attempts < ATTEMPTS; attempts++) {
      tracker.pauseUntil(() -> false, RETRY_DELAY);
      failure = attempt(step);
    }
    if (failure.isPresent()) {
      if (change.kind() == Kind.MOVE_API_SERVER && !isUnreachable(change)) {
        throw new LodestoneException(
                failure.get(),
                "its machine still runs, so the API server would be left without etcd; repair it, or"
                    + " shut that machine down, and finish by force again")
            .remediedBy(MigrationRemedy.FORCE_FINISH);
      }
      tracker.recordResult(
          Event.SKIPPED_MACHINE, MachineHistory.facts(change, Map.of("message", failure.get())));
      LOG.atWarn()
          .addKeyValue("reason", failure.get())
          .log("skipping a step; do it by hand before that machine is used again");
    }
  }

  /** Returns why the machine has failed, if it has. */
  private static Optional<String> attempt(Action step) throws IOException, InterruptedException {
    try {
      step.run();
      return Optional.empty();
    } catch (MachineException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("a step on a machine has failed");
      return Optional.of(FailureText.reason(e));
    }
  }

  private void apply(MachineChange change, Map<String, String> variables)
      throws IOException, InterruptedException {
    journalAndApply(change, () -> machines.orElseThrow().apply(change, variables));
  }

  private void applyByForce(MachineChange change) throws IOException, InterruptedException {
    journalAndApply(change, () -> machines.orElseThrow().applyByForce(change));
  }

  private void journalAndApply(MachineChange change, Action action)
      throws IOException, InterruptedException {
    String step = describe(change);
    announce(step, change);
    Optional<String> recorded = history().stateBefore(change);
    String before =
        recorded.isPresent()
            ? recorded.get()
            : ask(step, () -> machines.orElseThrow().stateBefore(change));
    recordIntent(Event.CHANGING_MACHINE, change, Map.of("before", before));
    perform(step, action);
    tracker.recordResult(Event.CHANGED_MACHINE, MachineHistory.facts(change, Map.of()));
  }

  private void undo(MachineChange change) throws IOException, InterruptedException {
    String step = describeUndo(change);
    announce(step, change);
    String before = history().stateBefore(change).orElseThrow();
    recordIntent(Event.RESTORING_MACHINE, change, Map.of());
    perform(step, () -> machines.orElseThrow().undo(change, before));
    tracker.recordResult(Event.RESTORED_MACHINE, MachineHistory.facts(change, Map.of()));
  }

  /** A step may be retried for days, which must not fill the journal. */
  private void recordIntent(Event intent, MachineChange change, Map<String, String> details)
      throws IOException {
    if (!history().endsWith(change, intent)) {
      tracker.recordIntent(intent, MachineHistory.facts(change, details));
    }
  }

  private void announce(String step, MachineChange change) {
    tracker.checkStopRequest();
    tracker.waitFor("a machine: " + step);
    LOG.atInfo()
        .addKeyValue("step", step)
        .addKeyValue("machine", change.member())
        .log("changing a machine");
  }

  private static void perform(String step, Action action) throws InterruptedException {
    boolean unused =
        ask(
            step,
            () -> {
              action.run();
              return true;
            });
  }

  private static <T> T ask(String step, Query<T> query) throws InterruptedException {
    try {
      return query.ask();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      Interrupts.throwIfInterrupted(e);
      throw new MachineException(step, e);
    }
  }

  private static String describe(MachineChange change) {
    String member = change.member();
    return switch (change.kind()) {
      case START_MEMBER -> "start the new member " + member;
      case START_AGENT -> "start a backup agent on " + member;
      case MOVE_API_SERVER -> "point the API server on " + member + " at the new members";
      case MOVE_AGENT -> "point the backup agent on " + member + " at the new members";
      case UPDATE_KUBEADM_CONFIG -> "enter the new members in kubeadm-config";
      case RETIRE_MEMBER -> "stop and disable the old member " + member;
      case DISABLE_REPAIR -> "turn automatic repair off on " + member;
      case WRITE_FINAL_MEMBERS -> "take the old members out of ETCD_INITIAL_CLUSTER on " + member;
      case ENABLE_REPAIR -> "turn automatic repair on for " + member;
    };
  }

  private static String describeUndo(MachineChange change) {
    String member = change.member();
    return switch (change.kind()) {
      case START_MEMBER -> "stop and disable the new member " + member;
      case START_AGENT -> "stop and disable the backup agent on " + member;
      case MOVE_API_SERVER -> "point the API server on " + member + " back at the old members";
      case MOVE_AGENT -> "point the backup agent on " + member + " back at the old members";
      case UPDATE_KUBEADM_CONFIG -> "restore the etcd section of kubeadm-config";
      case DISABLE_REPAIR -> "turn automatic repair on again on " + member;
      case ENABLE_REPAIR -> "turn automatic repair off for " + member;
      case RETIRE_MEMBER, WRITE_FINAL_MEMBERS ->
          throw new IllegalArgumentException(change + " cannot be undone");
    };
  }

  @Override
  public void close() {
    machines.ifPresent(MachineSteps::disconnect);
  }

  static void disconnect(Machines machines) {
    try {
      machines.close();
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot disconnect from a machine");
    }
  }

  /** The failure of a machine, as opposed to one of the journal. */
  private static final class MachineException extends LodestoneException {
    private static final long serialVersionUID = 1L;

    MachineException(String step, Exception cause) {
      super(
          "could not " + step + ": " + FailureText.reason(cause),
          cause instanceof LodestoneException known
              ? known.hint()
              : "check the machine, then try again",
          cause);
    }
  }
}
