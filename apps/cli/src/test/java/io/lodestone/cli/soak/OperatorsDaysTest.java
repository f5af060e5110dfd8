package io.lodestone.cli.soak;

import com.google.common.base.Splitter;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.Workload;
import io.lodestone.testkit.production.Applications;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Days of those who operate clusters: events that each are ordinary, in orders that nobody planned.
 * After some of them everything is left in peace for a moment, and must be as promised.
 *
 * <p>{@code -Dlodestone.days.seed=N} repeats the choices of one day; with {@code
 * -Dlodestone.days.for=2h} one day follows the other, each with the next seed. {@code
 * -Dlodestone.days.events=N} happen in a day, and {@code -Dlodestone.days.keys=N} are deleted in
 * one revision. The seed also says what the members are, and where backups are kept, unless {@code
 * -Dlodestone.days.store=garage} or {@code azurite} does. {@code -Dlodestone.days.badLink=true}
 * makes the way to the bucket slow and unreliable, and {@code -Dlodestone.days.members=3.5,3.4}
 * leaves stores out.
 */
@Tag("slow")
@Tag("ci")
final class OperatorsDaysTest {
  private static final long FIRST_SEED = Long.getLong("lodestone.days.seed", 1);
  private static final int EVENTS = Integer.getInteger("lodestone.days.events", 7);
  private static final int KEYS = Integer.getInteger("lodestone.days.keys", 3_000);
  private static final Duration TIME =
      Duration.parse("PT" + System.getProperty("lodestone.days.for", "0s"));
  private static final int EVENTS_BETWEEN_CHECKS = 7;
  private static final List<String> KINDS =
      Splitter.on(',').splitToList(System.getProperty("lodestone.days.members", "3.5,store,3.4"));

  /** With the logs of all processes. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void everythingIsAsPromisedWheneverItIsLeftInPeace() throws Exception {
    long end = System.nanoTime() + TIME.toNanos();
    long seed = FIRST_SEED;
    do {
      try {
        pass(seed);
      } catch (AssertionError | Exception e) {
        throw new AssertionError("-Dlodestone.days.seed=" + seed + " makes the same choices", e);
      }
      seed++;
    } while (System.nanoTime() < end);
  }

  private void pass(long seed) throws Exception {
    Random random = new Random(seed);
    String kind = KINDS.get((int) Math.floorMod(seed, (long) KINDS.size()));
    boolean inObjectStore =
        random.nextBoolean() || OperatedBucket.NAMED.isPresent() || OperatedBucket.BAD_LINK;
    System.out.printf(
        "day %d: members of %s, backups %s%n",
        seed, kind, inObjectStore ? "in an object store" : "on a disk");
    Path day = Files.createDirectory(folder.resolve("day-" + seed));
    try (OperatedCluster cluster = OperatedCluster.start(day, kind, inObjectStore, seed)) {
      OperatorsDamage damage = new OperatorsDamage(cluster, random);
      OperatorsPromises promises =
          new OperatorsPromises(cluster, damage, day, random, kind.equals("3.4"));
      promises.check();
      try (Clients clients = new Clients(cluster, random)) {
        OperatorsDay events = new OperatorsDay(cluster, promises, damage, clients, random, KEYS);
        for (int i = 0; i < EVENTS; i += EVENTS_BETWEEN_CHECKS) {
          events.pass(Math.min(EVENTS_BETWEEN_CHECKS, EVENTS - i));
          promises.check();
          assertApplicationsSurviveRestore(cluster, promises, day);
        }
      }
    }
  }

  private static void assertApplicationsSurviveRestore(
      OperatedCluster cluster, OperatorsPromises promises, Path day) throws Exception {
    Duration ttl = Duration.ofSeconds(20);
    try (Applications applications = new Applications(cluster.channels().get(0), ttl);
        ScratchDirectory scratch = ScratchDirectory.create(day, "applications");
        Repository repository = cluster.repository()) {
      applications.start();
      applications.verify(OperatorsPromises.TIMEOUT);
      applications.register(20);
      long point = applications.write();
      EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), scratch.path());
      Restore.from(
              RestoreSource.of(
                  "the backup",
                  new RepositorySource(repository, promises.awaitRestorable(point)).at(point)))
          .withMissingLeaseTtl(ttl)
          .into(
              RestoreTarget.dataDirectories(
                  scratch.path(), InitialCluster.parse("m1=" + plan.peerUrls().get("m1"))))
          .withBump(RevisionBump.of(1_000_000))
          .run();
      try (EtcdCluster restored = plan.start();
          Applications resumed = applications.resumeAt(restored.channel(0), point)) {
        resumed.verify(OperatorsPromises.TIMEOUT);
      }
    }
  }

  /** The workload of a day. It runs from the moment it is made. */
  private static final class Clients implements OperatorsDay.Workloads, AutoCloseable {

    private final OperatedCluster cluster;
    private final Random random;
    private Workload workload;

    Clients(OperatedCluster cluster, Random random) {
      this.cluster = cluster;
      this.random = random;
      start();
    }

    @Override
    public void start() {
      workload = Workload.start(random.nextLong(), 20, false, cluster.channels().subList(0, 2));
    }

    @Override
    public void stop() {
      System.out.printf("%d writes%n", workload.writes());
      workload.close();
    }

    @Override
    public void close() {
      stop();
    }
  }
}
