package io.lodestone.restore;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.keys.KeyNotFoundException;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.users.RecordedUsers;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseRules;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Restores a cluster, or some of its keys, from any source as it was at any point.
 *
 * <p>One member's data directory, as the cluster was at noon:
 *
 * <pre>{@code
 * ClusterSpec cluster = InitialCluster.parse("m1=http://10.0.0.1:2380");
 * RestoreResult result =
 *     Restore.from(RestoreSource.repository("s3://backups/prod"))
 *         .at(Instant.parse("2026-11-01T12:00:00Z"))
 *         .into(RestoreTarget.dataDirectory(Path.of("/var/lib/etcd"), "m1", cluster))
 *         .run();
 * }</pre>
 *
 * <p>The keys below a prefix, back into the running cluster:
 *
 * <pre>{@code
 * PartialRestore config =
 *     Restore.from(RestoreSource.snapshotFile(Path.of("snapshot.db")))
 *         .keys(KeySelection.prefix("/config/"))
 *         .into(ClientOptions.of("10.0.0.1:2379"));
 * long missing = config.plan().keys().created(); // changes nothing
 * config.run();
 * }</pre>
 *
 * <p>A restore runs on the calling thread. To cancel it, interrupt that thread: it throws an {@link
 * InterruptedException} and deletes what it has begun to write. Other failures are {@link
 * IOException}s of local files, or {@link LodestoneException}s with a hint:
 *
 * <ul>
 *   <li>{@link PointNotFoundException}: the repository does not have that lineage or point.
 *   <li>{@link LineageChoiceException}: several lineages fit, and the caller has to name one.
 *   <li>{@link CorruptDataException}, {@link TruncatedDataException}, {@link
 *       MissingObjectException}: the source is damaged, and no other way leads to the point.
 *   <li>{@link TargetRefusedException}: the target has data, or cannot be used.
 *   <li>{@link KeyNotFoundException}: the source does not have a selected key.
 * </ul>
 *
 * <p>Immutable: each method that takes a setting returns a new object.
 */
@NullMarked
public final class Restore {
  /** etcd grants no longer lease. */
  private static final long MAX_TTL_SECONDS = 9_000_000_000L;

  private final RestoreSource source;
  private final RecoveryTarget point;
  private final RestoreListener listener;
  private final LeaseRules leaseRules;

  private Restore(
      RestoreSource source, RecoveryTarget point, RestoreListener listener, LeaseRules leaseRules) {
    this.source = source;
    this.point = point;
    this.listener = listener;
    this.leaseRules = leaseRules;
  }

  /** Begins to describe a restore of the newest state of {@code source}. Opens nothing. */
  public static Restore from(RestoreSource source) {
    return new Restore(source, RecoveryTarget.NEWEST, new RestoreListener() {}, LeaseRules.DEFAULT);
  }

  /** Restores the state at this revision. */
  public Restore at(long revision) {
    return at(RecoveryTarget.of(revision));
  }

  /** Restores the state at this time. Only repositories and Gardener's backups record times. */
  public Restore at(Instant time) {
    return at(RecoveryTarget.of(time));
  }

  /** Restores the state at a revision, at a time, or the newest one. */
  public Restore at(RecoveryTarget chosen) {
    return new Restore(source, chosen, listener, leaseRules);
  }

  /** Sends progress and warnings to this listener. Without one, warnings are logged. */
  public Restore reportingTo(RestoreListener chosen) {
    return new Restore(source, point, chosen, leaseRules);
  }

  /**
   * Sets the TTL of leases that keys need and that the source never recorded. The default is 60 s.
   */
  public Restore withMissingLeaseTtl(Duration ttl) {
    if (ttl.toSeconds() < 1 || ttl.toSeconds() > MAX_TTL_SECONDS) {
      throw new InvalidConfigException(
          "the TTL for missing leases must be from 1 to " + MAX_TTL_SECONDS + " seconds",
          "use the longest TTL that your applications give their locks");
    }
    return new Restore(
        source,
        point,
        listener,
        new LeaseRules(ttl, leaseRules.dropLeasedKeys(), leaseRules.endLeases()));
  }

  /**
   * Restores no lease, and deletes all leased keys in one further revision. Running clients then
   * notice the loss of their leases, and register or campaign again.
   */
  public Restore withoutLeasedKeys() {
    return new Restore(source, point, listener, new LeaseRules(leaseRules.missingTtl(), true));
  }

  /** Ends no lease, also at an earlier point. No client of the old cluster may use the result. */
  public Restore exactly() {
    LeaseRules rules = new LeaseRules(leaseRules.missingTtl(), leaseRules.dropLeasedKeys(), false);
    return new Restore(source, point, listener, rules);
  }

