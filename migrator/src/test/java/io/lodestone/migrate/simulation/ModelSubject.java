package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.simulation.SimulatedEtcd.Settings;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The model as a subject of the contract. Confined to the thread of its process. */
final class ModelSubject implements ContractSubject {
  private static final Duration POLL = Duration.ofMillis(50);

  private final Simulation simulation;
  private final SimulatedProcess process;
  private final SimulatedEtcd etcd;
  private final SimulatedCluster cluster;
  private final LeaseChannel channel;

  ModelSubject(Simulation simulation, SimulatedProcess process, Settings settings) {
    this.simulation = simulation;
    this.process = process;
    this.etcd = new SimulatedEtcd(simulation, "etcd", 1, settings);
    this.cluster = new SimulatedCluster(etcd, process);
    this.channel = cluster.openLeaseChannel();
  }

  SimulatedEtcd etcd() {
    return etcd;
  }

  @Override
  public SimulatedCluster cluster() {
    return cluster;
  }

  @Override
  public LeaseChannel channel() {
    return channel;
  }

  @Override
  public ModelSubject another() {
    return new ModelSubject(simulation, process, etcd.settings());
  }

  @Override
  public Outcome put(String key, String value, LeaseId lease) {
    return cluster.call(() -> etcd.put(key, value, lease));
  }

  @Override
  public Outcome createIfAbsent(String key, String value, LeaseId lease) {
    return cluster.call(() -> etcd.createIfAbsent(key, value, lease));
  }

  @Override
  public Outcome delete(String key) {
    return cluster.call(() -> etcd.delete(key));
  }

  @Override
  public List<StoredKey> range(String prefix) {
    return cluster.call(() -> etcd.range(prefix)).keys();
  }

  @Override
  public List<Change> changesAfter(long revision) {
    return cluster.call(() -> etcd.changesAfter(revision));
  }

  @Override
  public Outcome apply(Change change) {
    return cluster.call(() -> etcd.apply(change));
  }

  @Override
  public Outcome compact(long revision) {
    return cluster.call(() -> etcd.compact(revision));
  }

  @Override
  public void stop() {
    etcd.stop();
  }

  @Override
  public void start() {
    etcd.start();
  }

  @Override
  public void stall(Duration duration) {
    etcd.stall(duration);
  }

  @Override
  public void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = process.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(process.nanoTime()).as("the time of a wait").isLessThan(deadline);
      process.sleep(POLL);
    }
  }

  @Override
  public void assertLasts(Duration duration, BooleanSupplier condition)
      throws InterruptedException {
    long end = process.nanoTime() + duration.toNanos();
    while (process.nanoTime() < end) {
      assertThat(condition.getAsBoolean()).isTrue();
      process.sleep(POLL);
    }
  }

  @Override
  public <T> T answer(Consumer<Consumer<T>> request) {
    List<T> answers = new ArrayList<>();
    request.accept(answers::add);
    assertThat(answers).as("answers within the call").isEmpty();
    try {
      await(() -> !answers.isEmpty());
    } catch (InterruptedException e) {
      throw new AssertionError("nothing interrupts this process", e);
    }
    return Iterables.getOnlyElement(answers);
  }
}
