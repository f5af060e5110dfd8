package io.lodestone.backup.deletions;

import com.google.common.collect.Iterables;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.backup.config.DeletionPolicy;
import io.lodestone.backup.deletions.DeclineTracker.Decline;
import io.lodestone.backup.deletions.DeclineTracker.Deletion;
import io.lodestone.client.EtcdConnection;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a decline is a mass deletion. It asks the cluster what the changes do not tell:
 * how many keys are left, and whether the deleted ones had a lease. Confined to one thread.
 */
final class DeletionJudge {
  /** Each makes a member walk its index. */
  private static final int MOST_EXAMINED_AT_ONCE = 8;

  /** A narrower group names a deletion if it has this share of the widest one's keys. */
  private static final double NEARLY_ALL = 0.9;

  private final EtcdConnection cluster;
  private final DeletionPolicy policy;
  private final KeyRange readable;

  /**
   * @param readable the keys that are backed up
   */
  DeletionJudge(EtcdConnection cluster, DeletionPolicy policy, KeyRange readable) {
    this.cluster = cluster;
    this.policy = policy;
    this.readable = readable;
  }

  /** Examines the declines that are due, and returns a mass deletion that is new. */
  Optional<MassDeletion> examine(DeclineTracker tracker, Instant now) {
    Map<MassDeletion, Decline> found = new LinkedHashMap<>();
    for (Decline decline : Iterables.limit(tracker.due(now), MOST_EXAMINED_AT_ONCE)) {
      judge(decline, tracker.fewest(decline.group())).ifPresent(one -> found.put(one, decline));
      tracker.examined(decline);
    }
    // The mark of a deletion that goes on covers what follows it.
    boolean covered = tracker.isReportedAndOpen();
    found.values().forEach(tracker::reported);
    long most = found.keySet().stream().mapToLong(MassDeletion::keys).max().orElse(0);
    return found.keySet().stream()
        .filter(one -> !covered && (double) one.keys() >= NEARLY_ALL * (double) most)
        .max(Comparator.comparing(one -> one.group().kind()));
  }

  private Optional<MassDeletion> judge(Decline decline, long fewest) {
    KeyGroup group = decline.group();
    if (group.kind() == KeyGroup.Kind.NAMESPACE) {
      return Optional.of(new MassDeletion(group, decline.before(), decline.fallen(), 0));
    }
    long before = count(group, decline.revision()) + decline.fallen();
    if (!isMass(decline.fallen(), before, fewest)) {
      return Optional.empty();
    }
    long withoutLease = decline.sample().stream().filter(one -> !hadLease(one)).count();
    long keys =
        Math.min(decline.fallen(), decline.deleted() * withoutLease / decline.sample().size());
    return isMass(keys, before, fewest)
        ? Optional.of(new MassDeletion(group, decline.before(), keys, before))
        : Optional.empty();
  }

  private boolean isMass(long keys, long of, long fewest) {
    return keys >= fewest && keys * 100 >= of * policy.percent();
  }

  private long count(KeyGroup group, long revision) {
    KeyRange wanted = group.name().isEmpty() ? KeyRange.all() : KeyRange.prefix(group.name());
    KeyRange range = readable.contains(wanted) ? wanted : readable;
    RangeRequest.Builder request =
        RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).setCountOnly(true);
    return readAt(request, revision).or(() -> readAt(request, 0)).orElseThrow().getCount();
  }

  /** A key whose past is compacted counts as one without a lease. */
  private boolean hadLease(Deletion deletion) {
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(deletion.key());
    return readAt(request, deletion.revision() - 1).stream()
        .flatMap(answer -> answer.getKvsList().stream())
        .anyMatch(key -> key.getLease() != 0);
  }

  /** Empty if that revision is compacted. */
  private Optional<RangeResponse> readAt(RangeRequest.Builder request, long revision) {
    try {
      return Optional.of(
          cluster.read(KVGrpc.getRangeMethod(), request.setRevision(revision).build()));
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
