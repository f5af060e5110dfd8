package io.lodestone.migrate;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.authpb.Role;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Credentials;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.migrate.MigrationDirectory.Lock;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a running cluster to a new one. Move into a cluster that runs and is empty:
 *
 * <pre>{@code
 * Migration.builder("10.0.0.1:2379", "10.0.1.1:2379")
 *     .directory(Path.of("/var/lib/migration"))
 *     .toRunning()
 *     .cutoverWhenSteady()
 *     .build()
 *     .run();
 * }</pre>
 *
 * <p>Follow the source in the background, and choose the moment of the cutover:
 *
 * <pre>{@code
 * Migration migration = Migration.builder(source, destination).toRunning().listener(events).build();
 * try (RunningJob job = migration.start()) {
 *   awaitPhaseSteadyAndMaintenanceWindow();
 *   migration.requestCutover();
 * }
 * }</pre>
 *
 * <p>The migration is a state machine with a journal. If a run is killed in any phase, the next run
 * continues. If a run fails before the cutover, the source accepts writes again.
 *
 * <p>Only one process at a time runs the migration. If another process calls {@link #cutOver} or
 * {@link #abort}, it sends a request to the running one.
 */
public final class Migration {
  private static final Logger log = LoggerFactory.getLogger(Migration.class);
  private static final long POLL_MILLIS = 100;

  /** What is left to do after a cutover, which no migration does by itself. */
  public static final String BACKUP_REMINDER =
      "point the backup agent at the destination: an agent on the source will not see"
          + " new writes";

  static final String MERGE_HINT =
      "stay on the destination; or roll back with a merge, which copies its changes to"
          + " the source key by key and saves conflicts in a file";

  private final MigrationOptions options;
  private final MigrationListener listener;
  private final HookRunner hooks;
  private final ClientSwitch clients;
  private final MigrationDirectory directory;
  private volatile Optional<MigrationStateTracker> running = Optional.empty();
  private volatile boolean stopped;

  /**
   * @deprecated use {@link #builder(MigrationOptions)}
   */
  @Deprecated
  public Migration(MigrationOptions options, MigrationListener listener) {
    this(options, listener, Optional.empty());
  }

  /**
   * @deprecated use {@link #builder(MigrationOptions)} and {@link MigrationBuilder#clients}
   */
  @Deprecated
  public Migration(MigrationOptions options, MigrationListener listener, ClientSwitch clients) {
    this(options, listener, Optional.of(clients));
  }

  /**
   * @param ownSwitch moves the clients; if it is empty, the commands in the options do
   */
  Migration(
      MigrationOptions options, MigrationListener listener, Optional<ClientSwitch> ownSwitch) {
    this.hooks =
        new HookRunner(
            new MigrationDirectory(options.directory()).hooksLog(), Map.of(), options.timeout());
    ClientSwitch clients = ownSwitch.orElse(new HookClientSwitch(hooks, options.hooks()));
    this.clients =
        options
            .proxies()
            .map(proxies -> proxies.before(clients, options.source(), options.destination()))
            .orElse(clients);
    this.options = options;
    this.listener = listener;
    this.directory = new MigrationDirectory(options.directory());
  }

  /**
   * Begins to describe a migration between clusters that need no login and no TLS settings. Each
   * argument has the client addresses of the members, separated by commas.
   */
  public static MigrationBuilder builder(String source, String destination) {
    return builder(
        ClientOptions.of(source.split(",", -1)), ClientOptions.of(destination.split(",", -1)));
  }

  /** Begins to describe a migration. The destination need not run yet. */
  public static MigrationBuilder builder(ClientOptions source, ClientOptions destination) {
    return new MigrationBuilder(source, destination);
  }

  /** Returns a builder that has these options already. */
  public static MigrationBuilder builder(MigrationOptions options) {
    return new MigrationBuilder(options);
  }

  /** Summarizes the journal, without asking a cluster. Fails if the migration has not begun. */
  public MigrationReport report() throws IOException {
    return MigrationReport.of(directory.entries());
  }

  /** Checks whether the migration can succeed. Changes nothing. */
  public List<PreflightCheck> plan() throws IOException, InterruptedException {
    if (replacesMembers()) {
      return new MemberReplacementChecks(options).run();
    }
    try (EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      List<PreflightCheck> checks =
          new ArrayList<>(new Preflight(source, destination, options, Optional.empty()).run());
      if (options.fence() == FenceKind.AUTH) {
        checks.add(explained(authFence(source)));
      }
      return List.copyOf(checks);
    }
  }

  /**
   * Begins, or continues where the last run ended, until the clients use the destination. Fails
   * with a message for the operator; the source then accepts writes, unless the cutover had begun.
   *
   * @throws PreflightException if the migration cannot succeed
   * @throws VerificationException if both sides cannot be proved equal
   * @throws UnavailableException if a cluster cannot be reached
   * @throws SourceFencedException if the run has failed, and could not let the source take writes
   *     again
   * @throws AbortedException after {@link #abort}
   * @throws StoppedException after {@link #stop}; another run continues
   * @throws InterruptedException if the thread is interrupted; another run continues
   */
  public void run() throws IOException, InterruptedException {
    try {
      run(options.cutoverWhenSteady());
    } catch (SourceFencedException e) {
      throw e; // Writers are still blocked, which an interrupt must not hide.
    } catch (IOException | RuntimeException e) {
      Interrupts.throwIfInterrupted(e);
      throw e;
    }
  }

  /**
   * Calls {@link #run} on a new thread. Closing the job stops the migration and waits for that; a
   * {@link StoppedException} then is no failure.
   */
  public RunningJob start() {
    return RunningJob.start("migration", this::runUntilStopped, this::stop);
  }

  private void runUntilStopped() throws IOException, InterruptedException {
    try {
      run();
    } catch (StoppedException expected) {
      // The caller has asked for this end, and the journal says where the next run continues.
    }
  }

  /** Makes {@link #run} end soon, so that another run can continue. From any thread. */
  public void stop() {
    stopped = true;
    running.ifPresent(MigrationStateTracker::stop);
  }

  /**
   * Continues to the cutover: asks the process that runs the migration, or runs it in this process
   * if there is none.
   */
  public void cutOver() throws IOException, InterruptedException {
    if (!askAndWait(MigrationRequest.CUTOVER)) {
      run(true);
    }
  }

  /** Like {@link #cutOver}, but fails if no other process runs the migration. */
  public void requestCutover() throws IOException, InterruptedException {
    if (!askAndWait(MigrationRequest.CUTOVER)) {
      throw new LodestoneException("no process is running the migration", "start the migration")
          .remediedBy(MigrationRemedy.RUN);
    }
  }

  /**
   * Aborts the migration; when this returns, the source accepts writes. Refused once the cutover
   * has begun.
   */
  public void abort() throws IOException, InterruptedException {
    if (isAborted(MigrationState.of(directory.entries()))) {
      return;
    }
    askAndWait(MigrationRequest.ABORT);
    if (replacesMembers()) {
      undoReplacement(Migration::isAborted);
      return;
    }
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection source = EtcdConnection.open(options.source())) {
      if (!isAborted(journal.state())) {
        requireSameMethod(journal);
        requireSource(journal, source);
        giveUp(journal, fence(source));
      }
    }
  }

  private boolean replacesMembers() {
    return options.strategy().method() == MigrationMethod.BY_MEMBERS;
  }

  /** Removes the new members, unless the process that ran the migration has {@code done} so. */
  private void undoReplacement(Predicate<MigrationState> done)
      throws IOException, InterruptedException {
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection source = openSource();
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      if (!done.test(journal.state())) {
        requireSource(journal, source);
        new MemberReplacement(
                context(
                    source,
                    destination,
                    false,
                    new MigrationStateTracker(journal, directory, listener)))
            .undo();
      }
    }
  }

  /** Connects to the source; if its members are replaced, to the old and the new ones. */
  private EtcdConnection openSource() {
    List<Endpoint> endpoints = new ArrayList<>(options.source().endpoints());
    if (replacesMembers()) {
      endpoints.addAll(options.destination().endpoints());
    }
    return EtcdConnection.open(options.source().withEndpoints(endpoints));
  }

  private MigrationContext context(
      EtcdConnection source,
      EtcdConnection destination,
      boolean cutoverAtOnce,
      MigrationStateTracker tracker) {
    return new MigrationContext(
        options,
        directory,
        source,
        destination,
        fence(source),
        hooks,
        clients,
        cutoverAtOnce,
        tracker);
  }

  /** Whether the migration was aborted already. Fails if it is too late to abort. */
  private static boolean isAborted(MigrationState state) {
    if (state.outcome().equals(Optional.of(MigrationOutcome.ABORTED))) {
      return true;
    }
    requireNotOver(state);
    requireNotOpened(state);
    return false;
  }

  private static void requireNotOpened(MigrationState state) {
    if (state.opened()) {
      throw new LodestoneException(
              "the cutover has started: clients may already be writing to the destination",
              "resume the migration, or roll it back")
          .remediedBy(MigrationRemedy.RUN, MigrationRemedy.ROLLBACK);
    }
  }

  private void giveUp(Journal journal, Fence fence) throws IOException, InterruptedException {
    reopen(journal, fence);
    journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.ABORTED.name()));
  }

  /**
   * Takes a cutover back: when this returns, the source takes writes and the destination does not.
   * If a process keeps the way back open, it repeats the destination's changes on the source.
   * Without such a process, this is refused once the destination has been written to.
   */
  public void rollback() throws IOException, InterruptedException {
    requireCutover(MigrationState.of(directory.entries()));
    if (replacesMembers()) {
      askAndWait(MigrationRequest.ROLLBACK);
      undoReplacement(state -> state.outcome().equals(Optional.of(MigrationOutcome.ROLLED_BACK)));
      return;
    }
    try {
      options.proxies().ifPresent(ProxyFleet::holdWrites);
      if (!hasReverseReplication()) {
        Optional<MergeReport> unused = rollbackAlone(false);
      }
    } finally {
      options.proxies().ifPresent(ProxyFleet::releaseWrites);
    }
  }

  /**
   * Like {@link #rollback}, but also works if the source cannot repeat the destination's revisions,
   * since no process kept the way back open or since clients wrote to the source too. The source
   * then gets the destination's changes key by key, see {@link RollbackMerge}. Its revision
   * continues above the destination's, and the history below that is marked as compacted.
   *
   * @return a report of the merged changes; empty if the source has repeated all of them, or if
   *     there were none
   */
  public Optional<MergeReport> rollbackMerging() throws IOException, InterruptedException {
    if (replacesMembers()) {
      rollback();
      return Optional.empty();
    }
    requireCutover(MigrationState.of(directory.entries()));
    try {
      options.proxies().ifPresent(ProxyFleet::holdWrites);
      return replayOrMerge();
    } finally {
      options.proxies().ifPresent(ProxyFleet::releaseWrites);
    }
  }

  private Optional<MergeReport> replayOrMerge() throws IOException, InterruptedException {
    try {
      if (hasReverseReplication()) {
        return Optional.empty();
      }
    } catch (LodestoneException e) {
      log.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("the source cannot replay the destination's writes; merging");
    }
    return rollbackAlone(true);
  }

  /** Lets the process that keeps the way back open roll back. False if there is no such process. */
  private boolean hasReverseReplication() throws IOException, InterruptedException {
    if (askAndWait(MigrationRequest.ROLLBACK) && isRolledBack()) {
      clients.toSource();
      return true;
    }
    return false;
  }

  private Optional<MergeReport> rollbackAlone(boolean merging)
      throws IOException, InterruptedException {
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      MigrationState state = journal.state();
      requireCutover(state);
      requireSource(journal, source);
      long last = state.finalRevision().orElseThrow();
      MigrationRollback rollback =
          new MigrationRollback(source, destination, fence(source), journal, directory);
      Optional<MergeReport> merged =
          merging ? rollback.merge(last, options.timeout()) : rollback.takeUnchanged(last);
      clients.toSource();
      journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.ROLLED_BACK.name()));
      return merged;
    }
  }

  private static void requireCutover(MigrationState state) {
    if (!state.opened() || state.outcome().equals(Optional.of(MigrationOutcome.ROLLED_BACK))) {
      throw new LodestoneException("there is no cutover to undo", "check the migration's status")
          .remediedBy(MigrationRemedy.STATUS);
    }
  }

  private boolean isRolledBack() throws IOException {
    return MigrationState.of(directory.entries())
        .outcome()
        .equals(Optional.of(MigrationOutcome.ROLLED_BACK));
  }

  /** Asks the process that keeps the way back open to end, since it is not needed any more. */
  public void finish() throws IOException, InterruptedException {
    if (!askAndWait(MigrationRequest.FINISH)) {
      throw new LodestoneException(
              "no process is recording writes for a rollback", "check the migration's status")
          .remediedBy(MigrationRemedy.STATUS);
    }
  }

  /**
   * Sends a request to the process that runs the migration, and waits until that has carried it out
   * or ended. False if there is no such process.
   */
  private boolean askAndWait(MigrationRequest request) throws IOException, InterruptedException {
    Optional<Lock> free = directory.tryLock();
    if (free.isPresent()) {
      free.get().close();
      return false;
    }
    directory.ask(request);
    boolean announced = request != MigrationRequest.CUTOVER;
    while (free.isEmpty() && !isDone(request)) {
      if (!announced && MigrationReport.of(directory.entriesIfBegun()).clientsMayMove()) {
        listener.opened(options.leaseGrace());
        announced = true;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      free = directory.tryLock();
    }
    if (free.isPresent()) {
      free.get().close();
    }
    requireNoFailure(request);
    return true;
  }

  /** Fails with the message and the hint with which the other process has failed. */
  private void requireNoFailure(MigrationRequest request) throws IOException {
    List<JournalEntry> entries = directory.entries();
    if (MigrationReport.of(entries).lastFailure().isPresent()) {
      throw JournaledFailure.of(entries.get(entries.size() - 1).facts(), request);
    }
  }

  /**
   * Whether a process that is still running has carried out the request. One that replicates back
   * to the source continues after the cutover.
   */
  private boolean isDone(MigrationRequest request) throws IOException {
    return request == MigrationRequest.CUTOVER
        && MigrationState.of(directory.entries()).phase().equals(Optional.of(Phase.REVERSE_SYNC));
  }

  private void run(boolean cutoverAtOnce) throws IOException, InterruptedException {
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection source = openSource();
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      requireNotOver(journal.state());
      requireSameMethod(journal);
      requireSource(journal, source);
      if (options.fence() == FenceKind.AUTH && !journal.state().opened()) {
        List<Role> unused = authFence(source).requirePossible();
      }
      directory.clearRequests();
      MigrationStateTracker tracker = new MigrationStateTracker(journal, directory, listener);
      running = Optional.of(tracker);
      if (stopped) {
        tracker.stop();
      }
      MigrationContext context = context(source, destination, cutoverAtOnce, tracker);
      try {
        if (replacesMembers()) {
          new MemberReplacement(context).advance();
        } else {
          new MigrationRun(context).advance();
        }
        if (journal.state().outcome().isEmpty()) {
          tracker.enter(Phase.DONE);
          journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.DONE.name()));
        }
      } catch (AbortedException e) {
        if (replacesMembers()) {
          new MemberReplacement(context).undo();
        } else {
          giveUp(journal, fence(source));
        }
        throw e;
      } catch (IOException | InterruptedException | RuntimeException e) {
        endRun(journal, fence(source), e);
        throw e;
      }
    }
  }

  private void requireSameMethod(Journal journal) {
    boolean replacing = journal.last(Event.REPLACING_MEMBERS).isPresent();
    if ((replacing || journal.state().seeded().isPresent()) && replacing != replacesMembers()) {
      throw new LodestoneException(
              "the migration in "
                  + directory
                  + (replacing ? " replaces members" : " fills a new cluster"),
              "resume it with the settings that it was started with, or use another directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  private static void requireNotOver(MigrationState state) {
    state
        .outcome()
        .ifPresent(
            outcome -> {
              throw new LodestoneException(
                      "this migration is over: " + outcome, "start a new one in another directory")
                  .remediedBy(MigrationRemedy.DIRECTORY);
            });
  }

  /**
   * Allows writes again, and records the failure. Whatever failed, writers must not wait for the
   * next run. So a pending interrupt, which would cancel both steps, waits until they are done.
   */
  private void endRun(Journal journal, Fence fence, Exception failure)
      throws IOException, InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      reopen(journal, fence);
      journal.record(Event.FAILED, JournaledFailure.facts(failure));
    } catch (LodestoneException e) {
      journal.record(Event.FAILED, JournaledFailure.facts(e));
      e.addSuppressed(failure);
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Allows writes on the source again. If it cannot be reached, tries until the timeout in the
   * options.
   */
  private void reopen(Journal journal, Fence fence) throws IOException, InterruptedException {
    MigrationState state = journal.state();
    if (!state.fenced() || state.opened()) {
      return;
    }
    long deadline = System.nanoTime() + options.timeout().toNanos();
    while (!isLowered(fence, stopped || System.nanoTime() - deadline > 0)) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    options.proxies().ifPresent(ProxyFleet::releaseWrites);
    journal.record(Event.UNFENCED, Map.of());
  }

  private static boolean isLowered(Fence fence, boolean lastAttempt)
      throws IOException, InterruptedException {
    try {
      fence.lower();
      return true;
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      if (lastAttempt) {
        throw new SourceFencedException(e);
      }
      log.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot reach the fenced source to lift its fence; retrying");
      return false;
    }
  }

  /** Fails if the journal is of another source, whose fence must not be applied to this one. */
  private void requireSource(Journal journal, EtcdConnection cluster) throws IOException {
    String source = Long.toHexString(cluster.clusterId());
    Optional<String> begunWith = journal.state().source();
    if (begunWith.isEmpty()) {
      journal.begin(source);
    } else if (!begunWith.get().equals(source)) {
      throw new LodestoneException(
              "the migration in "
                  + directory
                  + " moves cluster "
                  + begunWith.get()
                  + ", but the endpoints belong to cluster "
                  + source,
              "use the endpoints that it was started with, or another directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  private Fence fence(EtcdConnection source) {
    Fence ofCluster = clusterFence(source);
    return options.proxies().map(proxies -> proxies.around(ofCluster)).orElse(ofCluster);
  }

  private Fence clusterFence(EtcdConnection source) {
    MigrationOptions.Hooks commands = options.hooks();
    return switch (options.fence()) {
      case ALARM -> new AlarmFence(source);
      case AUTH -> authFence(source);
      case HOOK -> new HookFence(source, hooks, commands.fence(), commands.unfence());
      case NONE -> new HookFence(source, hooks, Optional.empty(), Optional.empty());
    };
  }

  private static PreflightCheck explained(AuthFence fence) {
    try {
      String roles =
          fence.requirePossible().stream()
              .map(role -> role.getName().toStringUtf8())
              .collect(Collectors.joining(", "));
      return PreflightCheck.warning(
          "fence",
          "at the cutover these roles lose their write permissions: " + roles,
          "make sure that root does not write and no lease expires then, since roles"
              + " cannot fence either; an abort or a rollback restores the permissions");
    } catch (LodestoneException e) {
      return PreflightCheck.problem("fence", e);
    }
  }

  private AuthFence authFence(EtcdConnection source) {
    String user = options.source().credentials().map(Credentials::user).orElse("");
    return new AuthFence(source, user, directory.revokedRoles());
  }

  /** Runs the user's cutover and rollback commands. */
  private record HookClientSwitch(HookRunner runner, MigrationOptions.Hooks commands)
      implements ClientSwitch {
    @Override
    public void toDestination() throws IOException, InterruptedException {
      runner.run("cutover", commands.cutover());
    }

    @Override
    public void toSource() throws IOException, InterruptedException {
      runner.run("rollback", commands.rollback());
    }
  }
}
