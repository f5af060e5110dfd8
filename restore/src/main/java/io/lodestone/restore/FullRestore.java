package io.lodestone.restore;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.auth.Bcrypt;
import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.users.RootPasswordSink;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DiskReserve;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * A {@link Restore} of everything: keys with their history, leases, users and roles. Immutable, and
 * may be run again after a failure.
 *
 * <p>At an earlier point, it ends the leases whose keys have changed their holder since, so that a
 * lock keeps one holder. {@link Restore#holderChanges} lists them.
 */
@NullMarked
public final class FullRestore {
  private final Restore restore;
  private final RestoreTarget target;
  private LeasePolicy leases = LeasePolicy.FULL;
  private RevisionBump bump;
  private OptionalLong bumpFrom = OptionalLong.empty();
  private Consent consent = Consent.NONE;
  private boolean resumable;
  private boolean privateParents;
  private Optional<ByteString> rootPasswordHash = Optional.empty();

  FullRestore(Restore restore, RestoreTarget target) {
    this.restore = restore;
    this.target = target;
    this.bump = target.defaultBump();
  }

  /** Sets how long restored leases live. By default each starts again with its granted TTL. */
  public FullRestore withLeases(LeasePolicy policy) {
    return with(copy -> copy.leases = policy);
  }

  /**
   * Sets how many revisions the new cluster skips. The default is {@link RevisionBump#AUTO}, so
   * that clients never see the revision fall; for a snapshot file it is {@link RevisionBump#NONE},
   * which keeps the history readable.
   */
  public FullRestore withBump(RevisionBump chosen) {
    return with(copy -> copy.bump = chosen);
  }

  /**
   * Lets the new cluster start at exactly {@code start}, however many revisions the changes of
   * leased keys add to {@code point}.
   */
  public FullRestore withBumpFrom(long point, long start) {
    return withBump(RevisionBump.of(start - point))
        .with(copy -> copy.bumpFrom = OptionalLong.of(point));
  }

  /**
   * Keeps what is downloaded until the target is complete, so that a run after a failure or an
   * interrupt does not fetch it again. It is kept in the target if that directory exists, else next
   * to it, as {@code .<name>.download}.
   */
  public FullRestore resumable() {
    return with(copy -> copy.resumable = true);
  }

  /** Accepts harms that {@link #run} would otherwise refuse. */
  public FullRestore accepting(Consent chosen) {
    return with(copy -> copy.consent = chosen);
  }

  /** Closes new folders above the target to other users. The target itself is always private. */
  public FullRestore withPrivateParents() {
    return with(copy -> copy.privateParents = true);
  }

  /**
   * Gives the user root this password, if the source has that user.
   *
   * @param salt a random text; use the same one for all members of a cluster
   */
  public FullRestore withRootPassword(String password, String salt) {
    return with(copy -> copy.rootPasswordHash = Optional.of(Bcrypt.DEFAULT.hash(password, salt)));
  }

  /** The same for a password that bcrypt has hashed. */
  public FullRestore withRootPasswordHash(String hash) {
    return with(copy -> copy.rootPasswordHash = Optional.of(ByteString.copyFromUtf8(hash)));
  }

  /** Checks the target, and returns {@link Restore#plan}. Writes nothing to the target. */
  public RestorePreview plan() throws IOException, InterruptedException {
    check();
    return restore.plan();
  }

  /**
   * Restores. When this returns, the target is complete and on disk. If it fails before that, it
   * removes what it has written, and the folders that it has created. It also removes what killed
   * runs have left.
   */
  @CanIgnoreReturnValue
  public RestoreResult run() throws IOException, InterruptedException {
    RestoreResult result = operation().run(consent).result();
    if (result.lacksV2Keys()) {
      restore.listener().v2KeysLeftOut();
    }
    return result;
  }

  /** Returns {@link #run} as an operation. Its plan reads at most the beginnings of bases. */
  public Operation<Plan, RestoreResult> operation() {
    return new Operation<>() {
      @Override
      public Plan plan() throws IOException, InterruptedException {
        return new Plan.Simple(
            target.paths().stream().<Target>map(Target.LocalPath::new).toList(),
            Interrupts.checked(FullRestore.this::harms));
      }

      @Override
      public RestoreResult act(Plan plan, Consent given) throws IOException, InterruptedException {
        return accepting(given).restoreIfFree();
      }

      @Override
      public List<Shortfall> prove(Plan plan, RestoreResult result) {
        return result.lacksV2Keys()
            ? List.of(
                new Shortfall(
                    V2Note.NOT_RESTORED,
                    "if the v2 keys are needed, export them from an old member"))
            : List.of();
      }
    };
  }

  /**
   * A target that is not free needs no consent: the run cleans up after killed ones, and refuses
   * it.
   */
  private List<Harm> harms() throws IOException, InterruptedException {
    if (!target.isFree()) {
      return List.of();
    }
    List<Harm> harms = new ArrayList<>(restore.source().harms(restore.point()));
    if (target instanceof DataDirectories directories
        && directories.ids() == DataDirectories.Ids.NEW_UNLESS_TOKEN_REPEATS) {
      RestoreListener repeatedByRun =
          new RestoreListener() {
            @Override
            public void warning(String text) {}
          };
      try (OpenedSource source = restore.reportingTo(repeatedByRun).open(Optional.empty())) {
        ClusterIdentity.oldMembers(directories, source).ifPresent(harms::add);
      }
    }
    return harms;
  }

  private RestoreResult restoreIfFree() throws IOException, InterruptedException {
    RestoreLeftovers.deletePartialData(target);
    try {
      check();
    } catch (TargetRefusedException e) {
      RestoreLeftovers.deleteDownloads(target); // A killed run may have completed the target.
      throw e;
    }
    RestoreResult result = restoreIntoFreeTarget();
    RestoreLeftovers.deleteDownloads(target);
    return result;
  }

  private RestoreResult restoreIntoFreeTarget() throws IOException, InterruptedException {
    Optional<MemberRound> round = Interrupts.checked(this::findRound);
    Restore reading = round.map(one -> one.pin(restore)).orElse(restore);
    DiskReserve.Release reserve = DiskReserve.release();
    try (reserve;
        TargetParentFolders folders = new TargetParentFolders(privateParents);
        Closer held = Closer.create();
        OpenedSource source = Interrupts.checked(() -> reading.open(downloads(folders, held)));
        RevisionStream state = new NewClusterState(source, restore).open()) {
      consent.require(source.owner().harms());
      source.owner().laterLineages().ifPresent(restore.listener()::lineageReplaced);
      restore.listener().opened(source.point());
      long leftOut = source.point().map(BackupPoint::leftOutRevisions).orElse(0L);
      Optional<ClusterStart> start =
          round.isPresent() ? Optional.empty() : Interrupts.checked(() -> chooseStart(source));
      long skipped =
          start
              .map(one -> one.startRevision() - one.revision())
              .or(() -> round.map(one -> one.startRevision() - one.revision()))
              .orElseGet(() -> bump.revisions(leftOut));
      StoreImportOptions rules =
          new StoreImportOptions(leases, skipped, bumpFrom).omittingCompacted();
      Optional<ClusterIdentity> identity =
          target instanceof DataDirectories directories
              ? Optional.of(new ClusterIdentity(directories, rules, round, consent))
              : Optional.empty();
      TransferReport transfer;
      try {
        transfer = write(state, folders, rules, identity, reportedMembers(source));
      } catch (CorruptDataException | BrokenStreamException e) {
        source
            .owner()
            .verify(); // A damaged row can fail before the checksum, whose error names the file.
        throw e;
      }
      folders.keep();
      warnOfUnknownRevisions(source, transfer);
      boolean lacksV2Keys = source.history().filter(this::hadV2Keys).isPresent();
      source.owner().recordRestore();
      Consumer<String> warnings = restore.listener()::warning;
      start.ifPresent(one -> source.owner().recordStart(one, warnings));
      Optional<ClusterId> clusterId = identity.map(ClusterIdentity::clusterId);
      clusterId.ifPresent(
          id -> {
            round.ifPresent(
                one -> source.owner().recordStart(one.toRecord(id, Instant.now()), warnings));
            source.owner().recordSuccession(id, skipped, warnings);
          });
      source.owner().dropDownloads();
      return new RestoreResult(
          transfer,
          rules.startRevision(transfer.revision()) - transfer.revision(),
          leftOut,
          clusterId,
          lacksV2Keys);
    }
  }

  private Optional<MemberRound> findRound() throws IOException {
    return target instanceof DataDirectories member
            && member.leavesOutMembers()
            && restore.source() instanceof BackupRepository repository
        ? repository.roundOf(member, bump, restore.point(), restore.listener()::warning)
        : Optional.empty();
  }

  private Optional<ClusterStart> chooseStart(OpenedSource source) throws IOException {
    if (bump.isExact() || source.point().isEmpty()) {
      return Optional.empty();
    }
    BackupPoint point = source.point().get();
    UsedRevisions used = source.history().orElseThrow().usedRevisions();
    StartRevision start = new StartRevision(point, used, restore.listener()::warning);
    return Optional.of(target.isForEtcd() ? start.forWholeCluster(bump) : start.forStore(bump));
  }

  private void check() throws IOException {
    try {
      target.requireFree();
    } catch (LodestoneException e) {
      // Its subclasses say more, such as that a setting is wrong.
      throw e.getClass() == LodestoneException.class ? new TargetRefusedException(e) : e;
    }
  }

  /** An agent records where each base comes from, and an import cannot. */
  private void warnOfUnknownRevisions(OpenedSource source, TransferReport transfer) {
    if (bump.isAuto() && source.point().isEmpty()) {
      restore
          .listener()
          .warning(
              "this source knows no later revisions, so the bump counts from the restored revision;"
                  + " if the cluster has written more than a million since then, restore again"
                  + " with a number");
    } else if (bump.isAuto() && transfer.origin().equals(StreamOrigin.UNKNOWN)) {
      restore
          .listener()
          .warning(
              "this lineage has only imported snapshots, so the bump counts from the newest of"
                  + " them; if the cluster has written more than a million revisions since then,"
                  + " restore again with a number");
    }
  }

  private boolean hadV2Keys(RepositorySource history) {
    try {
      return V2Note.read(history.notes()).hasKeys();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      restore
          .listener()
          .warning("cannot tell whether the cluster had v2 keys: " + FailureText.of(e));
      return false;
    }
  }

  private Optional<Path> downloads(TargetParentFolders folders, Closer held) throws IOException {
    if (!resumable || !restore.source().keepsDownloads()) {
      return Optional.empty();
    }
    Path first = target.paths().get(0).toAbsolutePath();
    folders.createFor(first);
    return Optional.of(RestoreLeftovers.downloads(first, held));
  }

  /** The keys do not depend on the members, so a failure to read them is only a warning. */
  private Optional<MemberList> reportedMembers(OpenedSource source) throws InterruptedException {
    if (!target.keepsMembers() || source.history().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Interrupts.checked(() -> RecordedMembers.lastReported(source.history().orElseThrow()));
    } catch (IOException | LodestoneException e) {

      restore
          .listener()
          .warning(
              "the snapshot keeps the members of its base, since later ones cannot be read: "
                  + e.getMessage());
      return Optional.empty();
    }
  }

  private TransferReport write(
      RevisionStream source,
      TargetParentFolders folders,
      StoreImportOptions rules,
      Optional<ClusterIdentity> identity,
      Optional<MemberList> members)
      throws IOException, InterruptedException {
    warnOfLeaseCheckpoints();
    for (Path path : target.paths()) {
      folders.createFor(path);
    }
    try (RevisionSink sink =
        Interrupts.checked(
            () -> identity.isPresent() ? identity.get().open() : target.open(rules))) {
      RevisionSink withMembers =
          members.isPresent() ? new ReportedMembersSink(sink, members.get()) : sink;
      RevisionSink corrected =
          rootPasswordHash.isPresent()
              ? new RootPasswordSink(withMembers, rootPasswordHash.get())
              : withMembers;
      return Interrupts.checked(() -> new StreamTransfer(rows -> {}).run(source, corrected));
    }
  }

  private void warnOfLeaseCheckpoints() {
    if (leases != LeasePolicy.FULL && target.isForEtcd()) {
      LoggerFactory.getLogger(FullRestore.class)
          .atWarn()
          .addKeyValue("hint", "start every member with " + LeaseCheckpoints.FLAGS)
          .log(
              "without lease checkpointing, etcd never gives restored leases their granted TTL back");
    }
  }

  private FullRestore with(Consumer<FullRestore> change) {
    FullRestore copy = new FullRestore(restore, target);
    copy.leases = leases;
    copy.bump = bump;
    copy.bumpFrom = bumpFrom;
    copy.consent = consent;
    copy.resumable = resumable;
    copy.privateParents = privateParents;
    copy.rootPasswordHash = rootPasswordHash;
    change.accept(copy);
    return copy;
  }
}
