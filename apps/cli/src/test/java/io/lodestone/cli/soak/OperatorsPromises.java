package io.lodestone.cli.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.RangeSet;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.replicapb.ReplicaAdminGrpc;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.api.replicapb.ReplicaStatusRequest;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.restore.StreamTransfer;
import io.lodestone.restore.TransferReport;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * What must be true of a cluster and its surroundings once nothing keeps them from working: all
 * answer within seconds, and backups and copies are what the members said of themselves. Confined
 * to one thread.
 */
final class OperatorsPromises {
  /** What operators keep when they expire backups by hand; the agents keep more. */
  static final RetentionPolicy KEPT = new RetentionPolicy(Duration.ofMinutes(3), List.of());

  static final Duration TIMEOUT =
      Duration.ofSeconds(Integer.getInteger("lodestone.days.patience", 60));

  /** Members hash all keys for each answer. */
  private static final Duration POLL = Duration.ofMillis(500);

  private static final int RESTORES = 4;
  private static final int MORE_THAN_THE_EMPTY_CLUSTER_GETS = 5;

  private final OperatedCluster cluster;
  private final OperatorsDamage damage;
  private final Path folder;
  private final Random random;
  private final boolean hashedBefore3516;
  private final List<Sample> samples = new ArrayList<>();

  /** The lineages from before the cluster last came back empty. */
  private final Set<Lineage> former = new HashSet<>();

  /** How often the cluster came back empty. */
  private int losses;

  /** What was ever said to be durable. */
  private long durable;

  /** What a member said of itself. */
  private record Sample(Instant at, long revision, int hash, long compactRevision) {
    /** No client can see a compaction at revision 1, which takes nothing away. */
    List<Long> content() {
      return List.of(revision, Math.max(1, compactRevision), (long) hash);
    }
  }

  /**
   * @param folder for restores
   * @param hashedBefore3516 how these members compute HashKV
   */
  OperatorsPromises(
      OperatedCluster cluster,
      OperatorsDamage damage,
      Path folder,
      Random random,
      boolean hashedBefore3516) {
    this.cluster = cluster;
    this.damage = damage;
    this.folder = folder;
    this.random = random;
    this.hashedBefore3516 = hashedBefore3516;
  }

  /** Asks one of the members, which may be away. */
  void sample() throws IOException {
    Channel member = cluster.channels().get(random.nextInt(OperatedCluster.MEMBERS));
    hashOf(member, 0).ifPresent(samples::add);
    durable = Math.max(durable, durable());
  }

