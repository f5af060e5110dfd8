package io.lodestone.replica;

import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.mvcc.Engine;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.LogState;
import io.lodestone.server.ReplicaServer;
import io.lodestone.server.forward.SourceCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Holds what a standby knows of its repository, for its server and its status. Thread-safe. */
@NullMarked
final class RepositoryUpstream implements Upstream {
  private final StandbyOptions options;
  private final Clock clock;
  private volatile Optional<Lineage> lineage = Optional.empty();
  private volatile LogState end = LogState.NOWHERE;
  private volatile Instant stateAt = Instant.EPOCH;
  private volatile long revision;
  private volatile boolean paused;
  private volatile Optional<String> trouble = Optional.empty();
  private volatile Optional<String> fault = Optional.empty();
  private volatile Optional<String> failedDrill = Optional.empty();

  RepositoryUpstream(StandbyOptions options, Clock clock) {
    this.options = options;
    this.clock = clock;
  }

  void follows(Lineage followed, Pace pace) {
    lineage = Optional.of(followed);
    paused = pace.limit().isPresent();
  }

  Optional<Lineage> lineage() {
    return lineage;
  }

  /** Records the end of the log. */
  void endsAt(LogState state) {
    end = state;
  }

  long repositoryRevision() {
    return end.revision();
  }

  /** Records why the repository cannot be read just now; empty once it can. */
  void troubled(Optional<String> why) {
    trouble = why;
  }

  /** Records why the standby cannot advance until a person or an agent acts; empty once it can. */
  void faulty(Optional<String> why) {
    fault = why;
  }

  /** Records why the last drill has failed; empty if it has passed. */
  void drilled(Optional<String> failure) {
    failedDrill = failure;
  }

  @Override
  public void attach(Engine engine, ReplicaServer server) {
    server.gauge(
        "lodestone_replica_paused", "1 while the standby is paused.", () -> paused ? 1 : 0);
    server.gauge(
        "lodestone_replica_delay_seconds",
        "How far the standby stays behind on purpose.",
        () -> options.delay().toMillis() / 1000.0);
    server.gauge(
        "lodestone_replica_unapplied_revisions",
        "Revisions that the repository has and the standby does not serve yet.",
        () -> Math.max(0, end.revision() - engine.revision()));
  }

  @Override
  public void reached(long applied) {
    revision = applied;
  }

  @Override
  public void current(Instant moment) {
    stateAt = moment;
  }

  @Override
  public ReplicaResponse status() {
    return ReplicaResponse.newBuilder()
        .setRole(ReplicaResponse.Role.STANDBY)
        .setRevision(revision)
        .setStateTimeMillis(stateAt.toEpochMilli())
        .setLineage(lineage.map(Lineage::toString).orElse(""))
        .setRepositoryRevision(end.revision())
        .setRepositoryTimeMillis(end.at().toEpochMilli())
        .setDelayMillis(options.delay().toMillis())
        .setPaused(paused)
        .setFault(fault().or(() -> trouble).orElse(""))
        .build();
  }

  @Override
  public Instant lastSignOfLife() {
    return end.at();
  }

  @Override
  public Optional<SourceCluster> cluster() {
    return Optional.empty();
  }

  /** Only a standby that shows the past on purpose answers: nobody takes it for current. */
  @Override
  public boolean servesLinearizableReads() {
    return options.at().isPresent() || !options.delay().isZero();
  }

  @Override
  public Optional<String> fault() {
    return fault.or(() -> failedDrill);
  }

  @Override
  public Duration staleness() {
    Duration behind = Duration.between(stateAt, clock.instant()).minus(options.delay());
    return options.at().isPresent() || behind.isNegative() ? Duration.ZERO : behind;
  }
}
