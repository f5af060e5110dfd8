package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.PredecessorRetention;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.recover.SimulatedOperator.Choice;
import io.lodestone.restore.recover.SimulatedOperator.Invocation;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws up to twenty events in the life of a cluster, and checks the invariants after each. At the
 * end, the faults may stop, and a recovery must then succeed. Used once.
 */
public final class EventSequence {
  public static final int NO_KILL = Integer.MAX_VALUE;
  private static final RetentionPolicy KEEP = RetentionPolicy.parse("any point for 1 h");

  public interface Event {
    void happen() throws IOException, InterruptedException;
  }

  /** Starts the member of a machine that has come back. */
  interface Boot {
    void start(SimulatedMachine machine) throws IOException;
  }

  /** A migration whose source is fenced, and could still take over again. */
  private record Move(ModelCluster from, ModelCluster to) {}

  private final Simulation simulation;
  private final RandomGenerator random;
  private final SimulatedWorld world;
  public final BackupTruth truth;
  final ClusterSafety safety;
  public final SimulatedAgent agent;
  public final SimulatedOperator operator;

  /** The settings of those who read the repository. They keep naming the first site. */
  final Optional<ConfiguredCluster> settings;

  private List<SimulatedMachine> site;
  private Optional<Move> lastMove = Optional.empty();
  private Optional<Move> unfollowed = Optional.empty();
  private Duration commandClockError = Duration.ZERO;
  private boolean calm;

  public EventSequence(SimulatedWorld world) {
    this.simulation = world.simulation;
    this.random = simulation.random();
    this.world = world;
    this.truth = new BackupTruth(world);
    this.safety = new ClusterSafety(world, truth, () -> !calm && chance(8) && changeMembers());
    this.agent = new SimulatedAgent(world);
    this.operator = new SimulatedOperator(world, truth, safety, this::interlude);
    this.site = world.sites.get(0);
    this.settings = Optional.of(SimulatedAgent.settingsOf(site)).filter(any -> chance(50));
    world.witness = safety;
  }

  void run() throws IOException, InterruptedException {
    begin();
    drawEvents(20, List.of(), this::heal);
  }

  /** Starts the first cluster, and backs it up. */
  void begin() throws IOException, InterruptedException {
    startEmpty();
    write();
    backUp(truth.inService(), NO_KILL);
  }

  /** Installs the site anew. Its settings give the cluster the site's first id. */
  public void startEmpty() throws IOException {
    start(world.found(idOf(site), site, ModelData.EMPTY));
  }

  /** From now on, nothing disturbs a command. */
  public void stopFaults() {
    calm = true;
  }

  public List<SimulatedMachine> site() {
    return site;
  }

