package io.lodestone.console.monitor;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.tree.KeyTree;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.console.config.ClusterConfig;
import io.lodestone.console.config.ClusterConfig.BackupConfig;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One cluster of the console: its connection, its backup, and their last known state. Thread-safe.
 */
public final class Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
  private static final int MOST_REQUESTS = 6;
  private static final int MOST_DETAIL_REQUESTS = 3;
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  private final ClusterConfig config;
  private final Clock clock;
  private final MetricHistory history = new MetricHistory();
  private final KeyTree tree = new KeyTree();
  private final Semaphore requests = new Semaphore(MOST_REQUESTS, true);
  private final Semaphore detailRequests = new Semaphore(MOST_DETAIL_REQUESTS, true);
  private final HealthPoller members;
  private final Optional<BackupPoller> backup;
  private final List<Poll> polls = new ArrayList<>();
  private volatile Optional<InspectionRun> ownInspection = Optional.empty();

  Cluster(ClusterConfig config, boolean sharesRepository, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.members = new HealthPoller(config, history, clock);
    this.backup =
        config
            .backup()
            .map(settings -> new BackupPoller(settings, sharesRepository, members, history, clock));
    polls.add(new Poll(members::poll));
    backup.ifPresent(poller -> polls.add(new Poll(() -> pollOnceIdIsKnown(poller))));
  }

  /**
   * The cluster's id tells its lineage, so the first poll of the repository waits for the members'.
   */
  private void pollOnceIdIsKnown(BackupPoller poller) {
    boolean unused = Uninterruptibles.awaitUninterruptibly(polls.get(0).ranOnce, LONGEST_WAIT);
    poller.poll();
  }

  void startPolling(ScheduledExecutorService threads, Duration interval) {
    for (Poll poll : polls) {
      PeriodicTasks.withFixedDelay(threads, Duration.ZERO, interval, poll);
    }
  }

  /**
   * Waits until the members and the repository were asked once, or until that {@link
   * System#nanoTime}.
   */
  void awaitFirstPolls(long deadline) {
    for (Poll poll : polls) {
      boolean unused =
          Uninterruptibles.awaitUninterruptibly(
              poll.ranOnce, deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  public String name() {
    return config.name();
  }

  public ClusterConfig config() {
    return config;
  }

  public Clock clock() {
    return clock;
  }

  public ClusterStatus health() {
    return members.health();
  }

  /** Empty if the cluster has no repository. */
  public Optional<BackupHealth> backupHealth() {
    return backup.map(BackupPoller::health);
  }

  /**
   * The members as {@code --initial-cluster} takes them; empty if the cluster has never answered.
   */
  public Optional<String> initialCluster() {
    return members.listed().stream()
        .filter(member -> !member.getName().isEmpty() && !member.getIsLearner())
        .flatMap(
            member -> member.getPeerURLsList().stream().map(url -> member.getName() + "=" + url))
        .sorted()
        .reduce((one, other) -> one + "," + other);
  }

  /** The last outages since the console started, the newest first. */
  List<Outage> outages() {
    return members.outages();
  }

  public MetricHistory history() {
    return history;
  }

  public KeyTree tree() {
    return tree;
  }

  public ClusterSummary summary() {
    return ClusterSummary.of(this);
  }

  /** Takes the findings of an inspection that the console has made. */
  public void inspected(InspectionRun run) {
    ownInspection = Optional.of(run);
  }

  /** The newest inspection, be it the console's or one in the repository. */
  public Optional<InspectionRun> lastInspection() {
    return Stream.concat(
            ownInspection.stream(), backupHealth().flatMap(BackupHealth::inspection).stream())
        .max(Comparator.comparing(InspectionRun::at));
  }

  /** The shared connection. Fails at once if no member has answered the last poll. */
  public EtcdConnection connection() {
    if (health().isDown()) {
      throw RequestException.unavailable(
          "no member of " + name() + " is responding",
          backup.isPresent()
              ? "its keys can still be read from the backup"
              : "start its members, or check the endpoints");
    }
    return members.connection();
  }

  /** The shared repository. Fails at once if it has not answered the last poll. */
  public Repository repository() throws IOException {
    return backup.orElseThrow(this::notBackedUp).repository();
  }

  /** Audits a lineage now. One that has ended is neither late nor rolled back. */
  public BackupVerdict backupVerdict(Lineage lineage) throws IOException {
    Instant asked = clock().instant();
    BackupVerdict audited = new BackupAudit(repository(), lineage, clock()).run();
    boolean isCurrent = backupHealth().flatMap(BackupHealth::lineage).equals(Optional.of(lineage));
    return isCurrent ? backup.orElseThrow().readJudge(lineage).judge(audited, asked) : audited;
  }

  /** Returns whether the backup is a snapshot file, in which nothing can be recorded. */
  public boolean hasOnlySnapshot() {
    return backup.filter(BackupPoller::isSnapshot).isPresent();
  }

  public BackupConfig backupConfig() {
    return config.backup().orElseThrow(this::notBackedUp);
  }

  /** The lineage that the parameter {@code lineage} names, or else the cluster's present one. */
  public Lineage lineage(Parameters parameters) throws IOException {
    Optional<String> named = parameters.text("lineage");
    if (named.isEmpty()) {
      return backup.orElseThrow(this::notBackedUp).lineage();
    }
    return repository().lineages().stream()
        .filter(lineage -> lineage.toString().equals(named.get()))
        .findFirst()
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "the repository has no lineage '" + named.get() + "'",
                    "choose one under Backups"));
  }

  /** Finds points in the lineage that the parameter names, or else in the cluster's history. */
  public LineageResolver resolver(Parameters parameters) throws IOException {
    // The pages show the verdict, which says all that a warning would.
    return resolver(parameters, warning -> {});
  }

  /** The same for a caller that shows which point was chosen, and which others there are. */
  public LineageResolver resolver(Parameters parameters, Consumer<String> warnings)
      throws IOException {
    Lineage lineage = lineage(parameters);
    LineageResolver resolver =
        new LineageResolver(repository().warningTo(warnings), clock).ofCluster(lineage.clusterId());
    return resolver.naming(parameters.text("lineage"));
  }

  /**
   * Whether the backup has a revision, and the running cluster has the same history. A restored
   * cluster may have the old id and other keys at that revision. So an agent must have extended the
   * lineage since the console last saw the cluster stop or go back.
   */
  public boolean sharesHistoryWithBackup(Lineage lineage, long revision) {
    return !hasOnlySnapshot()
        && backupHealth()
            .filter(known -> known.lineage().equals(Optional.of(lineage)))
            .filter(known -> known.canRestore(revision))
            .flatMap(BackupHealth::tail)
            .filter(tail -> tail.at().isAfter(members.unbrokenSince()))
            .isPresent();
  }

  private RequestException notBackedUp() {
    return RequestException.notFound(
        name() + " has no backup that the console knows of",
        "start the console with --repository, or with an agent's settings file");
  }

  /** Polls everything again on this thread, since an action may have changed it. */
  public void refresh() {
    members.invalidate();
    backup.ifPresent(BackupPoller::invalidate);
    polls.forEach(Poll::run);
  }

  /**
   * Runs work that waits for this cluster. Only a few do so at once, so that threads stay free for
   * others.
   */
  public <T> T withPermit(Callable<T> work) throws Exception {
    return withPermitOf(requests, work);
  }

  /** The same for what a page loads after it is shown, which must not hold up the next page. */
  public <T> T withDetailPermit(Callable<T> work) throws Exception {
    return withPermitOf(detailRequests, work);
  }

  private <T> T withPermitOf(Semaphore permits, Callable<T> work) throws Exception {
    if (!permits.tryAcquire(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw RequestException.unavailable(
          "too many requests are still waiting for " + name() + " or its repository",
          "try again in a moment");
    }
    try {
      return work.call();
    } finally {
      permits.release();
    }
  }

  void close() {
    members.close();
    backup.ifPresent(BackupPoller::close);
  }

  /** Runs a poll, unless another thread is doing so. */
  private final class Poll implements Runnable {
    private final Runnable poll;
    private final Semaphore idle = new Semaphore(1);
    private final CountDownLatch ranOnce = new CountDownLatch(1);

    Poll(Runnable poll) {
      this.poll = poll;
    }

    @Override
    public void run() {
      if (!idle.tryAcquire()) {
        return;
      }
      try {
        poll.run();
      } catch (RuntimeException e) { // it would end the schedule without a word
        LOG.atError().setCause(e).addKeyValue("cluster", name()).log("a poll has failed");
      } finally {
        idle.release();
        ranOnce.countDown();
      }
    }
  }
}