  private static Optional<Sample> hashOf(Channel member, long revision) {
    try {
      HashKVResponse answer =
          MaintenanceGrpc.newBlockingStub(member)
              .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
      return Optional.of(
          new Sample(
              Instant.now(),
              revision == 0 ? answer.getHeader().getRevision() : revision,
              answer.getHash(),
              answer.getCompactRevision()));
    } catch (StatusRuntimeException e) {
      if (!OperatorsRequests.isAbsence(e.getStatus())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Operators compact no further than the backup is; never at 1, which no copy can see. */
  long compactable() {
    return Math.max(2, durable);
  }

  /** One that the backup has for certain. */
  void mark(Repository repository, Lineage log) throws IOException {
    new Marks(repository.log(log)).add(Math.max(1, durable), Clock.systemUTC());
  }

  /** The last revision that is in a log, whoever has written it; 0 where there is none. */
  private long durable() throws IOException {
    try (Repository repository = cluster.repository()) {
      long last = 0;
      for (Lineage log : present(repository)) {
        last = Math.max(last, LogTail.read(repository.log(log)).map(LogTail::revision).orElse(0L));
      }
      return last;
    } catch (CorruptDataException e) {
      assertThat(e).hasMessageContaining("repository.json"); // and nothing else is there yet
      return 0;
    } catch (LodestoneException e) {
      assertThat(e).hasMessageContaining("there is no backup repository");
      return 0;
    }
  }

  /** The lineages of the cluster's present history. */
  private List<Lineage> present(Repository repository) throws IOException {
    return repository.lineages().stream().filter(log -> !former.contains(log)).toList();
  }

  /** Work on a repository. */
  interface Harm {
    void run() throws IOException;
  }

  /**
   * Harms a repository whose agents are well. If the newest point then lacks an object, an agent
   * has to say so within a minute.
   */
  void assertLossIsReported(Harm harm) throws Exception {
    Lineage written = awaitRestorable(durable());
    long before = complaints();
    harm.run();
    long began = System.nanoTime();
    await("an agent says that lineage " + written + " is damaged")
        .atMost(Duration.ofMinutes(1))
        .pollInterval(POLL)
        .until(() -> complaints() > before || isRestorable(written));
    System.out.printf(
        "    reported or harmless after %d ms%n",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
  }

  private long complaints() throws IOException {
    long count = 0;
    for (int agent = 0; agent < 2; agent++) {
      count +=
          cluster
              .agent(agent)
              .output()
              .lines()
              .filter(
                  line -> line.contains("needs a damaged object") || line.contains(" is damaged"))
              .count();
    }
    return count;
  }

  /** Whether the objects suffice for the last revision that a lineage has. */
  private boolean isRestorable(Lineage lineage) throws IOException {
    try (ObjectStore store = cluster.store()) {
      EntryLog log = new EntryLog(store, ContentCipher.NONE, lineage);
      Optional<EntryHeader> last =
          log.lastKnownSeq().isEmpty()
              ? Optional.empty()
              : log.readableHeader(log.lastKnownSeq().getAsLong());
      return last.isPresent()
          && IntactRevisions.of(store, lineage).contains(last.get().state().revision());
    }
  }

  /** Waits until the verdict calls a revision restorable, and returns its lineage. */
  Lineage awaitRestorable(long revision) {
    return await("revision " + revision + " is backed up")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> restorable(revision), Optional::isPresent)
        .orElseThrow();
  }

  private Optional<Lineage> restorable(long revision) throws IOException {
    if (durable() < Math.max(1, revision)) {
      return Optional.empty();
    }
    try (Repository repository = cluster.repository()) {
      Lineage newest = Iterables.getLast(present(repository));
      BackupVerdict verdict = new BackupAudit(repository, newest, Clock.systemUTC()).run();
      return verdict
          .restorable()
          .filter(
              point ->
                  point.revision() >= revision && !verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED))
          .map(point -> newest);
    }
  }

  /** Lets the cluster come back empty. That must be a problem until a person has settled it. */
  void assertLossOfDataIsReported(Harm loss, Callable<?> write) throws Exception {
    for (int i = 0; i < MORE_THAN_THE_EMPTY_CLUSTER_GETS; i++) {
      Object unused = write.call();
    }
    check();
    Sample before = Iterables.getLast(samples);
    Lineage lost = awaitRestorable(before.revision());
    try (Repository repository = cluster.repository()) {
      former.addAll(repository.lineages());
      samples.clear();
      durable = 0;
      losses++;
      loss.run();
      Object unused = write.call();
      cluster.replica().start(); // Without a copy, it needs its source at once.
      Lineage empty = awaitRestorable(2);
      await("the verdict reports the loss")
          .atMost(TIMEOUT)
          .until(() -> BackupVerdict.read(repository, empty).has(BackupVerdict.Kind.DATA_LOST));

      await("the standby stays with the lost data").atMost(TIMEOUT).until(this::isLeftBehind);
      assertThat(standby().getRevision()).isGreaterThanOrEqualTo(before.revision());
      cluster.renewStandby(empty);
      await("the new standby serves")
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
          .until(() -> standby().getRevision() > 0);
      LineageResolver resolver = new LineageResolver(repository, Clock.systemUTC());
      assertThatThrownBy(() -> resolver.toRestore(RecoveryTarget.NEWEST))
          .isInstanceOf(LineageChoiceException.class);
      assertRestored(resolver.toRestore(RecoveryTarget.of(before.revision())), before);

      await("the agent has recorded the origin")
          .atMost(TIMEOUT)
          .until(() -> !BackupVerdict.read(repository, empty).isStale(Instant.now()));
      if (random.nextBoolean() && new Marks(repository.log(lost)).list().isEmpty()) {
        assertThat(LineageDrop.drop(repository.log(lost), Clock.systemUTC().instant()))
            .isPositive();
      } else {
        AcceptFindings.accept(repository, empty);
      }
      assertThat(resolver.toRestore(RecoveryTarget.NEWEST).lineage()).isEqualTo(empty);
    }
  }

  /** Fails where a promise is broken. */
  void check() throws Exception {
    for (int member = 0; member < OperatedCluster.MEMBERS; member++) {
      cluster.awaitAnswer(member);
    }
    for (OperatedProcess process : cluster.processes()) {
      assertThat(process.isAlive()).as("%s: %s", process.name(), process.output()).isTrue();
    }
    Sample now =
        await()
            .atMost(TIMEOUT)
            .until(() -> hashOf(cluster.channels().get(0), 0), Optional::isPresent)
            .orElseThrow();
    samples.add(now);
    long began = System.nanoTime();
    Lineage unused = awaitRestorable(now.revision());
    long backedUp = System.nanoTime();
    awaitEqual("the replica", cluster.replicaChannel(), now.revision());
    System.out.printf(
        "revision %d is backed up after %d ms, and copied after %d ms%n",
        now.revision(),
        TimeUnit.NANOSECONDS.toMillis(backedUp - began),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    assertBackups(now);
    awaitStandby(now.revision());
  }

  /**
   * Only if the bucket was emptied, and the cluster compacted, may it need a person. It must say so
   * then.
   */
  private void awaitStandby(long revision) throws IOException {
    if (cluster.standby().isEmpty()) {
      cluster.renewStandby(awaitRestorable(revision));
    }
    await("the standby has revision " + revision)
        .atMost(TIMEOUT.multipliedBy(2))
        .pollInterval(POLL)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(() -> standby().getRevision() >= revision || (damage.times() > 0 && isLeftBehind()));
    if (standby().getRevision() < revision) {
      System.out.println("    the standby needs a person: " + standby().getFault());
      cluster.renewStandby(awaitRestorable(revision));
    }
    awaitEqual("the standby", cluster.standbyChannel(), revision);
  }

  private ReplicaResponse standby() {
    cluster.standbyChannel().resetConnectBackoff();
    return ReplicaAdminGrpc.newBlockingStub(cluster.standbyChannel())
        .status(ReplicaStatusRequest.getDefaultInstance());
  }

  private boolean isLeftBehind() {
    return standby().getFault().contains("does not continue");
  }

  /** Its HashKV is that of a member, at one revision and after the same compaction. */
  private void awaitEqual(String copy, Channel channel, long revision) {
    await(copy + " is what the members are")
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .untilAsserted(
            () -> {
              Optional<Sample> there = hashOf(cluster.channels().get(0), revision);
              Optional<Sample> here = hashOf(channel, revision);
              assertThat(here.map(Sample::content))
                  .isPresent()
                  .isEqualTo(there.map(Sample::content));
            });
  }

  private void assertBackups(Sample now) throws Exception {
    try (Repository repository = cluster.repository()) {
      // Only reading every object finds a flipped bit. The agent then has to begin again.
      for (Lineage log : present(repository)) {
        List<Damage> problems =
            RepositoryVerifier.verify(repository, log, VerifyReport.Progress.NONE).problems();
        if (!damage.hasHarmed(log)) {
          assertThat(problems)
              .allMatch(
                  problem -> problem.object().equals("repository.json") && damage.times() > 0);
          assertThat(RepositoryDescriber.describe(repository, log).gaps()).isEmpty();
        }
      }
      Lineage newest = awaitRestorable(now.revision());
      assertThat(newest.timeline()).isLessThanOrEqualTo(1 + losses + damage.times());
      assertThat(durable()).isGreaterThanOrEqualTo(durable);
      assertThat(
              new LineageResolver(repository, Clock.systemUTC())
                  .toRestore(RecoveryTarget.NEWEST)
                  .lineage())
          .isEqualTo(newest);

      Instant oldest = now.at().minus(KEPT.anyPoint());
      List<Sample> kept =
          new ArrayList<>(samples.stream().filter(one -> one.at().isAfter(oldest)).toList());
      Collections.shuffle(kept, random);
      kept.add(0, now);
      for (Lineage log : present(repository)) {
        assertRestores(repository, log, kept.subList(0, Math.min(RESTORES, kept.size())));
      }
    }
  }

  /**
   * Intact objects suffice for what is called restorable; what they suffice for is restored; and
   * whatever is restored equals the source.
   */
  private void assertRestores(Repository repository, Lineage log, List<Sample> points)
      throws Exception {
    if (damage.times() == 0) {
      for (Sample sample : points) {
        assertRestored(new RepositorySource(repository, log).withoutDetours(), sample);
      }
      return;
    }
    List<RepositoryDescription.Range> promised =
        RepositoryDescriber.restorable(
            repository, new BackupAudit(repository, log, Clock.systemUTC()).run());
    RangeSet<Long> possible;
    try (ObjectStore store = cluster.store()) {
      possible = IntactRevisions.of(store, log);
    }
    for (Sample sample : points) {
      if (promised.stream()
          .anyMatch(
              range ->
                  range.firstRevision() <= sample.revision()
                      && sample.revision() <= range.lastRevision())) {
        assertThat(possible.contains(sample.revision()))
            .as("%s of %s is in %s", sample, log, possible)
            .isTrue();
      }
      try {
        assertRestored(new RepositorySource(repository, log), sample);
      } catch (LodestoneException e) {
        assertThat(possible.contains(sample.revision()))
            .as("%s of %s: %s", sample, log, e.getMessage())
            .isFalse();
      }
    }
  }

  private void assertRestored(RepositorySource backups, Sample sample) throws Exception {
    try (ScratchDirectory scratch = ScratchDirectory.create(folder, "restored")) {
      Path member = scratch.path().resolve("m1");
      TransferReport restored = restore(backups.at(sample.revision()), member);
      assertThat(restored.revision()).isEqualTo(sample.revision());
      if (restored.compactRevision() <= sample.compactRevision()) {
        assertThat(hash(member, sample)).as("%s", sample).isEqualTo(sample.hash());
      }
    }
  }

  private static TransferReport restore(RepositorySource point, Path member) throws Exception {
    ClusterSpec cluster =
        ClusterSpec.of(List.of(new MemberSpec("m1", List.of("http://127.0.0.1:2380"))));
    try (RevisionStream stream = point.openAtBase(Reason.REQUESTED);
        MemberDirectorySink sink =
            new MemberDirectorySink(cluster, Map.of("m1", member), StoreImportOptions.EXACT)) {
      return new StreamTransfer(records -> {}).run(stream, sink);
    }
  }

  private int hash(Path member, Sample sample) throws IOException {
    try (EtcdDatabase database =
        EtcdDatabase.open(member.resolve("member").resolve("snap").resolve("db"))) {
      HashKv hash =
          hashedBefore3516
              ? HashKv.asBefore3516(database.rows(), sample.compactRevision(), sample.revision())
              : HashKv.of(database.rows(), sample.compactRevision(), sample.revision());
      return hash.hash();
    }
  }
}
