package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.resolve.RecoveryMoment;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.machine.kubeadm.EtcdTopology;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Says where a {@link Recovery} gets its data. Opens them when they are first needed, and is closed
 * with the recovery. Confined to one thread.
 */
public abstract class RecoverySource implements AutoCloseable {
  /**
   * What a source offers for a target.
   *
   * @param highestRevision the highest revision that clients are known to have seen
   */
  public record Offer(RecoveryPlan.Point point, long highestRevision) {}

  RecoverySource() {}

  /**
   * A repository, with the credentials of the environment.
   *
   * @param lineage the history to take; empty for the one that has the point
   */
  public static RecoverySource repository(
      String address, ContentCipher keyset, Optional<String> lineage) {
    return repository(address, Optional.empty(), keyset, lineage, Optional.empty());
  }

  /** The same with these credentials, and only the lineages of this cluster, if they are given. */
  public static RecoverySource repository(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      ContentCipher keyset,
      Optional<String> lineage,
      Optional<ConfiguredCluster> cluster) {
    return new RepositoryRecoverySource(
        new RepositoryRecoverySource.Location(address, credentials, keyset, cluster),
        () -> ObjectStores.open(address, credentials),
        lineage,
        Clock.systemUTC());
  }

  /** A snapshot, bare or in an archive. */
  public static RecoverySource snapshot(SnapshotArchive archive) {
    return new SnapshotRecoverySource(archive);
  }

  /** The member with the newest Raft log among the machines of the recovery. */
  public static RecoverySource survivor() {
    return new SurvivorRecoverySource(Optional.empty());
  }

  /**
   * The same, with the kept files of a backup for machines that were replaced. The backup may be
   * unreachable.
   */
  public static RecoverySource survivor(RecoverySource backup) {
    return new SurvivorRecoverySource(Optional.of(backup));
  }

  /** Sets who receives warnings. */
  void reportTo(RecoveryListener listener) {}

  /** Called first. */
  void attach(Surveyor surveyor) {}

  abstract Offer offer(RecoveryTarget target) throws IOException, InterruptedException;

  /** Offers a point that was planned earlier, with what the source knows now. */
  Offer offerAgain(RecoveryPlan.Point point) throws IOException, InterruptedException {
    return offer(RecoveryTarget.of(point.revision()));
  }

  /** Whether a point that was planned earlier is read from this source. */
  abstract boolean isSourceOf(RecoveryPlan.Point point);

  /** The members of the cluster that is in use now, if that is not the one of the point. */
  List<MemberList.Entry> laterMembers(RecoveryPlan.Point point) throws IOException {
    return List.of();
  }

  /** The members that the source knows. */
  abstract RecordedMembers members(RecoveryPlan.Point point)
      throws IOException, InterruptedException;

  /**
   * The URLs of the members of a point's cluster, or of the one in use; none if they are unknown.
   */
  List<String> clusterUrls(Optional<RecoveryPlan.Point> point)
      throws IOException, InterruptedException {
    return point.isEmpty() ? List.of() : urlsOf(members(point.get()).members());
  }

  public static List<String> urlsOf(List<MemberList.Entry> members) {
    return members.stream()
        .flatMap(member -> Stream.concat(member.peerUrls().stream(), member.clientUrls().stream()))
        .toList();
  }

  abstract PointData data(RecoveryPlan.Point point) throws IOException, InterruptedException;

  /** Estimates the size of the database that a restore of the point writes. */
  abstract long estimateDatabaseBytes(RecoveryPlan.Point point) throws IOException;

  /**
   * Whether a member has later users, roles or authentication than a point. They raise no revision.
   */
  final boolean lacksUsersOf(
      Optional<AuthState> member, RecoveryPlan.Point point, Environment environment)
      throws IOException, InterruptedException {
    return member.isPresent()
        && member.get().supersedes(AuthState.INITIAL)
        && member.get().supersedes(environment.readAuthState(data(point)));
  }

  /**
   * Reports what a new plan does to the users, and returns its point with the passwords that stay.
   */
  RecoveryPlan.Point planUsers(RecoveryPlan.Point point, Consumer<Harm> harms)
      throws IOException, InterruptedException {
    return point;
  }

  /** Whether the cluster of a point has authentication on. */
  boolean requiresLogin(RecoveryPlan.Point point, Environment environment)
      throws IOException, InterruptedException {
    return environment.readAuthState(data(point)).enabled();
  }

  /** Whether the cluster of a point is recorded to have had v2 keys, which no backup contains. */
  boolean omitsV2Keys(RecoveryPlan.Point point) throws IOException {
    return false;
  }

  /** Empty unless the source is a backup that lacks what this machine has seen stored. */
  Optional<BackupRollback> rollbackSeenBy(Machine machine) throws IOException {
    return Optional.empty();
  }

  /** Returns a warning if the backup continues in later lineages than that of a point. */
  Optional<String> laterLineages(RecoveryPlan.Point point) throws IOException {
    return Optional.empty();
  }

  /** Returns whether the backup continues in later lineages than that of the point. */
  boolean isReplaced(RecoveryPlan.Point point) throws IOException {
    return false;
  }

  /** The moments that a person may choose from; none if there is no choice. */
  List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return List.of();
  }

  /** The files that were kept of a machine at that time. */
  List<KeptFile> files(String host, Instant at) throws IOException {
    return List.of();
  }

  /** The Nodes that were deleted in the lineage of a point. Reads nothing yet. */
  DeletedNodes deletedNodes(RecoveryPlan.Point point, Path spoolDirectory) {
    return DeletedNodes.NONE;
  }

  /** The names that agents' settings have for the cluster, as far as the source records them. */
  List<String> clusterNames() throws IOException {
    return List.of();
  }

  /** The machines whose files are kept. */
  List<String> hostsWithFiles() throws IOException {
    return List.of();
  }

  /** Whether a control plane's kept files show that its etcd has moved after that time. */
  final boolean hasEtcdMoved(String host, Instant since) throws IOException {
    EtcdTopology then = EtcdTopology.in(files(host, since));
    return then.hasApiServer() && EtcdTopology.in(files(host, Instant.MAX)).hasMovedSince(then);
  }

  /**
   * The highest revision that a lineage with such a cluster id has received since that time; 0 if
   * there is none.
   */
  long backedUpSince(Instant time, LongPredicate clusterId) throws IOException {
    return 0;
  }

  /** The newest point of a backup that goes on while its cluster runs; empty for other sources. */
  Optional<RecoveryPlan.Point> newestPoint() throws IOException, InterruptedException {
    return Optional.empty();
  }

  /**
   * Returns a point that was planned earlier, with the revisions that the source has after it now.
   */
  RecoveryPlan.Point recount(RecoveryPlan.Point point) throws IOException {
    return point;
  }

  /** The history of the cluster, if a repository is at hand. */
  Optional<RecoveryHistory> history() {
    return Optional.empty();
  }

  /** Where machines that are recovered one by one find each other's plan. */
  Optional<RecoveryRecords> records() throws IOException {
    return Optional.empty();
  }

  /** What the other machines must be given, if the same command does not do. */
  Optional<String> fileForOthers() {
    return Optional.empty();
  }

  static void requireNoTime(RecoveryTarget target, String source) {
    if (target.time().isPresent() || target.before().isPresent()) {
      throw new InvalidConfigException(
          source + " has no timestamps for its revisions", "choose a revision, or omit the point");
    }
  }

  @Override
  public void close() throws IOException {}
}
