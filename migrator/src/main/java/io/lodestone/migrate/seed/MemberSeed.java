package io.lodestone.migrate.seed;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.ClusterSnapshotSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.DestinationSeed;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Writes one member's data from a snapshot of its own, cut at a {@link SeedPoint}. So members whose
 * disks no single process can reach get the same data, and nothing travels between them.
 *
 * <p>The snapshots are taken at different times, and the source may compact between two of them.
 * <b>Members may start only if their fingerprints are equal.</b>
 *
 * <p>The seed has the leases that have keys at the point, and holds them. The migration grants the
 * others later. Used once.
 */
public final class MemberSeed {
  /**
   * For a lease that has ended since the point. Members may disagree about its TTL, which does no
   * harm, since the migration deletes its keys and revokes it.
   */
  private static final long ENDED_LEASE_TTL_SECONDS = 60;

  private final SeedPoint point;
  private final EmptyMember member;
  private final Hasher fingerprint = Hashing.sha256().newHasher();
  private final Map<ByteString, Long> leaseByKey = new HashMap<>();
  private final Map<Long, Long> ttlByLease = new HashMap<>();

  public MemberSeed(SeedPoint point, EmptyMember member) {
    this.point = point;
    this.member = member;
  }

  /**
   * Writes the data, and returns their fingerprint. Writes and returns nothing if the source no
   * longer has the point.
   *
   * @param scratch a directory with room for the snapshot
   */
  public Optional<String> write(ClientOptions source, DestinationSeed target, Path scratch)
      throws IOException, InterruptedException {
    try (EtcdConnection cluster = EtcdConnection.open(source);
        RevisionStream snapshot =
            new ClusterSnapshotSource(
                    cluster, SnapshotFileSource::new, FollowOptions.in(scratch), Clock.systemUTC())
                .openAtBase(Reason.INITIAL);
        RevisionSink sink =
            target.open(
                new StoreImportOptions(LeasePolicy.HOLD, 0), revision -> point.raftIndex())) {
      if (!copyUpToPoint(snapshot, sink)) {
        return Optional.empty();
      }
      for (long lease : new TreeSet<>(leaseByKey.values())) {
        sink.accept(
            new LeaseState(
                new LeaseId(lease), ttlByLease.getOrDefault(lease, ENDED_LEASE_TTL_SECONDS), 0));
      }
      fingerprint.putLong(sink.commit()).putLong(point.raftIndex());
      return Optional.of(fingerprint.hash().toString());
    }
  }

  private boolean copyUpToPoint(RevisionStream snapshot, RevisionSink sink)
      throws IOException, InterruptedException {
    sink.accept(snapshot.next());
    while (true) {
      StreamItem item = snapshot.next();
      if (item instanceof Compaction compaction) {
        if (compaction.scheduled() > point.revision()) {
          return false;
        }
        fingerprint.putLong(compaction.scheduled());
        sink.accept(compaction);
        copyAuth(sink);
      } else if (item instanceof LeaseState lease) {
        ttlByLease.put(lease.id().value(), lease.grantedTtlSeconds());
      } else if (item instanceof RevisionRecord row && row.main() <= point.revision()) {
        track(row);
        sink.accept(row);
      } else if (item instanceof Complete end && end.revision() >= point.revision()) {
        sink.accept(new Complete(point.revision(), end.at()));
        return true;
      } else if (item instanceof StreamItem.Marker) {
        return false; // The snapshot ends before the point, or was begun again.
      }
    }
  }

  private void copyAuth(RevisionSink sink) throws IOException, InterruptedException {
    for (SideState state : member.auth()) {
      sink.accept(state);
      // Each member may have salted a password by itself, so only the count of changes is compared.
      if (state instanceof AuthState auth) {
        fingerprint.putBoolean(auth.enabled()).putLong(auth.authRevision());
      }
    }
  }

  private void track(RevisionRecord row) {
    fingerprint
        .putBytes(row.rowKey().asReadOnlyByteBuffer())
        .putBytes(row.value().asReadOnlyByteBuffer());
    if (row.tombstone() || row.lease() == 0) {
      leaseByKey.remove(row.key());
    } else {
      // A row's key would keep the whole row in memory.
      leaseByKey.put(ByteString.copyFrom(row.key().toByteArray()), row.lease());
    }
  }
}
