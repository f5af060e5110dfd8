package io.lodestone.repository.owner;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether a running cluster has the history of a lineage. It looks for the lineage's last
 * change in the cluster, and for a sample of the cluster's older keys in the lineage. The sample
 * also works after the cluster has compacted. Used once.
 */
public final class HistoryProbe {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryProbe.class);
  private static final int KEYS_LISTED = 256;
  private static final int KEYS_COMPARED = 16;

  public enum Result {
    SAME,
    /** The cluster has the history up to a revision that was restored from the lineage. */
    RESTORED,
    DIFFERENT,
    /** The cluster has compacted or overwritten all that could be compared. */
    NO_EVIDENCE,
    /** The lineage has no writes yet. */
    EMPTY,
    /** The lineage is damaged, or has another keyset. */
    UNREADABLE
  }

  private final Origins origins;
  private final Lineage lineage;
  private final Function<RangeRequest, RangeResponse> cluster;

  public HistoryProbe(
      Origins origins, Lineage lineage, Function<RangeRequest, RangeResponse> cluster) {
    this.origins = origins;
    this.lineage = lineage;
    this.cluster = cluster;
  }

  /** Fails if the cluster or the object store does not answer. */
  public Result run() throws IOException {
    RecoveryPointIndex index = RecoveryPointIndex.read(origins.log(lineage).unauthenticated());
    if (index.newest().isEmpty() || index.newestRevision() <= 1) {
      return index.damage().isEmpty() ? Result.EMPTY : Result.UNREADABLE;
    }
    try {
      return compare(index);
    } catch (LodestoneException e) {
      if (Damage.of(e).isEmpty() && !e.remedies().contains(RepositoryRemedy.NAME_KEYSET)) {
        throw e;
      }
      LOG.atDebug().setCause(e).log("cannot compare the lineage with the cluster");
      return Result.UNREADABLE;
    }
  }

  private Result compare(RecoveryPointIndex index) throws IOException {
    long end = index.newestRevision();
    ByteString prefix = index.newest().orElseThrow().prefix();
    KeyRange all = prefix.isEmpty() ? KeyRange.all() : KeyRange.prefix(prefix);
    RangeRequest.Builder list =
        request(all.start()).setRangeEnd(all.end()).setKeysOnly(true).setLimit(KEYS_LISTED);
    RangeResponse keys = cluster.apply(list.build());
    if (keys.getHeader().getRevision() < end) {
      keys = cluster.apply(list.setSerializable(false).build()); // The member may only lag.
    }
    Result result =
        keys.getHeader().getRevision() < end ? Result.DIFFERENT : compareLastChange(index);
    if (result != Result.DIFFERENT) {
      Result sample = compareSample(index, keys, end);
      result = sample == Result.NO_EVIDENCE ? result : sample;
    }
    return result == Result.DIFFERENT && wasRestored(index, keys) ? Result.RESTORED : result;
  }

  private boolean wasRestored(RecoveryPointIndex index, RangeResponse keys) throws IOException {
    for (long revision : origins.restoredRevisions(lineage)) {
      if (revision <= keys.getHeader().getRevision()
          && index.findCovering(revision).isPresent()
          && compareSample(index, keys, revision) == Result.SAME) {
        return true;
      }
    }
    return false;
  }

  private Result compareLastChange(RecoveryPointIndex index) throws IOException {
    long end = index.newestRevision();
    Optional<RevisionRecord> last =
        lastRow(index, end, Optional.empty(), end).filter(row -> !row.key().isEmpty());
    if (last.isEmpty()) {
      return Result.NO_EVIDENCE;
    }
    try {
      List<KeyValue> found =
          cluster.apply(request(last.get().key()).setRevision(end).build()).getKvsList();
      if (last.get().tombstone()) {
        return found.isEmpty() ? Result.NO_EVIDENCE : Result.DIFFERENT;
      }
      return found.size() == 1 && isEqual(last.get(), found.get(0))
          ? Result.SAME
          : Result.DIFFERENT;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return Result.NO_EVIDENCE;
    }
  }

  /** A key that has not changed since {@code revision} must be in the backup of that revision. */
  private Result compareSample(RecoveryPointIndex index, RangeResponse keys, long revision)
      throws IOException {
    List<KeyValue> old =
        keys.getKvsList().stream().filter(key -> key.getModRevision() <= revision).toList();
    Result result = Result.NO_EVIDENCE;
    for (int i = 0; i < old.size(); i += 1 + old.size() / KEYS_COMPARED) {
      for (KeyValue live : cluster.apply(request(old.get(i).getKey()).build()).getKvsList()) {
        if (live.getModRevision() > revision) {
          continue;
        }
        Optional<KeyRange> key = Optional.of(KeyRange.single(live.getKey()));
        if (lastRow(index, revision, key, live.getModRevision())
            .filter(row -> isEqual(row, live))
            .isEmpty()) {
          return Result.DIFFERENT;
        }
        result = Result.SAME;
      }
    }
    return result;
  }

  /** The last row of {@code revision} among those that a restore of {@code point} reads. */
  private static Optional<RevisionRecord> lastRow(
      RecoveryPointIndex index, long point, Optional<KeyRange> keys, long revision)
      throws IOException {
    long seq = index.lastNeeded(index.covering(point), revision);
    Optional<RevisionRecord> last = Optional.empty();
    try (SelectedRows rows =
        new SelectedRows(index.log(), new Query(keys, seq, seq, revision - 1, revision))) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        last = row;
      }
    }
    return last;
  }

  private static boolean isEqual(RevisionRecord row, KeyValue live) {
    return !row.tombstone() && row.keyValue().equals(live);
  }

  /** Reads are serializable, since a cluster without a quorum can still be backed up. */
  private static RangeRequest.Builder request(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).setSerializable(true);
  }
}
