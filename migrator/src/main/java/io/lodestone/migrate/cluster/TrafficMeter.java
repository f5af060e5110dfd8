package io.lodestone.migrate.cluster;

import io.lodestone.api.FailureText;
import io.lodestone.api.Quantities;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.RemainingClients;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from some members' metrics how much clients still use them. Thread-safe. */
public final class TrafficMeter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrafficMeter.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Rates cover so many samples, since a client may call only every ten seconds. */
  private static final int WINDOW = 7;

  private static final String NOT_MEASURED = "its metrics have not been read yet";
  private static final String KEEP_ALIVE = "grpc_method=\"LeaseKeepAlive\"";
  private static final String KV = "grpc_service=\"etcdserverpb.KV\"";
  private static final String STARTED = "grpc_server_started_total";
  private static final String HANDLED = "grpc_server_handled_total";
  private final ClientOptions members;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("migrate-traffic"));
  private final OwnStreams ownStreams;

  /** The clients' renewal streams at each member. Confined to the timer's thread. */
  private final Map<Endpoint, Long> clientStreams = new HashMap<>();

  /** Confined to the timer's thread. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private volatile Optional<RemainingClients.Traffic> traffic = Optional.empty();
  private volatile Optional<Instant> lastRenewal = Optional.empty();
  private volatile Optional<String> error = Optional.empty();
  private volatile boolean measured;
  private volatile RemainingClients.Connections watchers =
      new RemainingClients.Connections(Instant.now(), List.of(), Optional.of(NOT_MEASURED));
  private volatile Duration silence = Duration.ZERO;

  /** No renewal was received after this time. Confined to the timer's thread. */
  private Instant silentSince = Instant.now();

  private record Sample(Instant at, int members, long requests, long refused, long renewals) {}

  public TrafficMeter(ClientOptions members) {
    this(members, new OwnStreams());
  }

  TrafficMeter(ClientOptions members, OwnStreams ownStreams) {
    this.members = members;
    this.ownStreams = ownStreams;
  }

  public void start() {
    PeriodicTasks.withFixedDelay(timer, Duration.ofMillis(500), INTERVAL, this::measure);
  }

  /** Empty if no member serves metrics. */
  public Optional<RemainingClients.Traffic> traffic() {
    return traffic;
  }

  /** The watchers of the members whose metrics were read. {@link #error} tells of the others. */
  RemainingClients.Connections watchers() {
    return watchers;
  }

  /** Whether a client has a stream for renewals open. True until the first measurement. */
  public boolean hasKeepAliveStreams() {
    return !measured || traffic.filter(now -> now.keepAliveStreams() > 0).isPresent();
  }

  /** Why the last measurement lacks a member that may be running, and so may have clients. */
  public Optional<String> error() {
    return error;
  }

  /** A time after which these members have received a renewal, from anybody. */
  public Optional<Instant> lastRenewal() {
    return lastRenewal;
  }

  /** For how long the samples prove that no renewal was received. Late samples prove nothing. */
  public Duration silence() {
    return silence;
  }

  private void measure() {
    Instant at = Instant.now();
    List<String> lines = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    long streams = 0;
    int answered = 0;
    for (Endpoint member : members.endpoints()) {
      long closedBefore = ownStreams.closed(member);
      List<String> page = read(member, errors);
      long own = ownStreams.opened(member) - closedBefore;
      long open = sum(page, STARTED, KEEP_ALIVE) - sum(page, HANDLED, KEEP_ALIVE);
      // Ours may or may not be among them, so the last count stands while it is possible.
      long ofClients =
          Math.max(open - own, Math.min(open, clientStreams.getOrDefault(member, open)));
      if (!page.isEmpty()) {
        clientStreams.put(member, ofClients);
      }
      streams += Math.max(0, ofClients);
      answered += page.isEmpty() ? 0 : 1;
      lines.addAll(page);
    }
    error = errors.stream().findFirst();
    add(
        new Sample(
            at,
            answered,
            sum(lines, STARTED, KV),
            sum(lines, HANDLED, "grpc_code=\"DataLoss\""),
            sum(lines, "grpc_server_msg_received_total", KEEP_ALIVE)));
    traffic =
        answered == 0
            ? Optional.empty()
            : Optional.of(
                new RemainingClients.Traffic(
                    sum(lines, "etcd_debugging_mvcc_watcher_total", ""),
                    streams,
                    perSecond(Sample::requests),
                    perSecond(Sample::refused)));
    long watching = sum(lines, "etcd_debugging_mvcc_watcher_total", "");
    watchers =
        new RemainingClients.Connections(
            at,
            watching > 0 ? List.of(Quantities.count(watching, "watcher")) : List.of(),
            Optional.empty());
    measured = true;
  }

  private void add(Sample sample) {
    samples.removeIf(earlier -> earlier.members() != sample.members());
    if (!samples.isEmpty() && sample.renewals() > samples.getLast().renewals()) {
      lastRenewal = Optional.of(samples.getLast().at());
    }
    if (samples.isEmpty() || sample.renewals() != samples.getLast().renewals()) {
      silentSince = Instant.now();
    }
    silence = Duration.between(silentSince, sample.at());
    samples.add(sample);
    if (samples.size() > WINDOW) {
      samples.removeFirst();
    }
  }

  private double perSecond(ToLongFunction<Sample> counter) {
    long count = counter.applyAsLong(samples.getLast()) - counter.applyAsLong(samples.getFirst());
    long millis = Duration.between(samples.getFirst().at(), samples.getLast().at()).toMillis();
    return Math.round(Math.max(0, count) * 10_000.0 / Math.max(1, millis)) / 10.0;
  }

  private List<String> read(Endpoint member, List<String> errors) {
    try {
      return new MetricsScraper(members)
          .page(member, "/metrics")
          .lines()
          .filter(line -> !line.startsWith("#") && !line.endsWith(" 0"))
          .toList();
    } catch (IOException e) {
      // Only a refused connection shows that the member serves nobody.
      if (!(e instanceof ConnectException)) {
        silentSince = Instant.now();
        errors.add("cannot read the metrics of " + member + ": " + FailureText.reason(e));
      }
      LOG.atDebug().setCause(e).log("cannot read a member's metrics");
      return List.of();
    }
  }

  private static long sum(List<String> lines, String metric, String label) {
    return lines.stream()
        .filter(line -> line.startsWith(metric) && line.contains(label))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
