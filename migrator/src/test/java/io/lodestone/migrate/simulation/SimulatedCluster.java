package io.lodestone.migrate.simulation;

import com.google.common.collect.Lists;
import io.lodestone.api.ClusterId;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.SimulatedFailures;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One process's connection to a {@link SimulatedEtcd}. It repeats requests and times out as an
 * {@code EtcdConnection} with the default timeouts does. Confined to its simulation.
 */
final class SimulatedCluster implements Cluster {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final List<Duration> PAUSES =
      List.of(Duration.ofMillis(100), Duration.ofMillis(400), Duration.ofMillis(1600));

  private final SimulatedEtcd etcd;
  private final SimulatedProcess process;

  /** 0 until a member has answered, or an id is expected. */
  private long knownId;

  private boolean fencePrepared;

  /** After which ends a request is sent again. */
  private enum Repeat {
    NEVER,
    IF_REFUSED,
    IF_UNANSWERED;

    boolean follows(Exchange.End end) {
      return this == IF_UNANSWERED || (this == IF_REFUSED && end == Exchange.End.REFUSED);
    }
  }

  SimulatedCluster(SimulatedEtcd etcd, SimulatedProcess process) {
    this.etcd = etcd;
    this.process = process;
  }

  /**
   * Runs {@code request} at the server at most once, with or without a leader. That happens in an
   * event, possibly after the caller has timed out or died. The caller gets what it throws.
   */
  <T> T call(Supplier<T> request) {
    return send(
            "a request", Repeat.IF_REFUSED, () -> Optional.of(Optional.ofNullable(request.get())))
        .orElse(null);
  }

  @Override
  public ClusterId id() {
    if (knownId == 0) {
      hasPlaceholders();
    }
    return new ClusterId(knownId);
  }

  @Override
  public void expectId(ClusterId id) {
    if (knownId == 0) {
      knownId = id.value();
    }
  }

  /** Notes that a member has answered. Returns false if it belongs to another cluster. */
  boolean acceptsAnswer() {
    expectId(new ClusterId(etcd.clusterId()));
    return knownId == etcd.clusterId();
  }

  @Override
  public boolean isKine() {
    id();
    return etcd.isKine();
  }

  @Override
  public int endpoints() {
    return etcd.settings().members();
  }

  @Override
  public long revision() {
    return read("Range", etcd::revision);
  }

  @Override
  public void requireAllMembers() {
    send(
        "Range",
        Repeat.NEVER,
        () -> answerIf(etcd.servesReads() && !etcd.hasMemberDown(), etcd::revision));
  }

  @Override
  public boolean hasPlaceholders() {
    return send("MemberList", Repeat.IF_UNANSWERED, () -> Optional.of(etcd.hasPlaceholders()));
  }

  @Override
  public Set<AlarmType> alarms() {
    return read("Alarm", etcd::isFenced) ? Set.of(AlarmType.CORRUPT) : Set.of();
  }

  @Override
  public void prepareFence() {
    hasPlaceholders();
    fencePrepared = true;
  }

  @Override
  public long fence() {
    return changeAlarm(etcd::fence);
  }

  @Override
  public void unfence() {
    changeAlarm(etcd::unfence);
    if (!alarms().isEmpty()) {
      throw new LodestoneException(
              "the cluster still has a CORRUPT alarm and refuses writes",
              "before you run etcdctl alarm disarm, verify that its data is intact")
          .remediedBy(MigrationRemedy.VERIFY);
    }
  }

  private long changeAlarm(Runnable change) {
    if (!fencePrepared) {
      hasPlaceholders(); // An alarm names a member, so the members are listed first.
    }
    Supplier<Long> request =
        () -> {
          change.run();
          return etcd.revision();
        };
    return send("Alarm", Repeat.IF_UNANSWERED, () -> answerIf(etcd.isLeading(), request));
  }

  @Override
  public Set<LeaseId> leases() {
    return read("LeaseLeases", etcd::leases);
  }

  @Override
  public Map<LeaseId, LeaseTtl> describe(Set<LeaseId> leases) {
    return askEach(
        "LeaseTimeToLive",
        Repeat.IF_UNANSWERED,
        leases,
        lease -> answerIf(etcd.isLeading(), () -> etcd.describeWithKeys(lease)));
  }

  @Override
  public void grant(Map<LeaseId, Long> ttls) {
    Map<LeaseId, Long> copy = new TreeMap<>(ttls);
    askEach(
        "LeaseGrant",
        Repeat.IF_REFUSED,
        copy.keySet(),
        lease -> answerOf(etcd.grant(lease, copy.get(lease))));
  }

  @Override
  public void revoke(Set<LeaseId> leases) {
    askEach("LeaseRevoke", Repeat.IF_REFUSED, leases, lease -> answerOf(etcd.revoke(lease)));
  }

