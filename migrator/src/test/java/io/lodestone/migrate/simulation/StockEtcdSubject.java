package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import io.lodestone.api.LeaseId;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.RemoteCluster;
import io.lodestone.migrate.simulation.SimulatedEtcd.Settings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/**
 * Stock etcd behind a {@link RemoteCluster}, as a subject of the contract. Confined to a thread.
 */
final class StockEtcdSubject implements ContractSubject, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final EtcdCluster etcd;
  private final Path folder;
  private final Settings settings;
  private final EtcdConnection connection;
  private final StockEtcdKeys keys;
  private final Cluster cluster;
  private final LeaseChannel channel;
  private final List<StockEtcdSubject> others = new ArrayList<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("contract-stall"));
  private Future<?> stallEnd = CompletableFuture.completedFuture(true);

  private StockEtcdSubject(EtcdCluster etcd, Path folder, Settings settings) {
    this.etcd = etcd;
    this.folder = folder;
    this.settings = settings;
    this.connection =
        EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
    this.keys = new StockEtcdKeys(connection);
    this.cluster = new RemoteCluster(connection, List.of());
    this.channel = cluster.openLeaseChannel();
  }

  static StockEtcdSubject start(EtcdRelease release, Path folder, Settings settings)
      throws IOException, InterruptedException {
    EtcdCluster.Plan plan = EtcdCluster.of(release, folder).members(settings.members());
    if (settings.checkpointing()) {
      plan.flags("--experimental-enable-lease-checkpoint");
    }
    if (settings.persistsCheckpoints()) {
      plan.flags("--experimental-enable-lease-checkpoint-persist");
    }
    StockEtcdSubject subject = new StockEtcdSubject(plan.start(), folder, settings);
    try {
      subject.await(() -> subject.survey().term() > 0);
      return subject;
    } catch (RuntimeException e) {
      subject.close();
      throw e;
    }
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public LeaseChannel channel() {
    return channel;
  }

  @Override
  public ContractSubject another() throws IOException, InterruptedException {
    StockEtcdSubject other =
        start(etcd.release(), folder.resolve("other" + others.size()), settings);
    others.add(other);
    return other;
  }

  @Override
  public Outcome put(String key, String value, LeaseId lease) {
    return keys.write(List.of(new StoredKey(key, value, lease, 0, 0)), List.of());
  }

  @Override
  public Outcome createIfAbsent(String key, String value, LeaseId lease) {
    return keys.createIfAbsent(new StoredKey(key, value, lease, 0, 0));
  }

  @Override
  public Outcome delete(String key) {
    return keys.write(List.of(), List.of(key));
  }

  @Override
  public List<StoredKey> range(String prefix) {
    return keys.range(prefix);
  }

  @Override
  public List<Change> changesAfter(long revision) throws InterruptedException {
    return keys.changesAfter(revision);
  }

  @Override
  public Outcome apply(Change change) {
    return keys.write(change.puts(), change.deletions());
  }

  @Override
  public Outcome compact(long revision) {
    return keys.compact(revision);
  }

  @Override
  public void stop() {
    etcd.members().forEach(EtcdMember::close);
  }

  @Override
  public void start() throws IOException, InterruptedException {
    for (EtcdMember member : etcd.members()) {
      member.start();
    }
    etcd.awaitReady();
  }

  @Override
  public void stall(Duration duration) throws IOException, InterruptedException {
    signal("-STOP");
    // On a busy machine, a member can still answer after kill has returned.
    for (EtcdMember member : etcd.members()) {
      List<String> state = List.of("ps", "-o", "state=", "-p", Long.toString(member.pid()));
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .pollDelay(Duration.ZERO)
          .atMost(PATIENCE)
          .until(() -> ProgramRunner.run(state).strip().startsWith("T"));
    }
    stallEnd = timer.schedule(() -> signal("-CONT"), duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  private String signal(String name) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("kill", name));
    etcd.members().forEach(member -> command.add(Long.toString(member.pid())));
    return ProgramRunner.run(command);
  }

  @Override
  public void await(BooleanSupplier condition) {
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .atMost(PATIENCE)
        .until(condition::getAsBoolean);
  }

  @Override
  public void assertLasts(Duration duration, BooleanSupplier condition) {
    long end = System.nanoTime() + duration.toNanos();
    await(
        () -> {
          assertThat(condition.getAsBoolean()).isTrue();
          return System.nanoTime() - end > 0;
        });
  }

  @Override
  public <T> T answer(Consumer<Consumer<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    request.accept(answer::complete);
    return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    try (etcd;
        connection;
        channel) {
      others.forEach(StockEtcdSubject::close);
      Futures.getUnchecked(stallEnd);
    } finally {
      timer.shutdownNow();
    }
  }
}