  /**
   * Returns the leased keys whose holder changed after the point, with the leases that a full
   * restore ends because of that. Reads both states, if the source has later revisions. Warns and
   * returns empty if either cannot be read.
   */
  public Optional<HolderChanges> holderChanges() throws IOException, InterruptedException {
    try (OpenedSource opened = open(Optional.empty())) {
      return new NewClusterState(opened, this).holderChanges();
    } catch (LodestoneException e) {
      // The rest of a plan needs neither the keyset nor intact contents.
      listener.warning("cannot check which leased keys changed their holder: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Restores everything, as the data of a new cluster or as a snapshot file. From a repository,
   * users with the root role {@linkplain UserChanges keep their present passwords}.
   */
  public FullRestore into(RestoreTarget target) {
    return new FullRestore(withSource(source.forFullRestore()), target);
  }

  /** Restores only these keys, into a running cluster. */
  public Keys keys(KeySelection selection) {
    return new Keys(this, selection);
  }

  /** A restore of selected keys that still lacks its cluster. Immutable. */
  public static final class Keys {
    private final Restore restore;
    private final KeySelection selection;

    private Keys(Restore restore, KeySelection selection) {
      this.restore = restore;
      this.selection = selection;
    }

    /** Connects to this cluster for each plan or run. */
    public PartialRestore into(ClientOptions cluster) {
      return new PartialRestore(restore, selection, PartialRestore.connectingTo(cluster));
    }

    /** Uses this connection, which the caller closes. */
    public PartialRestore into(EtcdConnection cluster) {
      return new PartialRestore(restore, selection, resources -> cluster);
    }
  }

  /**
   * Returns what a restore would read, and restores nothing. Of a repository, it reads a few
   * headers and lists names. Any other source is read to its end.
   */
  public RestorePreview plan() throws IOException, InterruptedException {
    return Interrupts.checked(() -> source.preview(point, listener));
  }

  /**
   * Returns the voting members that the source records, with their names and peer URLs, in the
   * order of their names. Of a repository, these are the last members of the point's lineage. Empty
   * if none are recorded, as in the backup of a prefix. Fails if the source leaves open which
   * members vote.
   */
  public List<MemberSpec> members() throws IOException, InterruptedException {
    return recordedMembers().voters(listener::warning);
  }

  /** Returns all that the source knows of its members. Reads only the beginning of a base. */
  public RecordedMembers recordedMembers() throws IOException, InterruptedException {
    return Interrupts.checked(() -> source.members(point, listener));
  }

  /** Returns the users that a full restore writes. Reads only the beginnings of bases. */
  public RecordedUsers recordedUsers() throws IOException, InterruptedException {
    Restore full = withSource(source.forFullRestore());
    try (OpenedSource opened = Interrupts.checked(() -> full.open(Optional.empty()))) {
      return RecordedUsers.read(opened);
    }
  }

  /**
   * Fetches and unpacks a snapshot once, for a caller that reads it more than once, as with {@link
   * #members} and a run. Standard input cannot be read twice in any other way. Does nothing for
   * other sources. The caller closes the result.
   */
  public PreparedRestore prepare() throws IOException, InterruptedException {
    return Interrupts.checked(() -> source.prepare(this));
  }

  /**
   * Opens the point for a caller that writes a new cluster itself, as a cold migration does. The
   * repository records the restore at once, since an agent may follow the new cluster before that
   * caller returns. The caller closes the stream.
   */
  public RevisionStream openForNewCluster() throws IOException, InterruptedException {
    OpenedSource opened = open(Optional.empty());
    try {
      NewClusterState state = new NewClusterState(opened, this);
      opened.owner().recordRestore();
      return state.open();
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /**
   * Returns the highest Raft index that the source records, whatever the point. Empty unless the
   * source is a member's directory or a local snapshot file.
   */
  public OptionalLong lastRaftIndex() throws IOException {
    return source.lastRaftIndex();
  }

  /** Returns the source and the point as the caller named them: "last.db at revision 7". */
  public String describe() {
    return source.name()
        + (point.revision().isPresent()
            ? " at revision " + point.revision().getAsLong()
            : point
                .time()
                .map(time -> " at " + time)
                .or(() -> point.before().map(incident -> " before the last " + incident))
                .orElse(""));
  }

  OpenedSource open(Optional<Path> downloads) throws IOException, InterruptedException {
    return source.open(point, listener, downloads);
  }

  Restore withSource(RestoreSource other) {
    return new Restore(other, point, listener, leaseRules);
  }

  RecoveryTarget point() {
    return point;
  }

  RestoreSource source() {
    return source;
  }

  LeaseRules leaseRules() {
    return leaseRules;
  }

  RestoreListener listener() {
    return listener;
  }
}