  @Override
  public boolean renew(Set<LeaseId> leases) {
    return !askEach(
            "LeaseKeepAlive", Repeat.IF_UNANSWERED, leases, lease -> answerOf(etcd.renew(lease)))
        .containsValue(Outcome.LEASE_NOT_FOUND);
  }

  @Override
  public boolean tryMoveLeader() {
    Exchange<Boolean> exchange =
        exchange(
            () -> {
              boolean moves = endpoints() > 1 && etcd.isLeading() && acceptsAnswer();
              if (moves) {
                etcd.elect();
              }
              return Optional.of(moves);
            });
    return exchange.answer().orElse(false);
  }

  @Override
  public LeaseChannel openLeaseChannel() {
    SimulatedLeaseChannel channel = new SimulatedLeaseChannel(etcd, process, this::acceptsAnswer);
    etcd.load().add(channel);
    return channel;
  }

  private static <T> Optional<T> answerIf(boolean served, Supplier<T> request) {
    return served ? Optional.of(request.get()) : Optional.empty();
  }

  private static Optional<Outcome> answerOf(Outcome outcome) {
    if (outcome == Outcome.FENCED) {
      throw new StoreException(ErrorCode.CORRUPT);
    }
    return Optional.of(outcome).filter(any -> outcome != Outcome.UNANSWERED);
  }

  private <T> T read(String method, Supplier<T> request) {
    return send(method, Repeat.IF_UNANSWERED, () -> answerIf(etcd.servesReads(), request));
  }

  /**
   * A real cluster gets one request for each lease, all at once. Two halves are cheaper, and still
   * let a fault leave the work partly done. They are sorted, since a set's order may vary.
   */
  private <T> Map<LeaseId, T> askEach(
      String method, Repeat repeat, Set<LeaseId> leases, Function<LeaseId, Optional<T>> request) {
    Map<LeaseId, T> answers = new TreeMap<>();
    for (List<LeaseId> half :
        Lists.partition(leases.stream().sorted().toList(), Math.max(1, (leases.size() + 1) / 2))) {
      answers.putAll(send(method, repeat, () -> answerAll(half, request)));
    }
    return answers;
  }

  private static <T> Optional<Map<LeaseId, T>> answerAll(
      List<LeaseId> leases, Function<LeaseId, Optional<T>> request) {
    Map<LeaseId, T> answers = new TreeMap<>();
    leases.forEach(lease -> request.apply(lease).ifPresent(answer -> answers.put(lease, answer)));
    return answers.size() == leases.size() ? Optional.of(answers) : Optional.empty();
  }

  private <T> T send(String method, Repeat repeat, Supplier<Optional<T>> request) {
    requireSupported(method);
    long deadline = process.nanoTime() + 2 * CALL_TIMEOUT.toNanos();
    for (int attempt = 0; ; attempt++) {
      Exchange<T> exchange = exchange(request);
      Exchange.End end = exchange.end().orElseThrow();
      if (end == Exchange.End.ANSWERED) {
        T answer = exchange.answer().orElseThrow();
        requireOwnAnswer();
        return answer;
      }
      if (!repeat.follows(end) || attempt == PAUSES.size() || process.nanoTime() >= deadline) {
        String what = method + " on " + etcd;
        throw end == Exchange.End.REFUSED
            ? SimulatedFailures.refused(what)
            : SimulatedFailures.timedOut(what);
      }
      sleep(PAUSES.get(attempt));
    }
  }

  private void requireSupported(String method) {
    if (etcd.isKine() && (method.equals("Alarm") || method.startsWith("Lease"))) {
      throw new LodestoneException("kine does not support " + method, "do not call it");
    }
  }

  private void requireOwnAnswer() {
    if (!acceptsAnswer()) {
      throw new LodestoneException(
          etcd
              + " belongs to cluster "
              + Long.toHexString(etcd.clusterId())
              + ", not to cluster "
              + Long.toHexString(knownId),
          "list only members of one cluster; if the cluster was restored, start from a new base");
    }
  }

  /** Sends a request once, and waits for its end. */
  private <T> Exchange<T> exchange(Supplier<Optional<T>> request) {
    process.step();
    Exchange<T> exchange = etcd.link().send(request, CALL_TIMEOUT, decided -> {});
    while (exchange.end().isEmpty() || process.nanoTime() < exchange.dueAt()) {
      sleep(Duration.ofNanos(Math.max(1, exchange.dueAt() - process.nanoTime())));
    }
    return exchange;
  }

  private void sleep(Duration duration) {
    try {
      process.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LodestoneException(
          "the request to the cluster was interrupted",
          "the program is stopping; start it again",
          e);
    }
  }
}