  void drawEvents(int most, List<Event> more, Boot boot) throws IOException, InterruptedException {
    List<Event> events =
        Stream.of(
                more,
                Collections.<Event>nCopies(3, this::writeAndBackUp),
                Collections.<Event>nCopies(3, this::accident),
                Collections.<Event>nCopies(2, this::undo),
                Collections.<Event>nCopies(2, this::rejoin),
                Collections.<Event>nCopies(2, this::move),
                List.<Event>of(
                    this::recover, this::write, this::lose, () -> healSome(boot), this::restore),
                List.<Event>of(this::backUpReplacedCluster, this::expire, this::breakClock))
            .flatMap(List::stream)
            .toList();
    // Most sequences are short, since each lineage makes all later events dearer.
    int firstDraw = random.nextInt(most - 1);
    for (int left = 2 + Math.min(firstDraw, random.nextInt(most - 1)); left > 0; left--) {
      simulation.runFor(Duration.ofSeconds(chance(15) ? 7_200 : 5 + random.nextInt(400)));
      pick(events).happen();
      noteReturns();
      if (chance(50)) {
        backUpInService();
      }
      truth.checkIfChanged(settings);
    }
    if (chance(50)) {
      recoverForGood();
    }
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The same addresses and token give the same id. */
  private long idOf(List<SimulatedMachine> machines) {
    return 0xa0 + world.sites.indexOf(machines) * 0x10L;
  }

  private List<SimulatedMachine> otherSite() {
    return world.sites.get(1 - world.sites.indexOf(site));
  }

  private void start(ModelCluster cluster) {
    truth.putIntoService(cluster);
    world.settle();
  }

  /** A cluster that an undo has put back is in service once it has a leader. */
  void noteReturns() {
    for (ModelCluster cluster : world.clusters) {
      if (cluster.hasLeader && safety.takeReturn(cluster)) {
        truth.putIntoService(cluster);
        safety.clientsWereRestarted();
      }
    }
  }

  public void write() {
    ModelCluster cluster = truth.inService();
    if (cluster.hasLeader && !cluster.fenced) {
      cluster.write(world.nextNumber());
      world.settle();
      safety.clientsSaw(cluster.committed.revision());
      simulation.trace("clients write revision " + cluster.committed.revision() + " to " + cluster);
    }
  }

  private void writeAndBackUp() throws IOException, InterruptedException {
    write();
    backUpInService();
  }

  /** Returns false if the cluster in service takes no writes, and is therefore not backed up. */
  @CanIgnoreReturnValue
  public boolean backUpUndisturbed() throws IOException, InterruptedException {
    ModelCluster cluster = truth.inService();
    if (!cluster.hasLeader || cluster.fenced || !follow(NO_KILL)) {
      return false;
    }
    backUp(cluster, NO_KILL);
    return true;
  }

  private void backUpInService() throws IOException, InterruptedException {
    ModelCluster cluster = truth.inService();
    int writes = chance(10) ? random.nextInt(8) : NO_KILL;
    if (cluster.hasLeader && follow(writes)) {
      backUp(cluster, writes);
    }
  }

  /**
   * An agent follows a move only while the source answers. Otherwise a person changes its settings.
   */
  private boolean follow(int writes) throws IOException, InterruptedException {
    if (unfollowed.isEmpty()) {
      return true;
    }
    Move move = unfollowed.get();
    if (!move.from().hasLeader || !move.to().equals(truth.inService())) {
      truth.allowDoubt("no agent has seen a move");
    } else if (!agent.run(
        writes,
        repository ->
            new Successions(repository)
                .recordMove(
                    move.from().id, move.to().id, move.from().committed.revision(), agent.now()))) {
      return false;
    }
    unfollowed = Optional.empty();
    return true;
  }

  public void backUp(ModelCluster cluster, int writes) throws IOException, InterruptedException {
    simulation.runFor(Duration.ofSeconds(1));
    SimulatedMachine member = world.quorumOf(cluster).get(0);
    ConfiguredCluster own =
        SimulatedAgent.settingsOf(world.sites.get(world.sites.get(0).contains(member) ? 0 : 1));
    boolean base = chance(20);
    boolean ended = agent.run(writes, repository -> agent.backUp(repository, cluster, own, base));
    simulation.trace(
        "backup of " + cluster + " at " + cluster.committed.revision() + (ended ? "" : ", killed"));
    truth.noteBackup(cluster, ended);
  }

  /** Old machines have come back with their agent, perhaps also with a client. */
  private void backUpReplacedCluster() throws IOException, InterruptedException {
    for (ModelCluster cluster : List.copyOf(world.clusters)) {
      if (cluster.hasLeader && !cluster.equals(truth.inService())) {
        if (!cluster.fenced && chance(50)) {
          cluster.write(world.nextNumber());
          world.settle();
        }
        backUp(cluster, NO_KILL);
        return;
      }
    }
  }

  private void lose() throws IOException {
    lose(pick(site));
  }

  private void lose(SimulatedMachine machine) throws IOException {
    lose(machine, pick(List.of("is off", "is off", "is cut off", "is replaced", "is corrupt")));
  }

  public void lose(SimulatedMachine machine, String how) throws IOException {
    simulation.trace(machine + " " + how);
    switch (how) {
      case "is cut off" -> machine.isolated = true;
      case "is replaced" -> machine.replace();
      case "is wiped" -> machine.wipe();
      case "is corrupt" -> {
        machine.stop();
        machine.copyIn(machine.dataDirectory()).ifPresent(copy -> copy.corrupt = true);
      }
      default -> {
        machine.stop();
        machine.on = false;
      }
    }
    world.settle();
  }

  private void healSome(Boot boot) throws IOException {
    for (SimulatedMachine machine : site) {
      if (chance(70)) {
        machine.isolated = false;
        boot.start(machine);
      }
    }
  }

  private void heal(SimulatedMachine machine) throws IOException {
    simulation.trace(machine + " is connected and started");
    machine.on = true;
    machine.isolated = false;
    machine.start();
    world.settle();
  }

  /** Brings a lost quorum back, or takes a member away, without touching any disk. */
  private boolean changeMembers() throws IOException {
    world.disturbances++;
    if (truth.inService().hasLeader) {
      SimulatedMachine machine = pick(site);
      simulation.trace("  the member on " + machine + " crashes");
      machine.stop();
      world.settle();
    } else {
      for (SimulatedMachine machine :
          site.stream().filter(one -> !one.on || one.isolated).toList()) {
        heal(machine);
      }
      noteReturns();
      write();
    }
    return true;
  }

  private void interlude() throws IOException {
    if (!calm && chance(6)) {
      changeMembers();
    }
  }

  /** Most members are lost, or a person wants an earlier state. */
  void accident() throws IOException, InterruptedException {
    if (chance(70)) {
      for (SimulatedMachine machine :
          site.subList(site.size() > 1 && chance(60) ? 1 : 0, site.size())) {
        lose(machine);
      }
    }
    recover();
  }

  private Invocation invocation(List<SimulatedMachine> machines, boolean local, int steps) {
    int kill = !calm && chance(25) ? 1 + random.nextInt(steps * machines.size()) : 0;
    return new Invocation(machines, local, settings, commandClockError, kill);
  }

  boolean clocksAgree() {
    return commandClockError.equals(agent.clockError);
  }

  public Invocation locally(SimulatedMachine machine, int killAtStep) {
    return new Invocation(List.of(machine), true, settings, commandClockError, killAtStep);
  }

  private interface Command {
    Optional<LodestoneException> run(Invocation how) throws IOException;
  }

  /** Runs a command with --hosts, or on one machine after the other and then again on the first. */
  private void onSite(Command command) throws IOException {
    List<SimulatedMachine> machines = site.stream().filter(one -> one.on || chance(5)).toList();
    if (machines.isEmpty()) {
      return;
    }
    if (chance(70)) {
      for (int attempt = chance(40) ? 2 : 1; attempt > 0; attempt--) {
        Optional<LodestoneException> unused = command.run(invocation(machines, false, 60));
      }
      return;
    }
    List<SimulatedMachine> turns = new ArrayList<>(machines);
    turns.add(machines.get(0));
    for (SimulatedMachine machine : turns) {
      if (machine.on && chance(90)) {
        Optional<LodestoneException> unused = command.run(invocation(List.of(machine), true, 70));
      }
    }
  }

  private void recover() throws IOException {
    boolean fromSurvivor = chance(15);
    Choice choice =
        new Choice(
            Optional.of(pick(truth.timeline())).filter(any -> !fromSurvivor && chance(40)),
            fromSurvivor,
            chance(truth.inService().hasLeader ? 75 : 10));
    // Other machines would need a copy of the survivor's snapshot.
    onSite(
        how ->
            fromSurvivor && how.local() && site.size() > 1
                ? Optional.empty()
                : operator.recover(how, choice));
  }

  private void undo() throws IOException {
    onSite(operator::undo);
  }

  private void rejoin() throws IOException {
    SimulatedMachine machine = pick(site);
    if (!machine.on) {
      heal(machine);
    }
    for (int attempt = chance(40) ? 2 : 1; attempt > 0; attempt--) {
      Optional<LodestoneException> unused = operator.rejoin(invocation(List.of(machine), true, 50));
    }
  }

  /** Cuts over to the other site, or rolls the last cutover back. */
  private void move() throws IOException, InterruptedException {
    ModelCluster from = truth.inService();
    if (!backUpUndisturbed()) {
      return;
    }
    Optional<ModelCluster> back =
        lastMove.filter(move -> move.to().equals(from) && move.from().hasLeader).map(Move::from);
    from.fenced = true;
    site = otherSite();
    ModelCluster to = back.isPresent() ? back.get() : world.found(idOf(site), site, from.committed);
    simulation.trace((back.isPresent() ? "rollback" : "cutover") + " from " + from + " to " + to);
    to.committed = from.committed;
    to.fenced = false;
    start(to);
    unfollowed = Optional.of(new Move(from, to));
    lastMove = back.isPresent() ? Optional.empty() : unfollowed;
    if (chance(30)) {
      backUp(from, NO_KILL); // The agent notices the fence before it follows.
    }
    write();
    if (chance(85)) {
      backUpInService();
    }
  }

  /** Gives the site up, and goes on at the other one from a restore or a promoted standby. */
  private void restore() throws IOException, InterruptedException {
    restore(chance(50) ? Iterables.getLast(truth.timeline()) : pick(truth.timeline()), otherSite());
  }

  /** Stops the site, and starts a cluster with a new id on these machines. */
  void restore(BackupTruth.Backup point, List<SimulatedMachine> machines)
      throws IOException, InterruptedException {
    Repository repository = Repository.open(world.bucket(() -> {}));
    RepositorySource source =
        new RepositorySource(repository, point.lineage()).at(point.revision());
    if (source.recoveryPoints().findCovering(point.revision()).isEmpty()) {
      return;
    }
    for (SimulatedMachine machine : site) {
      machine.stop();
      machine.on = false;
    }
    site = machines;
    Succession.Cause cause = chance(50) ? Succession.Cause.PROMOTION : Succession.Cause.RESTORE;
    long first = source.usedRevisions().highest() + 1_000_000;
    ModelCluster cluster =
        world.found(0x1000L + world.nextNumber(), site, ModelData.read(source).continuingAt(first));
    simulation.trace(cause + " of " + point + " as " + cluster + " at " + first);
    Instant now = simulation.now().plus(commandClockError);
    new Successions(repository)
        .recordRestore(point.lineage(), point.revision(), Clock.fixed(now, ZoneOffset.UTC));
    source.recordStart(
        new ClusterStart(point.lineage(), point.revision(), first), simulation::trace);
    new Successions(repository)
        .record(
            new Successions.NewCluster(
                cause, point.lineage(), cluster.id, first, OptionalLong.of(point.revision()), 0),
            now);
    start(cluster);
  }

  private void expire() throws IOException, InterruptedException {
    Lineage current = Iterables.getLast(truth.timeline()).lineage();
    truth.expired();
    simulation.trace("expiry");
    boolean unused =
        agent.run(
            chance(25) ? random.nextInt(6) : NO_KILL,
            repository -> {
              ExpiryReport unusedReport = Expiry.run(repository, current, KEEP, agent.clock());
              PredecessorRetention earlier = new PredecessorRetention(repository, current);
              for (PredecessorRetention.Predecessor one : earlier.list()) {
                Optional<ExpiryPlan> plan = earlier.plan(one, KEEP, agent.now());
                if (plan.isPresent()) {
                  unusedReport = Expiry.run(repository, plan.get());
                }
              }
            });
  }

  private void breakClock() {
    Duration error = Duration.ofMinutes(random.nextInt(-180, 180));
    if (chance(60)) {
      commandClockError = error;
      simulation.trace("the commands' clock is off by " + error);
    } else {
      agent.clockError = error;
      truth.clockWentWrong();
      simulation.trace("the agent's clock is off by " + error);
    }
  }

  private static boolean asksForUndo(Optional<LodestoneException> failure) {
    return failure.filter(e -> e.remedies().contains(RecoveryRemedy.UNDO)).isPresent();
  }

  /** Whatever has happened, following the hints must lead to a cluster with the chosen data. */
  private void recoverForGood() throws IOException, InterruptedException {
    stopFaults();
    simulation.runFor(Duration.ofDays(2));
    for (SimulatedMachine machine : site) {
      heal(machine);
    }
    Invocation how = invocation(site, false, 1);
    Choice choice = new Choice(Optional.of(truth.newestBackup()), false, true);
    Optional<LodestoneException> failure = operator.recover(how, choice);
    // Each machine may have been left in another unfinished recovery.
    for (int undos = 0; undos < site.size() && asksForUndo(failure); undos++) {
      Optional<LodestoneException> unused = operator.undo(how);
      failure = operator.recover(how, choice);
    }
    if (failure.isPresent()) {
      throw new AssertionError(
          "no recovery succeeds: " + failure.get().getMessage(), failure.get());
    }
    ModelCluster recovered = truth.inService();
    Verify.verify(world.quorumOf(recovered).equals(site), "not all machines serve %s", recovered);
    backUp(recovered, NO_KILL);
    truth.checkIfChanged(settings);
  }
}
