package io.lodestone.restore.recover;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.resolve.RecoveryMoment;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.rejoin.Rejoin;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings a lost cluster back on its own machines: finds how etcd runs there, restores, stops,
 * exchanges the data, starts, and proves the result. Runs as root.
 *
 * <pre>{@code
 * RecoverySource backup = RecoverySource.repository("s3://backups/prod", keyset, Optional.empty());
 * try (Recovery recovery = Recovery.from(backup).at(RecoveryTarget.of(noon), "noon")) {
 *   RecoveryOverview overview = recovery.plan(); // changes nothing
 *   List<Shortfall> undone = recovery.run(overview, Consent.NONE).shortfalls();
 * }
 * }</pre>
 *
 * <p>After a failure or a kill, the same calls continue. Old data are never deleted, and {@link
 * #undo} brings them back. Set the options first. Confined to one thread.
 */
public final class Recovery implements Operation<RecoveryOverview, Recovery.Result>, AutoCloseable {
  private final RecoveryOptions options;
  private final RecoveryContext context;

  private final UndoJob undo;
  private Optional<RecoveryPlanner.Planned> planned = Optional.empty();
  private Optional<RecoveryOutcome> outcome = Optional.empty();

  /** The members of a recovery or an undo that has run to its end, and how it turned out. */
  public record Result(List<RecoveredMember> members, RecoveryOutcome outcome) {}

  private Recovery(RecoverySource source) {
    this.options = new RecoveryOptions(source);
    this.context = new RecoveryContext(options);

    this.undo = new UndoJob(options, context);
  }

  /** Begins to describe a recovery of this machine's member to the newest state. Opens nothing. */
  public static Recovery from(RecoverySource source) {
    return new Recovery(source);
  }

  /**
   * Sets the point.
   *
   * @param askedAs the point in the person's words. A later run with the same words, here or on
   *     another machine of the cluster, takes the same revision, also for "10 minutes ago"
   */
  @CanIgnoreReturnValue
  public Recovery at(RecoveryTarget chosen, String askedAs) {
    options.target = chosen;
    options.askedAs = askedAs;
    return this;
  }

  /** Sets the point to one of the {@link #moments}. */
  @CanIgnoreReturnValue
  public Recovery at(RecoveryMoment moment) {
    if (options.source instanceof RepositoryRecoverySource repository) {
      repository.choose(moment.lineage());
    }
    options.target = RecoveryTarget.of(moment.revision());
    return this;
  }

  /**
   * Recovers other machines instead of this one. They become the whole cluster. One that has only a
   * control plane is stopped before the members, and started after them.
   *
   * @param commands for each machine's name, a command such as ssh that runs {@link #serve} there
   */
  @CanIgnoreReturnValue
  public Recovery onHosts(Map<String, List<String>> commands) {
    options.remoteCommands = new LinkedHashMap<>(commands);
    return this;
  }

  /** Takes another view of this machine, such as one whose root is mounted elsewhere. */
  @CanIgnoreReturnValue
  public Recovery on(Machine chosen) {
    options.machine = chosen;
    return this;
  }

  /** Chooses among several members of a machine: {@code kubeadm}, or the name of a systemd unit. */
  @CanIgnoreReturnValue
  public Recovery ofInstallation(String name) {
    options.installation = Optional.of(name);
    return this;
  }

  /** Sets the members of the new cluster, instead of those that machines and source know. */
  @CanIgnoreReturnValue
  public Recovery withMembers(List<MemberSpec> chosen) {
    options.members =
        Optional.of(chosen.stream().sorted(Comparator.comparing(MemberSpec::name)).toList());
    return this;
  }

  /** Sets the login for the proof. By default it shows the member's own certificate. */
  @CanIgnoreReturnValue
  public Recovery withLogin(MemberLogin chosen) {
    options.login = chosen;
    return this;
  }

  /** Makes stores recoverable; see {@link RestoreTarget#storeDirectory}. */
  @CanIgnoreReturnValue
  public Recovery withStoreFormat(RestoreTarget.StoreFormat format) {
    options.storeFormat = Optional.of(format);
    return this;
  }

  /** Sets where the snapshot for other machines is made. The default is the temporary directory. */
  @CanIgnoreReturnValue
  public Recovery spoolingIn(Path directory) {
    options.temporary = directory;
    return this;
  }

  /**
   * Sets how long started members may be without a quorum. The default is 30 minutes. The wait for
   * their backup takes no longer either.
   */
  @CanIgnoreReturnValue
  public Recovery awaitingQuorum(Duration timeout) {
    options.quorumTimeout = timeout;
    return this;
  }

  /** Goes on even if the cluster still has a quorum. Its later writes are then lost. */
  @CanIgnoreReturnValue
  public Recovery replacingRunningCluster() {
    options.replacesRunning = true;
    return this;
  }

  /** Leaves out all leases and their keys. Machines that join the plan do so too. */
  @CanIgnoreReturnValue
  public Recovery withoutLeasedKeys() {
    options.dropsLeasedKeys = true;
    return this;
  }

  /**
   * Gives the user root the password of {@link #withLogin}, in place of a forgotten one.
   * Authentication stays on, and other users keep their passwords. All members must be recovered in
   * this run.
   */
  @CanIgnoreReturnValue
  public Recovery resettingRootPassword() {
    options.resetsRootPassword = true;
    return this;
  }

  /** Also replaces the files that differ from the kept ones. {@link #undo} brings them back. */
  @CanIgnoreReturnValue
  public Recovery replacingFiles() {
    options.replacesFiles = true;
    return this;
  }

  /**
   * Recovers onto machines with other names or addresses. Rewrites their kept settings, and issues
   * certificates from the kept CAs.
   */
  @CanIgnoreReturnValue
  public Recovery mappingHosts(HostMap chosen) {
    options.map = chosen;
    return this;
  }

  /**
   * Sets the keyset file for the backup agents that come back on replaced machines. The backup has
   * only their other files.
   */
  @CanIgnoreReturnValue
  public Recovery withAgentKeyset(Path file) {
    options.agentKeyset = Optional.of(file);
    return this;
  }

  /**
   * Does not bring backup agents back, as for a copy of a cluster that must not write to the
   * original's repository.
   */
  @CanIgnoreReturnValue
  public Recovery withoutAgents() {
    options.restoresAgent = false;
    return this;
  }

  /** Lets {@link #run} go on despite these kinds of {@link #harms}. The default is none. */
  @CanIgnoreReturnValue
  public Recovery accepting(Consent consent) {
    options.consent = consent;
    return this;
  }

  /** Runs in a simulated world. */
  @CanIgnoreReturnValue
  Recovery within(Environment simulated) {
    options.standIn = Optional.of(simulated);
    return this;
  }

  /** Sends progress and warnings to this listener. Without one, warnings are logged. */
  @CanIgnoreReturnValue
  public Recovery reportingTo(RecoveryListener chosen) {
    options.listener = chosen;
    return this;
  }

  /** Returns the points to choose from; none if a recovery is to be continued or joined. */
  public List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return isDecided() ? List.of() : options.source.moments();
  }

  private boolean isDecided() throws IOException, InterruptedException {
    return planned.isPresent() || context.planner().earlier().find(options.askedAs).isPresent();
  }

  /**
   * Fails if the cluster is healthy, as {@link #plan} would, but before a point has to be chosen.
   */
  public void requireNeeded() throws IOException, InterruptedException {
    if (!options.replacesRunning && !isDecided()) {
      context.planner().requireUnhealthy();
    }
  }

  /**
   * Returns the point of the {@link #plan}, counting what the backup has received since it was
   * made.
   */
  public RecoveryPlan.Point currentPoint() throws IOException, InterruptedException {
    RecoveryOverview overview = plan();
    return overview.origin() == Origin.NEW || overview.origin() == Origin.FINISHED
        ? overview.plan().point()
        : options.source.recount(overview.plan().point());
  }

  /** Returns what a recovery or an undo leaves to a person. A failure is only a warning. */
  public ControlPlaneAdvice controlPlaneAdvice(RecoveryOverview overview) {
    return ControlPlaneAdvice.find(overview, options);
  }

  /**
   * Opens a rejoin of this machine's member, to run instead of the recovery. The source supplies
   * only kept files, a deleted Node and the addresses of members, and may be unreachable. The
   * caller closes the result.
   *
   * @param clientUrls running members, besides those that the machine and the source know
   */
  public Rejoin rejoin(List<String> clientUrls) throws IOException, InterruptedException {
    return context.openRejoin(clientUrls);
  }

  /** Returns {@link #storeOutageJournals} as an operation, whose plan names the journals. */
  public OutageJournalStorage outageJournalStorage() {
    return new OutageJournalStorage(this, options.source);
  }

  /**
   * Does the first step of {@link #run} ahead of it, so that the {@link #moments} and the {@link
   * #plan} include the changes in the outage journals. Fails if the cluster is healthy.
   */
  public void storeOutageJournals() throws IOException, InterruptedException {
    if (outageJournals().isEmpty()) {
      return;
    }
    if (planned.isPresent()) {
      planned.get().guard().requireStillLost();
    } else {
      requireNeeded();
    }
    context.planner().outageJournals().store();
    planned = Optional.empty();
  }

  List<String> outageJournals() throws IOException, InterruptedException {
    return context.planner().earlier().find(options.askedAs).isPresent()
        ? List.of()
        : context.planner().outageJournals().pending();
  }

  /** Returns the harms of the {@link #plan}. {@link #run} refuses those that are not accepted. */
  public List<Harm> harms() throws IOException, InterruptedException {
    return plan().harms();
  }

  /**
   * Returns what {@link #run} will do, and changes nothing. Fails if the cluster still has a
   * quorum. Once outage journals are stored, the plan is made again, and may reach further.
   */
  @Override
  public RecoveryOverview plan() throws IOException, InterruptedException {
    return planned().overview();
  }

  private RecoveryPlanner.Planned planned() throws IOException, InterruptedException {
    if (planned.isEmpty()) {
      planned =
          Optional.of(
              context
                  .planner()
                  .plan(
                      new RecoveryPlanner.Request(
                          options.target,
                          options.askedAs,
                          options.members,
                          options.replacesRunning,
                          options.dropsLeasedKeys,
                          options.newRootPassword())));
    }
    return planned.get();
  }

  /**
   * Returns the plan for a repository or a snapshot without looking at any machine, so it needs no
   * root and works anywhere. The members are those that the source has recorded, or none if it
   * leaves open which vote. {@link #plan} may differ: it also continues or joins a recovery that
   * has begun.
   */
  public RecoveryPlan preview() throws IOException, InterruptedException {
    return RecoveryPlanner.preview(
        options.source, options.target, options.askedAs, options.environment().scheduler().now());
  }

  /**
   * Returns the leased keys that the {@link #plan} brings back although their holder changed later.
   * Reads the backup at the point and after it. Empty if that fails, or if the plan has begun
   * already.
   */
  public Optional<HolderChanges> holderChanges() throws IOException, InterruptedException {
    RecoveryPlan plan = plan().plan();
    if (plan().origin() != Origin.NEW) {
      return Optional.empty();
    }
    return plan.dropsLeasedKeys() || plan.point().lostRevisions() == 0
        ? Optional.of(HolderChanges.NONE)
        : options.source.data(plan.point()).reportingTo(options.listener).restore().holderChanges();
  }

  /**
   * Carries out the {@link #plan}. When this returns, the members have a quorum, and the {@link
   * #outcome} says whether they are proved and backed up. If the old cluster has come back since it
   * was planned, fails and leaves that cluster as it was.
   */
  @CanIgnoreReturnValue
  public List<RecoveredMember> run() throws IOException, InterruptedException {
    return keep(run(options.consent));
  }

  @Override
  public Outcome<Result> run(Consent consent) throws IOException, InterruptedException {
    // A point may lie in an outage journal, so those are stored before the first plan is made.
    if (planned.isEmpty()) {
      storeOutageJournals();
    }
    return run(plan(), consent);
  }

  @Override
  public Result act(RecoveryOverview plan, Consent consent)
      throws IOException, InterruptedException {
    Preconditions.checkArgument(plan.equals(plan()), "this is not the recovery's current plan");
    options.consent = consent;
    storeOutageJournals();
    consent.require(plan().harms());
    return new RecoveryRun(context.hosts(), options, List.of()).recover(planned());
  }

  @Override
  public List<Shortfall> prove(RecoveryOverview plan, Result result) {
    return result.outcome().shortfalls();
  }

  private List<RecoveredMember> keep(Outcome<Result> ended) {
    outcome = Optional.of(ended.result().outcome());
    ended.shortfalls().forEach(options.listener::fellShort);
    return ended.result().members();
  }

  /** Returns what {@link #run} or {@link #undo} has left undone or unproved. Call it afterwards. */
  public RecoveryOutcome outcome() {
    return outcome.orElseThrow(() -> new IllegalStateException("no run has ended yet"));
  }

  /** Returns what {@link #undo} will do. Stops and moves nothing. */
  public UndoOverview planUndo() throws IOException, InterruptedException {
    return undo.plan();
  }

  /**
   * Puts the recovered data aside and brings the old data back, with the files that were replaced.
   * Files that were missing stay. If clients may have seen the recovered cluster, the old data
   * continue at a higher revision, unless the {@link #planUndo plan} says why they cannot.
   */
  @CanIgnoreReturnValue
  public List<RecoveredMember> undo() throws IOException, InterruptedException {
    return keep(undo.run(options.consent));
  }

  /** Returns {@link #undo} as an operation. */
  public Operation<UndoOverview, Result> undoing() {
    return undo;
  }

  /** Returns whether a rejoin has stopped this machine's member, and has left its data in place. */
  public boolean hasInterruptedRejoin() throws IOException, InterruptedException {
    return context.hosts().local().isPresent()
        && context.hosts().local().get().hasInterruptedRejoin();
  }

  /**
   * Returns the operation that starts the member again that an {@linkplain #hasInterruptedRejoin
   * interrupted rejoin} stopped.
   */
  public Operation<Plan, Boolean> cancellingRejoin() {
    return Operation.atomic(
        MachinePlan.machine(options.machine.hostName()),
        () -> {
          Preconditions.checkState(hasInterruptedRejoin(), "no rejoin can be cancelled");
          context.hosts().local().orElseThrow().cancelRejoin();
          return true;
        });
  }

  /** Does the steps that another machine's recovery asks for, until the input ends. */
  public static void serve(
      Machine machine, RestoreTarget.StoreFormat storeFormat, BufferedReader in, Writer out)
      throws IOException, InterruptedException {
    try (LocalHost host =
        LocalHost.open(machine, new SystemEnvironment(Optional.of(storeFormat)))) {
      RecoveryHost.PROTOCOL.serve(host, in, out);
    }
  }

  @Override
  public void close() throws IOException {
    context.close();
  }
}
