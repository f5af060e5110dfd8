package io.lodestone.restore.drill;

import io.lodestone.api.Consent;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.notes.SourceMismatches;
import io.lodestone.repository.notes.SourceMismatches.Mismatch;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.revisions.PrefetchedStream;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.LiveKeysDigest;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.revisions.leases.LeaseLookup;
import io.lodestone.revisions.leases.LeaseRepairStream;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether a backup in a repository can be restored, by a {@link Drill}. Records the result in
 * the repository, where the verdict on the backup shows it. Takes no detour around damage. Works in
 * a temporary directory, which is deleted afterwards, or by the next drill if this one is killed.
 * Immutable.
 */
public final class RepositoryDrill {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryDrill.class);

  private final Repository repository;
  private final Path parent;
  private final Optional<EtcdConnection> liveCluster;
  private final LongConsumer progress;
  private final Optional<Path> etcd;
  private final Optional<Consumer<String>> refusals;
  private final SourceKeys sourceKeys;

  /**
   * The result of a drill.
   *
   * @param bytes the number of bytes read, as stored
   * @param voters the members that a restore would write; empty if the user has to list them
   */
  public record Outcome(
      DrillReport report, long bytes, List<MemberSpec> voters, long databaseBytes) {
    public Outcome {
      voters = List.copyOf(voters);
    }

    /** Names the quota that a restored cluster needs, if etcd's default is too small. */
    public Optional<String> quotaAdvice() {
      return BackendQuota.ASSUMED
          .shortage("a restored member", databaseBytes)
          .map(shortage -> shortage.text() + "; a restore needs " + shortage.flag() + " or more");
    }
  }

  /**
   * @param parent where both copies are made; created if it does not exist
   * @param liveCluster as for {@link Drill}
   * @param progress as for {@link Drill}
   */
  public RepositoryDrill(
      Repository repository,
      Path parent,
      Optional<EtcdConnection> liveCluster,
      LongConsumer progress) {
    this(
        repository,
        parent,
        liveCluster,
        progress,
        Optional.empty(),
        Optional.empty(),
        SourceKeys.NONE);
  }

  private RepositoryDrill(
      Repository repository,
      Path parent,
      Optional<EtcdConnection> liveCluster,
      LongConsumer progress,
      Optional<Path> etcd,
      Optional<Consumer<String>> refusals,
      SourceKeys sourceKeys) {
    this.sourceKeys = sourceKeys;
    this.etcd = etcd;
    this.refusals = refusals;
    this.repository = repository;
    this.parent = parent;
    this.liveCluster = liveCluster;
    this.progress = progress;
  }

  /** Returns a drill that also starts this etcd program on the result, if one is given. */
  public RepositoryDrill withEtcd(Optional<Path> program) {
    return new RepositoryDrill(
        repository, parent, liveCluster, progress, program, refusals, sourceKeys);
  }

  /** Returns a drill that needs only read access: it warns if it may not record its proof. */
  public RepositoryDrill warningIfReadOnly(Consumer<String> warnings) {
    return new RepositoryDrill(
        repository, parent, liveCluster, progress, etcd, Optional.of(warnings), sourceKeys);
  }

  /** Returns a drill that also compares the result with the keys of the running source. */
  public RepositoryDrill comparingWith(SourceKeys keys) {
    return new RepositoryDrill(repository, parent, liveCluster, progress, etcd, refusals, keys);
  }

  /** Restores the newest point of a lineage. */
  public Outcome run(Lineage lineage) throws IOException, InterruptedException {
    return run(new RepositorySource(repository, lineage));
  }

  /**
   * Restores {@code source}, which belongs to the repository, and compares it with the newest hash
   * of the source cluster up to that point. Fails if it meets damage.
   */
  public Outcome run(RepositorySource source) throws IOException, InterruptedException {
    return of(source).run(Consent.NONE).result();
  }

  /** Returns the drill of {@code source} as an operation, which changes only the recorded proof. */
  public Operation<Plan, Outcome> of(RepositorySource source) {
    return new Operation<>() {
      @Override
      public Plan plan() {
        return new Plan.Simple(new Target.Backup(repository.location()));
      }

      @Override
      public Outcome act(Plan plan, Consent consent) throws IOException, InterruptedException {
        return RepositoryDrill.this.run(source, RestoredEtcdCheck.NONE);
      }

      @Override
      public List<Shortfall> prove(Plan plan, Outcome outcome) {
        return shortfalls(outcome.report());
      }
    };
  }

  private static List<Shortfall> shortfalls(DrillReport report) {
    String revision = "revision " + report.transfer().revision();
    if (!report.proved()) {
      return List.of(
          new Shortfall(
              report.violations().isEmpty()
                  ? "the data restored at " + revision + " does not match what was backed up"
                  : "the drill of "
                      + revision
                      + " failed: "
                      + String.join("; ", report.violations()),
              "take a new base, then repeat the drill"));
    }
    return report.source().filter(answer -> answer.hash().isEmpty()).isPresent()
        ? List.of(
            new Shortfall(
                "the running cluster has compacted past "
                    + revision
                    + ", so it could not be compared",
                "let the backup catch up, and drill its newest point"))
        : List.of();
  }

  Outcome run(RepositorySource source, RestoredEtcdCheck further)
      throws IOException, InterruptedException {
    try {
      return drill(source.withoutDetours(), further);
    } catch (LodestoneException e) {
      Damage damage = Damage.orRethrow(e);
      repository.damage().record(repository.log(source.lineage()), damage);
      long newest =
          LogTail.read(repository.log(source.lineage())).map(LogTail::revision).orElse(0L);
      if (BackupVerdict.read(repository, source.lineage()).damage().stream()
          .anyMatch(known -> known.object().equals(damage.object()))) {
        fail(source, source.until().orElse(newest), damage.message());
      }
      throw e;
    }
  }

  private Outcome drill(RepositorySource source, RestoredEtcdCheck further)
      throws IOException, InterruptedException {
    RestorePlan plan = source.plan();
    requireMajority(source.lineage(), plan.revision());
    Optional<MemberList> reported = RecordedMembers.lastReported(source);
    RecordedMembers members;
    try (RevisionStream base = source.at(plan.revision()).openSideState()) {
      members = RecordedMembers.read(base, reported);
    }
    Optional<SourceHash> captured =
        new SourceHashes(repository.log(plan.lineage())).newestComparable(plan);
    Optional<LiveKeysDigest> keys = sourceKeys.digest(source.lineage(), plan.revision());
    try (ScratchDirectory work = ScratchDirectory.create(parent, "drill");
        RevisionStream stream =
            new LeaseRepairStream(
                PrefetchedStream.of(source.at(plan.revision()).openAtBase(Reason.INITIAL)),
                LeaseRules.DEFAULT,
                LeaseLookup.NONE,
                work.path(),
                createdLeases -> {})) {
      Drill drill = new Drill(work.path(), captured, liveCluster, progress);
      keys.ifPresent(drill::expectKeys);
      if (etcd.isPresent()) {
        drill.useEtcd(etcd.get(), further);
      }
      DrillReport report =
          drill
              .run(stream)
              .withViolations(checkBump(source, plan))
              .withViolations(
                  source.until().isPresent() ? List.of() : checkMembers(members, reported));
      Optional<Mismatch> earlier =
          new SourceMismatches(repository.log(plan.lineage()))
              .open()
              .filter(one -> one.revision() <= plan.revision());
      if (report.proved() && earlier.isPresent()) {
        report = report.withViolations(checkResolved(earlier.get(), plan, report));
      }
      if (report.proved()) {
        recordProof(plan, report, earlier);
      } else {
        recordMismatch(plan, report, keys);
        fail(
            source,
            plan.revision(),
            report.violations().stream()
                .findFirst()
                .orElse("what was restored is not what was backed up"));
      }
      return new Outcome(
          report,
          plan.bytes(),
          members.reliable() ? members.namedVoters() : List.of(),
          drill.databaseBytes());
    }
  }

  private List<String> checkResolved(Mismatch earlier, RestorePlan plan, DrillReport report)
      throws IOException {
    return report.agreesWithSourceSince(earlier.revision())
            || new SourceMismatches(repository.log(plan.lineage())).isReplacedIn(plan, earlier)
        ? List.of()
        : List.of(
            "an earlier drill found that the data of revision "
                + earlier.revision()
                + " differ from the source's; take a new snapshot, or compare with the source again");
  }

  private void recordMismatch(RestorePlan plan, DrillReport report, Optional<LiveKeysDigest> keys) {
    Optional<Long> revision =
        keys.isPresent() && !report.sourceKeysEqual()
            ? Optional.of(plan.revision())
            : report.revisionOfDifferentHash();
    if (revision.isPresent()) {
      Mismatch found = new Mismatch(revision.get(), plan.baseSeq(), report.transfer().completeAt());
      OptionalWrites.tryWrite(
          "the difference from the source",
          LOG::warn,
          () -> new SourceMismatches(repository.log(plan.lineage())).add(found));
    }
  }

  private void recordProof(RestorePlan plan, DrillReport report, Optional<Mismatch> resolved)
      throws IOException {
    DrillProof proof = proof(report, plan.bytes());
    try {
      if (resolved.isPresent()) {
        new SourceMismatches(repository.log(plan.lineage())).clear(resolved.get());
      }
      new DrillProofs(repository.log(plan.lineage()))
          .recordPass(proof, report.transfer().completeAt());
    } catch (RefusedStoreException | IOException e) {
      if (refusals.isEmpty()) {
        throw e;
      }
      refusals
          .get()
          .accept(
              "the drill has passed, but the backup's status will not show it: "
                  + FailureText.reason(e));
    }
  }

  private List<String> checkBump(RepositorySource source, RestorePlan plan) throws IOException {
    return Invariants.ofBump(
        source.usedRevisions().highest(),
        liveCluster.map(EtcdConnection::revision).orElse(plan.revision()));
  }

  /** A restore refuses to guess uncertain members, so only certain ones can be wrong. */
  private List<String> checkMembers(RecordedMembers restored, Optional<MemberList> reported) {
    if (!restored.reliable() || restored.members().isEmpty()) {
      return List.of();
    }
    return liveCluster
        .map(cluster -> cluster.memberList().stream().map(MemberList.Entry::of).toList())
        .or(() -> reported.map(MemberList::members).filter(restored::hasSameIds))
        .map(actual -> Invariants.ofMembers(restored.namedVoters(), actual))
        .orElse(List.of());
  }

  private void requireMajority(Lineage lineage, long revision) throws IOException {
    Optional<MemberChecks.Doubt> doubt =
        new MemberChecks(repository.log(lineage)).doubt(OptionalLong.of(revision));
    if (doubt.isPresent()) {
      throw new CorruptDataException(
          "revision " + revision + " cannot be proved: " + doubt.get().text(),
          "drill a revision that was read from the majority");
    }
  }

  private void fail(RepositorySource source, long revision, String reason) {
    new DrillProofs(repository.log(source.lineage()))
        .recordFailure(revision, reason, Clock.systemUTC(), repository.warnings());
  }

  private static DrillProof proof(DrillReport report, long bytes) throws IOException {
    return new DrillProof(
        report.hash().revision(),
        report.hash().compactRevision(),
        Integer.toUnsignedLong(report.hash().hash()),
        Clock.systemUTC().instant(),
        ThisHost.name(),
        report.agreesWithSource(),
        bytes,
        report.transfer().elapsed().toMillis() / 1000.0,
        report.etcdVersion());
  }
}
