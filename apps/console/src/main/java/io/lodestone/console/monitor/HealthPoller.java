package io.lodestone.console.monitor;

import io.lodestone.api.ClusterId;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MetricsScraper;
import io.lodestone.console.config.ClusterConfig;
import io.lodestone.console.monitor.ClusterStatus.Sighting;
import io.lodestone.console.monitor.MetricHistory.Metric;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the members, replicas and migration of one cluster. A poll costs each member one Status
 * call. Every {@value #POLLS_PER_SCRAPE}th also reads its metrics and the member list. {@link
 * #poll} is confined to one thread at a time; the rest is thread-safe.
 */
final class HealthPoller {
  private static final Logger LOG = LoggerFactory.getLogger(HealthPoller.class);
  private static final int POLLS_PER_SCRAPE = 12;
  private static final int MOST_OUTAGES = 20;

  private final ClusterConfig config;
  private final MetricHistory history;
  private final Clock clock;
  private final MetricsScraper scraper;
  private final List<MemberProbe> probes;
  private final List<ReplicaProbe> replicas;
  private final CounterRate writes = new CounterRate();
  private final AtomicBoolean stale = new AtomicBoolean();
  private long answeredPolls;
  private volatile List<Member> listed = List.of();
  private volatile EtcdConnection connection;
  private volatile ClusterStatus health = ClusterStatus.UNKNOWN;
  private volatile Instant unbrokenSince = Instant.MAX;
  private volatile List<Outage> outages = List.of();

  HealthPoller(ClusterConfig config, MetricHistory history, Clock clock) {
    this.config = config;
    this.history = history;
    this.clock = clock;
    this.connection = EtcdConnection.open(config.source());
    this.scraper = new MetricsScraper(config.source());
    this.probes =
        config.source().endpoints().stream()
            .map(endpoint -> new MemberProbe(endpoint, config))
            .toList();
    this.replicas =
        config.replicas().stream()
            .map(endpoint -> new ReplicaProbe(config.source(), endpoint))
            .toList();
  }

  ClusterStatus health() {
    return health;
  }

  EtcdConnection connection() {
    return connection;
  }

  /** The last member list that the cluster has sent. */
  List<Member> listed() {
    return listed;
  }

  /**
   * Since when each poll has seen the same cluster, at a revision that never went back. {@link
   * Instant#MAX} if the last poll has seen none.
   */
  Instant unbrokenSince() {
    return unbrokenSince;
  }

  List<Outage> outages() {
    return outages;
  }

  void invalidate() {
    stale.set(true);
  }

  void poll() {
    // The leader comes first, so that writes between the answers do not look like a follower's lag.
    probes.stream()
        .sorted(Comparator.comparing(probe -> !probe.leads()))
        .toList()
        .forEach(probe -> probe.ask(connection));
    Instant now = clock.instant();
    Optional<Sighting> seen =
        answers()
            .map(StatusResponse::getHeader)
            .max(Comparator.comparingLong(ResponseHeader::getRevision))
            .map(header -> new Sighting(ClusterId.of(header), header.getRevision(), now));
    noteBreak(seen);
    noteOutage(seen.isPresent(), now);
    if (seen.isPresent()) {
      writes.add(now, (double) seen.get().revision());
      refreshIfDue(now);
    } else {
      writes.reset();
      reconnectIfRefused();
    }
    publish(seen, now);
  }

  private void noteBreak(Optional<Sighting> seen) {
    if (seen.isEmpty()) {
      unbrokenSince = Instant.MAX;
    } else if (health.isDown() || health.lastSeen().filter(seen.get()::continues).isEmpty()) {
      unbrokenSince = seen.get().at();
    }
  }

  private void noteOutage(boolean answered, Instant now) {
    if (!answered && !health.isDown()) {
      Outage begun = new Outage(config.name(), now, Optional.empty());
      outages = Stream.concat(Stream.of(begun), outages.stream()).limit(MOST_OUTAGES).toList();
    } else if (answered && health.isDown()) {
      outages = outages.stream().map(outage -> outage.endedBy(now)).toList();
    }
  }

  private Stream<StatusResponse> answers() {
    return probes.stream().flatMap(probe -> probe.status().stream());
  }

  /** The first two polls both read the metrics, so that there is a rate soon. */
  private void refreshIfDue(Instant now) {
    long poll = answeredPolls++;
    if (stale.getAndSet(false) || poll < 2 || poll % POLLS_PER_SCRAPE == 0) {
      probes.stream()
          .filter(probe -> probe.status().isPresent())
          .forEach(probe -> probe.scrape(scraper, now));
      try {
        listed = connection.memberList();
      } catch (LodestoneException e) {
        LOG.atDebug()
            .setCause(e)
            .addKeyValue("cluster", config.name())
            .log("keeping the last member list");
      }
    }
  }

  /** A connection refuses answers with another cluster id, as a restored cluster has. */
  private void reconnectIfRefused() {
    answeredPolls = 0;
    if (probes.stream()
        .flatMap(probe -> probe.failure().stream())
        .anyMatch(failure -> !failure.isAbsence())) {
      EtcdConnection old = connection;
      connection = EtcdConnection.open(config.source());
      old.close();
    }
  }

  private void publish(Optional<Sighting> seen, Instant now) {
    Optional<Sighting> last = seen.or(health::lastSeen);
    ClusterStatus polled =
        new ClusterStatus(
            members(),
            last,
            writes.perSecond(),
            replicas.stream().map(replica -> replica.ask(last)).toList(),
            Optional.empty());
    health =
        config
            .migration()
            .map(
                migration ->
                    polled.withMigration(MigrationOverview.read(migration.options(), polled, now)))
            .orElse(polled);
    if (seen.isPresent()) {
      record(now);
    }
  }

  private List<MemberHealth> members() {
    long leaderIndex =
        probes.stream()
            .filter(MemberProbe::leads)
            .flatMap(probe -> probe.status().stream())
            .mapToLong(StatusResponse::getRaftIndex)
            .max()
            .orElse(0);
    Stream<MemberHealth> others =
        listed.stream()
            .filter(member -> probes.stream().noneMatch(probe -> probe.isOf(member)))
            .map(
                member ->
                    MemberHealth.silent(
                        KeyText.visible(member.getName()),
                        Long.toHexString(member.getID()),
                        KeyText.visible(String.join(", ", member.getClientURLsList())),
                        Optional.empty()));
    return Stream.concat(probes.stream().map(probe -> probe.health(listed, leaderIndex)), others)
        .toList();
  }

  private void record(Instant now) {
    List<MemberHealth> answering = health.answering();
    history.add(
        Metric.LATENCY,
        now,
        answering.stream().mapToDouble(MemberHealth::latencyMillis).max().orElseThrow());
    health
        .fullest()
        .ifPresent(member -> history.add(Metric.SIZE, now, (double) member.sizeBytes()));
    writes.perSecond().ifPresent(rate -> history.add(Metric.REVISIONS, now, rate));
    probes.stream()
        .filter(probe -> probe.status().isPresent())
        .flatMap(probe -> probe.requestsPerSecond().stream())
        .reduce(Double::sum)
        .ifPresent(rate -> history.add(Metric.REQUESTS, now, rate));
  }

  void close() {
    connection.close();
    replicas.forEach(ReplicaProbe::close);
  }
}
