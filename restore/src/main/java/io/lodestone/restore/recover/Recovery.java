package io.lodestone.restore.recover;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.RecoveryMoment;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.DeletedNodes;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Machine;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 *   RecoveryOverview overview = recovery.plan(); // stops and moves nothing
 *   recovery.run();
 * }
 * }</pre>
 *
 * <p>After a failure or a kill, the same calls continue. Old data are never deleted, and {@link
 * #undo} brings them back. Set the options first. Confined to one thread.
 */
public final class Recovery implements AutoCloseable {
  private final RecoverySource source;
  private RecoveryTarget target = RecoveryTarget.NEWEST;
  private String askedAs = "";
  private Machine machine = Machine.local();
  private Map<String, List<String>> remoteCommands = Map.of();
  private Optional<String> installation = Optional.empty();
  private Optional<List<MemberSpec>> members = Optional.empty();
  private MemberLogin login = MemberLogin.NONE;
  private Optional<RestoreTarget.StoreFormat> storeFormat = Optional.empty();
  private Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
  private Duration quorumTimeout = Duration.ofMinutes(30);
  private boolean replacesRunning;
  private boolean dropsLeasedKeys;
  private boolean replacesFiles;
  private boolean dryRun;
  private HostMap map = HostMap.NONE;
  private boolean restoresAgent = true;
  private Optional<Path> agentKeyset = Optional.empty();
  private RecoveryListener listener = new RecoveryListener() {};

  private Optional<Environment> standIn = Optional.empty();

  private Optional<RecoveryHosts> connected = Optional.empty();
  private Optional<RecoveryPlanner> planner = Optional.empty();
  private Optional<RecoveryPlanner.Planned> planned = Optional.empty();
  private Optional<UndoPlanner.Undo> plannedUndo = Optional.empty();

  private Recovery(RecoverySource source) {
    this.source = source;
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
    this.target = chosen;
    this.askedAs = askedAs;
    return this;
  }

  /** Sets the point to one of the {@link #moments}. */
  @CanIgnoreReturnValue
  public Recovery at(RecoveryMoment moment) {
    if (source instanceof RepositoryRecoverySource repository) {
      repository.choose(moment.lineage());
    }
    target = RecoveryTarget.of(moment.revision());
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
    remoteCommands = new LinkedHashMap<>(commands);
    return this;
  }

  /** Takes another view of this machine, such as one whose root is mounted elsewhere. */
  @CanIgnoreReturnValue
  public Recovery on(Machine chosen) {
    machine = chosen;
    return this;
  }

  /** Chooses among several members of a machine: {@code kubeadm}, or the name of a systemd unit. */
  @CanIgnoreReturnValue
  public Recovery ofInstallation(String name) {
    installation = Optional.of(name);
    return this;
  }

  /** Sets the members of the new cluster, instead of those that machines and source know. */
  @CanIgnoreReturnValue
  public Recovery withMembers(List<MemberSpec> chosen) {
    members = Optional.of(chosen.stream().sorted(Comparator.comparing(MemberSpec::name)).toList());
    return this;
  }

  /** Sets the login for the proof. By default it shows the member's own certificate. */
  @CanIgnoreReturnValue
  public Recovery withLogin(MemberLogin chosen) {
    login = chosen;
    return this;
  }

  /** Makes stores recoverable; see {@link RestoreTarget#storeDirectory}. */
  @CanIgnoreReturnValue
  public Recovery withStoreFormat(RestoreTarget.StoreFormat format) {
    storeFormat = Optional.of(format);
    return this;
  }

  /** Sets where the snapshot for other machines is made. The default is the temporary directory. */
  @CanIgnoreReturnValue
  public Recovery spoolingIn(Path directory) {
    temporary = directory;
    return this;
  }

  /** Sets how long started members may be without a quorum. The default is 30 minutes. */
  @CanIgnoreReturnValue
  public Recovery awaitingQuorum(Duration timeout) {
    quorumTimeout = timeout;
    return this;
  }

  /** Goes on even if the cluster still has a quorum. Its later writes are then lost. */
  @CanIgnoreReturnValue
  public Recovery replacingRunningCluster() {
    replacesRunning = true;
    return this;
  }

  /** Leaves out all leases and their keys. Machines that join the plan do so too. */
  @CanIgnoreReturnValue
  public Recovery withoutLeasedKeys() {
    dropsLeasedKeys = true;
    return this;
  }

  /** Also replaces the files that differ from the kept ones. {@link #undo} brings them back. */
  @CanIgnoreReturnValue
  public Recovery replacingFiles() {
    replacesFiles = true;
    return this;
  }

  /**
   * Recovers onto machines with other names or addresses. Rewrites their kept settings, and issues
   * certificates from the kept CAs.
   */
  @CanIgnoreReturnValue
  public Recovery mappingHosts(HostMap chosen) {
    map = chosen;
    return this;
  }

  /**
   * Sets the keyset file for the backup agents that come back on replaced machines. The backup has
   * only their other files.
   */
  @CanIgnoreReturnValue
  public Recovery withAgentKeyset(Path file) {
    agentKeyset = Optional.of(file);
    return this;
  }

  /**
   * Does not bring backup agents back, as for a copy of a cluster that must not write to the
   * original's repository.
   */
  @CanIgnoreReturnValue
  public Recovery withoutAgents() {
    restoresAgent = false;
    return this;
  }

  /**
   * Keeps {@link #plan} and {@link #moments} from adding the machines' outage journals to the
   * backup. They warn of those journals instead.
   */
  @CanIgnoreReturnValue
  public Recovery asDryRun() {
    dryRun = true;
    return this;
  }

  /** Runs in a simulated world. */
  @CanIgnoreReturnValue
  Recovery within(Environment simulated) {
    standIn = Optional.of(simulated);
    return this;
  }

  private Environment environment() {
    return standIn.orElseGet(() -> new SystemEnvironment(storeFormat));
  }

  private HostOptions hostOptions() {
    return new HostOptions(
        new RecoveryHost.Setup(installation, List.of(), login, replacesFiles, map),
        restoresAgent,
        agentKeyset);
  }

  /** Sends progress and warnings to this listener. Without one, warnings are logged. */
  @CanIgnoreReturnValue
  public Recovery reportingTo(RecoveryListener chosen) {
    listener = chosen;
    return this;
  }

  /** Returns the points to choose from; none if a recovery is to be continued or joined. */
  public List<RecoveryMoment> moments() throws IOException, InterruptedException {
    if (isDecided()) {
      return List.of();
    }
    useOutageJournals();
    return source.moments();
  }

  private void useOutageJournals() throws IOException, InterruptedException {
    if (dryRun) {
      planner().reportOutageJournals();
    } else {
      planner().storeOutageJournals(replacesRunning);
    }
  }

  private boolean isDecided() throws IOException, InterruptedException {
    return planned.isPresent() || planner().earlier().find(askedAs).isPresent();
  }

  /**
   * Fails if the cluster is healthy, as {@link #plan} would, but before a point has to be chosen.
   */
  public void requireNeeded() throws IOException, InterruptedException {
    if (!replacesRunning && !isDecided()) {
      planner().requireUnhealthy();
    }
  }

  /**
   * Returns the point of the {@link #plan}, counting what the backup has received since it was
   * made.
   */
  public RecoveryPlan.Point currentPoint() throws IOException, InterruptedException {
    RecoveryOverview overview = plan();
    return overview.origin() == RecoveryOverview.Origin.NEW
            || overview.origin() == RecoveryOverview.Origin.FINISHED
        ? overview.plan().point()
        : source.recount(overview.plan().point());
  }

  /** Returns what a recovery or an undo leaves to a person. A failure is only a warning. */
  public ControlPlaneAdvice controlPlaneAdvice(RecoveryOverview overview) {
    try {
      return ControlPlaneAdvice.of(overview, source, map);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot look for control planes in the backup: " + e.getMessage());
      return ControlPlaneAdvice.NONE;
    }
  }

  /** Returns the machines on which no backup agent runs. */
  public List<String> hostsWithoutAgent() throws IOException, InterruptedException {
    List<String> names = new ArrayList<>();
    for (RecoveryHosts.Host host : hosts().all()) {
      if (!host.steps().runsAgent()) {
        names.add(host.name());
      }
    }
    return names;
  }

  /** Returns whether a recovery or rejoin has stopped the machine's services, and has not ended. */
  public static boolean isUnderWayOn(Machine machine) throws IOException {
    return StateDirectory.isChanging(machine);
  }

  /**
   * Opens a rejoin of this machine's member, to run instead of the recovery. The source supplies
   * only kept files, a deleted Node and the addresses of members, and may be unreachable. The
   * caller closes the result.
   *
   * @param clientUrls running members, besides those that the machine and the source know
   */
  public Rejoin rejoin(List<String> clientUrls) throws IOException, InterruptedException {
    Preconditions.checkState(remoteCommands.isEmpty(), "a rejoin runs on its member's machine");
    source.reportTo(listener);
    RecoveryHost.Setup setup = hostOptions().setup();
    List<MemberList.Entry> known = new ArrayList<>();
    DeletedNodes deleted = DeletedNodes.NONE;
    try {
      Optional<RecoveryPlan.Point> newest = source.newestPoint();
      if (newest.isPresent()) {
        setup = hostOptions().setupOf(machine.hostName(), source, Instant.MAX);
        known.addAll(source.members(newest.get()).members());
        deleted = source.deletedNodes(newest.get(), temporary);
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("continuing without the backup: " + e.getMessage());
    }
    return Rejoin.open(
        machine,
        new Rejoin.Request(
            setup.forCluster(clientUrls.isEmpty() ? RecoverySource.urlsOf(known) : clientUrls),
            clientUrls,
            known,
            deleted,
            quorumTimeout),
        listener,
        environment());
  }

  /** Returns what {@link #run} will do. Fails if the cluster still has a quorum. */
  public RecoveryOverview plan() throws IOException, InterruptedException {
    return planned().overview();
  }

  private RecoveryPlanner.Planned planned() throws IOException, InterruptedException {
    if (planned.isEmpty()) {
      if (dryRun && !isDecided()) {
        planner().reportOutageJournals();
      }
      planned =
          Optional.of(
              planner()
                  .plan(
                      new RecoveryPlanner.Request(
                          target, askedAs, members, replacesRunning, dropsLeasedKeys)));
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
    return RecoveryPlanner.preview(source, target, askedAs, environment().scheduler().now());
  }

  /**
   * Returns the leased keys that the {@link #plan} brings back although their holder changed later.
   * Reads the backup at the point and after it. Empty if that fails, or if the plan has begun
   * already.
   */
  public Optional<HolderChanges> holderChanges() throws IOException, InterruptedException {
    RecoveryPlan plan = plan().plan();
    if (plan().origin() != RecoveryOverview.Origin.NEW) {
      return Optional.empty();
    }
    return plan.dropsLeasedKeys() || plan.point().lostRevisions() == 0
        ? Optional.of(HolderChanges.NONE)
        : source.data(plan.point()).reportingTo(listener).restore().holderChanges();
  }

  /**
   * Carries out the {@link #plan}. When this returns, the members have a quorum and are proved. If
   * the old cluster has come back since it was planned, fails and leaves that cluster as it was.
   */
  @CanIgnoreReturnValue
  public List<RecoveredMember> run() throws IOException, InterruptedException {
    return new RecoveryRun(hosts(), listener).recover(planned(), !restoresAgent, quorumTimeout);
  }

  /** Returns the recovery that {@link #undo} will take back: the last one of these machines. */
  public RecoveryPlan planToUndo() throws IOException, InterruptedException {
    return planUndo().undone();
  }

  /** Returns what {@link #undo} will do. Stops and moves nothing. */
  public UndoOverview planUndo() throws IOException, InterruptedException {
    return plannedUndo().overview();
  }

  private UndoPlanner.Undo plannedUndo() throws IOException, InterruptedException {
    if (plannedUndo.isEmpty()) {
      plannedUndo = Optional.of(new UndoPlanner(surveyor()).plan());
    }
    return plannedUndo.get();
  }

  /**
   * Puts the recovered data aside and brings the old data back, with the files that were replaced.
   * Files that were missing stay. If clients may have seen the recovered cluster, the old data
   * continue at a higher revision, unless the {@link #planUndo plan} says why they cannot.
   */
  @CanIgnoreReturnValue
  public List<RecoveredMember> undo() throws IOException, InterruptedException {
    UndoPlanner.Undo undo = plannedUndo();
    withdraw(undo.undone());
    RecoveryRun run = new RecoveryRun(hosts(), listener);
    if (undo.replacement().isPresent()) {
      return run.recover(undo.replacement().get(), !restoresAgent, quorumTimeout);
    }
    if (undo.whyRevisionFalls().isPresent()) {
      new UndoPlanner(surveyor()).recordReturn(undo.undone());
    }
    return run.moveBack(
        hosts().all().stream()
            .filter(host -> host.journal().filter(it -> it.standsFor(undo.undone())).isPresent())
            .toList());
  }

  private void withdraw(RecoveryPlan plan) throws IOException, InterruptedException {
    try {
      planner().earlier().withdraw(plan);
      if (hosts().local().isPresent()
          && plan.members().size() > 1
          && plan.point().lineage().isPresent()
          && source.records().isEmpty()) {
        listener.warning(
            "other machines can still join the plan; to withdraw it, undo again with the repository");
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot withdraw the plan from the repository: " + e.getMessage());
    }
  }

  /** Returns whether a rejoin has stopped this machine's member, and has left its data in place. */
  public boolean hasInterruptedRejoin() throws IOException, InterruptedException {
    return hosts().local().isPresent() && hosts().local().get().hasInterruptedRejoin();
  }

  /**
   * Starts the member again that an {@linkplain #hasInterruptedRejoin interrupted rejoin} stopped.
   */
  public void cancelRejoin() throws IOException, InterruptedException {
    Preconditions.checkState(hasInterruptedRejoin(), "no rejoin can be cancelled");
    hosts().local().orElseThrow().cancelRejoin();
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

  private RecoveryHosts hosts() throws IOException, InterruptedException {
    if (connected.isEmpty()) {
      RecoveryHosts hosts = new RecoveryHosts(environment(), machine, temporary);
      connected = Optional.of(hosts);
      if (remoteCommands.isEmpty()) {
        hosts.addLocal(machine);
      } else {
        listener.planning("connecting to " + String.join(", ", remoteCommands.keySet()));
        hosts.addRemote(remoteCommands);
      }
      source.reportTo(listener);
      source.attach(surveyor());
    }
    return connected.get();
  }

  private Surveyor surveyor() throws IOException, InterruptedException {
    return new Surveyor(hosts(), hostOptions(), source, Optional.empty(), listener);
  }

  private RecoveryPlanner planner() throws IOException, InterruptedException {
    if (planner.isEmpty()) {
      planner = Optional.of(new RecoveryPlanner(surveyor()));
    }
    return planner.get();
  }

  @Override
  public void close() throws IOException {
    try (source) {
      if (connected.isPresent()) {
        connected.get().close();
      }
    }
  }
}
