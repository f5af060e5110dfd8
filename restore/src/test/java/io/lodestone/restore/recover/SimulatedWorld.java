package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import com.google.protobuf.ByteString;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two sites of machines, the clusters that run on them, and a bucket. Elections and replication
 * take no time: {@link #settle} carries them out. Confined to its simulation.
 */
public final class SimulatedWorld {
  /** Is told what happens to members, at the moment when it does. */
  public interface Witness {
    default void listingBucket() {}

    default void elected(ModelCluster cluster, boolean firstTime) {}

    default void comparingVoters() throws IOException {}

    default void beforeStop(SimulatedMachine machine) throws IOException {}

    default void afterStop(SimulatedMachine machine) throws IOException {}

    /** A recovery or a rejoin is about to move the data of a stopped member. */
    default void beforeSwap(SimulatedMachine machine) {}
  }

  final Simulation simulation;
  public final MemoryObjectStore bucket;
  public final List<List<SimulatedMachine>> sites = new ArrayList<>();
  final List<ModelCluster> clusters = new ArrayList<>();

  /** The data of the snapshot files, each of which has only its index in this list. */
  private final List<ModelData> snapshots = new ArrayList<>();

  private final Map<RecoveryPlan, ModelData> restoredData = new HashMap<>();

  /** The invariants that a stated limit has excused, each as "invariant: reason". */
  final Set<String> excused = new HashSet<>();

  public Witness witness = new Witness() {};

  /** Whether members also advertise one address for their whole site, as those of a chart do. */
  boolean sharesAddress;

  /** Whether etcd adds a member while a voter is down, as it does from 3.5.30 on. */
  public boolean addsWhileVoterIsDown = true;

  /** No client accepts this address, so code that bypasses the simulated bucket sends nothing. */
  public String bucketAddress = "s3://backups?simulated=true";

  /** How often members have crashed or come back while a command was running. */
  int disturbances;

  /** How many runs have followed their plan with no disturbance, and were not killed. */
  int undisturbedRuns;

  public long bucketVersion;
  private int numbers;

  public SimulatedWorld(Simulation simulation, int size) {
    this(simulation, size, new MemoryObjectStore());
  }

  private SimulatedWorld(Simulation simulation, int size, MemoryObjectStore bucket) {
    this.bucket = bucket;
    this.simulation = simulation;
    for (String site : List.of("a", "b")) {
      sites.add(
          IntStream.rangeClosed(1, size)
              .mapToObj(number -> new SimulatedMachine(site + number, simulation))
              .toList());
    }
  }

  /** Returns another network with empty machines of the same names, and with the same bucket. */
  SimulatedWorld otherNetwork() {
    return new SimulatedWorld(simulation, sites.get(0).size(), bucket);
  }

  /** Returns a number that no write or member has yet. */
  public int nextNumber() {
    return ++numbers;
  }

  Stream<SimulatedMachine> machines() {
    return sites.stream().flatMap(List::stream);
  }

  public SimulatedMachine machine(String name) {
    return machines().filter(one -> one.name.equals(name)).findFirst().orElseThrow();
  }

  /** Installs a new cluster on fresh machines, and starts it with the next {@link #settle}. */
  public ModelCluster found(long id, List<SimulatedMachine> site, ModelData data)
      throws IOException {
    ModelCluster cluster = new ModelCluster(id, data, sharesAddress);
    clusters.add(cluster);
    for (SimulatedMachine machine : site) {
      long memberId = nextNumber();
      cluster.addMember(memberId, machine.name, false);
      machine.replace();
      machine.write(machine.dataDirectory(), new Copy(cluster, memberId, data));
      machine.start();
    }
    return cluster;
  }

  /** Returns the cluster that the members of a plan form. They must all get the same data. */
  ModelCluster clusterOf(RecoveryPlan plan, ModelData data) {
    Verify.verify(
        restoredData.computeIfAbsent(plan, any -> data).equals(data),
        "one plan restores different data");
    ClusterSpec spec = plan.cluster();
    for (ModelCluster known : clusters) {
      if (known.id == spec.clusterId().value()) {
        return known;
      }
    }
    ModelCluster cluster = new ModelCluster(spec.clusterId().value(), data, sharesAddress);
    spec.members()
        .forEach(member -> cluster.addMember(spec.memberId(member), member.name(), false));
    clusters.add(cluster);
    return cluster;
  }

  /** Returns the machines whose members follow a leader of this cluster; none without a quorum. */
  List<SimulatedMachine> quorumOf(ModelCluster cluster) {
    List<SimulatedMachine> connected =
        machines()
            .filter(one -> one.running().filter(copy -> copy.cluster.equals(cluster)).isPresent())
            .filter(one -> !one.isolated || cluster.members.size() == 1)
            .toList();
    long voting =
        connected.stream().filter(one -> cluster.votes(one.running().orElseThrow())).count();
    return voting > cluster.voterCount() / 2 ? connected : List.of();
  }

  /** Elects leaders where that is possible, and brings their followers up to date. */
  public void settle() {
    for (ModelCluster cluster : List.copyOf(clusters)) {
      List<SimulatedMachine> quorum = quorumOf(cluster);
      List<SimulatedMachine> panicking =
          quorum.stream()
              .filter(one -> cluster.expectsMoreOf(one.running().orElseThrow()))
              .toList();
      if (!panicking.isEmpty()) {
        panicking.forEach(SimulatedMachine::stop);
        quorum = quorumOf(cluster);
      }
      quorum.forEach(one -> cluster.admit(one.running().orElseThrow()));
      boolean elected = !quorum.isEmpty() && !cluster.hasLeader;
      cluster.hasLeader = !quorum.isEmpty();
      if (elected) {
        cluster.acknowledged.clear();
        cluster.term++;
        cluster.index++;
        witness.elected(cluster, !cluster.hasServed);
        cluster.hasServed = true;
      }
      // Each member publishes its addresses after a start.
      cluster.index += quorum.stream().filter(one -> !one.joined).count();
      for (SimulatedMachine machine : quorum) {
        Copy copy = machine.running().orElseThrow();
        if (cluster.votes(copy) && cluster.members.get(copy.memberId).name().isEmpty()) {
          cluster.addMember(copy.memberId, machine.name, false); // It publishes its name.
        }
        copy.data = cluster.committed;
        copy.term = cluster.term;
        copy.index = cluster.index;
        copy.lostEntries = false;
        cluster.acknowledged.put(copy.memberId, copy.index);
        machine.joined = true;
      }
    }
  }

  void writeSnapshot(ModelData data, Path file) throws IOException {
    snapshots.add(data);
    Files.writeString(file, Integer.toString(snapshots.size() - 1));
  }

  ModelData read(PointData data) throws IOException, InterruptedException {
    long revision = data.point().revision();
    if (data.snapshot().isPresent()) {
      return snapshots
          .get(Integer.parseInt(Files.readString(data.snapshot().get())))
          .upTo(revision);
    }
    Lineage lineage = data.point().lineage().flatMap(Lineage::parse).orElseThrow();
    RepositorySource point = new RepositorySource(Repository.open(bucket), lineage).at(revision);
    return ModelData.read(data.point().endOfBackup().map(point::endingWith).orElse(point));
  }

  /** Returns the backup as a command opens it. */
  public RecoverySource backup(
      Runnable beforeChange,
      Optional<ConfiguredCluster> settings,
      Optional<String> lineage,
      Duration clockError) {
    return new RepositoryRecoverySource(
        new RepositoryRecoverySource.Location(
            bucketAddress, Optional.empty(), ContentCipher.NONE, settings),
        () -> bucket(beforeChange),
        lineage,
        InstantSource.offset(simulation::now, clockError).withZone(ZoneOffset.UTC));
  }

  /** Returns the bucket, which runs {@code beforeChange} before each write and deletion. */
  ObjectStore bucket(Runnable beforeChange) {
    return new ForwardingStore(bucket) {
      @Override
      public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
        witness.listingBucket();
        return super.list(prefix, startAfter);
      }

      @Override
      public boolean create(String name, ByteString bytes) throws IOException {
        beforeChange.run();
        bucketVersion++;
        return super.create(name, bytes);
      }

      @Override
      public void overwrite(String name, ByteString bytes) throws IOException {
        beforeChange.run();
        bucketVersion++;
        super.overwrite(name, bytes);
      }

      @Override
      public void delete(String name) throws IOException {
        beforeChange.run();
        bucketVersion++;
        super.delete(name);
      }
    };
  }
}
