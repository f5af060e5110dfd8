package io.lodestone.migrate.simulation;

import com.google.common.base.Preconditions;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.cutover.ClusterTransition;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Brings the source's data to the simulated destination, and leaves its leases as the setup's
 * method does. It hands over to the real {@link ClusterTransition}. Each attempt copies everything
 * again, since the real methods' own work is not what the simulation searches.
 */
final class SimulatedTransfer implements TransferMethod, FencedSteps {
  static final PreflightCheck ALREADY_RUNNING =
      PreflightCheck.problem(
          "destination", "the destination is already running", "ask for the status");

  private final SimulatedBackend backend;
  private final World world;
  private final RunContext run;
  private final boolean cutoverAtOnce;
  private final ClusterTransition transition;

  /** Whether an earlier attempt has let the destination elect a leader. */
  private boolean handedOver;

  private boolean caughtUp;
  private boolean aligned;

  SimulatedTransfer(SimulatedBackend backend, RunContext run, boolean cutoverAtOnce) {
    this.backend = backend;
    this.world = backend.world;
    this.run = run;
    this.cutoverAtOnce = cutoverAtOnce;
    this.transition = new ClusterTransition(run, new SimulatedDataPath(backend), () -> {});
  }

  @Override
  public void seed() throws IOException {
    world.beforeSeed.run();
    handedOver = !backend.destination().hasPlaceholders();
    if (handedOver && run.tracker().journal().last(Event.SEEDED).isEmpty()) {
      throw new LodestoneException(ALREADY_RUNNING.detail(), ALREADY_RUNNING.hint());
    }
    run.tracker().enter(Phase.SEED);
    run.tracker().journal().record(Event.SEEDED, Map.of("revision", "1"));
    transition.adopt(() -> {});
  }

  @Override
  public void catchUp() {
    caughtUp = true;
  }

  @Override
  public void followUntilCutover() throws InterruptedException {
    follow(
        () ->
            cutoverAtOnce
                || run.tracker().stage() == Stage.FENCED
                || run.tracker().isAsked(MigrationRequest.CUTOVER));
  }

  private void follow(BooleanSupplier done) throws InterruptedException {
    while (!done.getAsBoolean()) {
      run.tracker().checkRequests();
      run.tracker().pause();
    }
  }

  @Override
  public Optional<FencedSteps> prepareCutover() throws IOException, InterruptedException {
    if (run.tracker().stage() != Stage.FENCED) {
      run.fence().prepare();
      transition.prepare(this::follow);
    }
    return Optional.of(this);
  }

  @Override
  public long fence() throws IOException, InterruptedException {
    return run.fence().raise();
  }

  @Override
  public void drain(long last) {
    backend.source().revision();
    boolean unused = backend.destination().call(this::copy);
  }

  /**
   * A request that arrives after its process has gone must not replace what clients have written.
   */
  private boolean copy() {
    if (!backend.process.isRunning() || run.tracker().stage() != Stage.FENCED) {
      return false;
    }
    SimulatedEtcd destination = world.destination;
    destination.seedFrom(world.source);
    for (LeaseId lease : destination.leases()) {
      long ttl = destination.describe(lease).grantedSeconds();
      if (world.setup.method() == TransferContract.Method.LATE_SEED) {
        destination.grantHeld(lease, ttl);
      } else {
        destination.addLease(lease, ttl);
      }
    }
    if (world.setup.method() == TransferContract.Method.BY_LOG && !handedOver) {
      destination.checkpoint(destination.leases(), LeaseTtl.HOLD_SECONDS);
    }
    return true;
  }

  @Override
  public void align() {
    aligned = true;
  }

  @Override
  public void prove(long last) throws IOException {
    Preconditions.checkState(caughtUp && aligned, "a step before the proof was left out");
    if (backend.source().revision() != last
        || backend.destination().call(world.destination::revision) != last) {
      throw new VerificationException("the sides differ", "request the cutover again");
    }
    run.tracker()
        .journal()
        .note(
            Event.PROVED,
            Map.of("proof", world.setup.provesLate() ? RunningProof.NAME : "HASH_KV"));
    run.tracker().checkRequests();
  }

  @Override
  public boolean holdsLeases() {
    return world.setup.method() == TransferContract.Method.LATE_SEED
        || (world.setup.method() == TransferContract.Method.BY_LOG && !handedOver);
  }

  @Override
  public void open() {
    boolean unused =
        backend
            .destination()
            .call(
                () -> {
                  world.destination.handOver();
                  return true;
                });
  }

  @Override
  public Transition transition() {
    return transition;
  }

  @Override
  public void abort() {}

  @Override
  public void close() throws IOException {
    transition.close();
  }
}
