package io.lodestone.migrate.simulation;

import com.google.common.collect.Maps;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.rollback.Recording;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Replays the simulated destination's history on the source, a few revisions in each request. */
final class SimulatedRecording implements Recording {
  private static final int BATCH = 6;
  private static final long FALLBACK_TTL_SECONDS = 60;

  private final SimulatedBackend backend;
  private final World world;
  private final SimulatedEtcd source;
  private final boolean compactedBefore;
  private final Set<LeaseId> expired = new TreeSet<>();
  private Optional<Boolean> passesAlarm = Optional.empty();
  private boolean failed;
  private long revision;
  private long proposed;

  SimulatedRecording(SimulatedBackend backend, long common) {
    this.backend = backend;
    this.world = backend.world;
    this.source = world.source;
    this.revision = common;
    this.compactedBefore = world.destination.compactRevision() > common + 1;
  }

  static void requireOk(Outcome outcome) {
    if (!outcome.isOk()) {
      throw new LodestoneException("the source answers " + outcome, "roll back again");
    }
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long recordedRevision() {
    return Math.min(world.recordingStopsAt, world.destination.revision());
  }

  @Override
  public Optional<String> failure() {
    failed |= world.diskIsFull;
    return failed ? Optional.of("No space left on device") : Optional.empty();
  }

  @Override
  public Optional<String> gap() {
    return compactedBefore
        ? Optional.of("the destination has compacted changes")
        : Optional.empty();
  }

  @Override
  public void prepare() {
    long reached = backend.source().revision();
    if (reached <= proposed && world.shareHistory(reached)) {
      revision = Math.max(revision, reached);
    }
    if (gap().isPresent() || reached != revision) {
      throw new LodestoneException(gap().orElse("the source has changed"), "merge")
          .remediedBy(MigrationRemedy.MERGE);
    }
    if (passesAlarm.isEmpty()) {
      passesAlarm =
          Optional.of(source.settings().peerPortOpen() && !backend.source().alarms().isEmpty());
    }
  }

  @Override
  public boolean passesAlarm() {
    return passesAlarm.orElseThrow();
  }

  /**
   * Makes a change in one request: between two entries that clear and raise the alarm, if it can.
   */
  private void write(Supplier<Outcome> change) {
    requireOk(
        backend
            .source()
            .call(
                () -> {
                  if (!passesAlarm()) {
                    return change.get();
                  }
                  source.unfence();
                  Outcome outcome = change.get();
                  source.fence();
                  return outcome;
                }));
  }

  @Override
  public void revoke(Set<LeaseId> leases) {
    Set<LeaseId> sorted = new TreeSet<>(leases);
    write(
        () -> {
          sorted.forEach(source::revoke);
          return Outcome.OK;
        });
  }

  @Override
  public void replay(long last, Set<LeaseId> live) {
    Map<LeaseId, LeaseTtl> ttls = backend.destination().describe(live);
    List<Change> history = world.destination.history();
    while (revision < last) {
      proposed = Math.min(last, revision + BATCH);
      List<Change> batch = List.copyOf(history.subList((int) revision - 1, (int) proposed - 1));
      write(() -> apply(batch, ttls));
      revision = proposed;
    }
    write(
        () -> {
          ttls.keySet().forEach(lease -> grant(lease, ttls));
          return Outcome.OK;
        });
  }

  private Outcome apply(List<Change> batch, Map<LeaseId, LeaseTtl> ttls) {
    for (Change change : batch) {
      change.puts().forEach(put -> grant(put.lease(), ttls));
      Outcome outcome = source.apply(change);
      if (!outcome.isOk()) {
        return outcome;
      }
    }
    return Outcome.OK;
  }

  private void grant(LeaseId lease, Map<LeaseId, LeaseTtl> ttls) {
    LeaseTtl ttl = ttls.get(lease);
    boolean alive = ttl != null && ttl.remainingSeconds() >= 0;
    if (!lease.equals(StoredKey.NO_LEASE)
        && source.grant(lease, alive ? ttl.grantedSeconds() : FALLBACK_TTL_SECONDS).isOk()
        && ttl != null
        && !alive) {
      expired.add(lease);
    }
  }

  @Override
  public Optional<String> prove(long last) {
    String name = world.setup.provesLate() ? RunningProof.NAME : "HASH_KV";
    return backend.shareHistory(last) ? Optional.of(name) : Optional.empty();
  }

  @Override
  public Set<LeaseId> expiredLeases() {
    return Maps.filterValues(backend.destination().describe(expired), LeaseTtl::isExpired).keySet();
  }

  /** Revokes nothing, since those leases expire by themselves. */
  @Override
  public void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException {
    if (world.cleanUpTime.isPresent()) {
      backend.process.sleep(world.cleanUpTime.get());
    }
  }

  @Override
  public void endAttempt() {}

  @Override
  public void close() {}
}
