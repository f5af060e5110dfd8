package io.lodestone.revisions.leases;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.leases.HolderChanges.Change;
import io.lodestone.revisions.leases.HolderChanges.Kind;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares the leased keys of a point with the newest ones, and decides the {@link LeaseEndings}.
 * Used once.
 *
 * <p>If a key's holder changed, the leases of both holders end. Their keys stay under stand-ins. So
 * does the present holder's claim, although it was written after the point: without it, another
 * client could take the lock before that holder's next renewal.
 *
 * <pre>{@code
 * key       at the point   newest        restored
 * leader    "a", lease 1   "b", lease 2  "b", stand-in of 2
 * lock/1    lease 1        -             stand-in of 1
 * lock/3    -              lease 3       stand-in of 3
 * member/b  lease 2        lease 2       stand-in of 2
 * member/d  lease 4        lease 4       lease 4
 * }</pre>
 */
final class HolderComparison {
  /** Keys with a longer TTL are taken for data that expire, whose later values stay out. */
  private static final Duration LONGEST_SESSION = Duration.ofHours(1);

  /** More new keys are no locks, and may be the very flood that the restore takes back. */
  private static final long MAX_ACQUIRED_BYTES = 1 << 20;

  private static final int MAX_LISTED = 50;

  private final LeasedKeys point;
  private final LeasedKeys newest;
  private final LeaseHolders.AllKeys allKeys;
  private final LeaseEndings endings;
  private final Set<LeaseId> ofKubernetes;
  private final Map<ByteString, KeyValue> acquired = new HashMap<>();
  private final NavigableSet<Change> listed =
      new TreeSet<>(
          Comparator.comparing(Change::kind).thenComparing(Change::key, SpillingMap.ORDER));
  private long acquiredBytes;
  private long count;

  private interface Visitor {
    void visit(Optional<KeyValue> before, Optional<KeyValue> after) throws IOException;
  }

  HolderComparison(
      LeasedKeys point, LeasedKeys newest, LeaseHolders.AllKeys allKeys, LeaseEndings endings)
      throws IOException {
    this.point = point;
    this.newest = newest;
    this.allKeys = allKeys;
    this.endings = endings;
    this.ofKubernetes =
        Sets.union(KubernetesLeases.leasesIn(point), KubernetesLeases.leasesIn(newest));
  }

  void run() throws IOException {
    forEachKey(this::compare);
    if (!endings.isEmpty()) {
      forEachKey(this::keepIfLeaseEnds);
    }
    keepAcquired();
    endings.explainBy(new HolderChanges(count, List.copyOf(listed)));
  }

  private void compare(Optional<KeyValue> before, Optional<KeyValue> after) {
    if (before.isEmpty()) {
      noteAcquired(after.orElseThrow());
    } else if (after.isEmpty()) {
      changed(Kind.RELEASED, before.get());
    } else if (!isSameClaim(before.get(), after.get())) {
      changed(Kind.TAKEN_OVER, before.get(), after.get());
    }
  }

  /** etcd's Mutex and Election queue their clients by the creation revisions of their keys. */
  private static boolean isSameClaim(KeyValue before, KeyValue after) {
    return before.getLease() == after.getLease()
        && before.getCreateRevision() == after.getCreateRevision();
  }

  private void noteAcquired(KeyValue claim) {
    if (isRestored(leaseOf(claim))) {
      changed(Kind.ACQUIRED, claim);
    }
    if (isSession(claim)) {
      acquiredBytes += claim.getSerializedSize();
      if (acquiredBytes <= MAX_ACQUIRED_BYTES) {
        acquired.put(claim.getKey(), claim);
      }
    }
  }

  private void changed(Kind kind, KeyValue... claims) {
    List<LeaseId> leases =
        Stream.of(claims)
            .map(HolderComparison::leaseOf)
            .filter(this::isRestored)
            .distinct()
            .toList();
    leases.forEach(endings::end);
    count++;
    listed.add(new Change(claims[0].getKey(), kind, leases));
    if (listed.size() > MAX_LISTED) {
      listed.pollLast();
    }
  }

  private void keepIfLeaseEnds(Optional<KeyValue> before, Optional<KeyValue> after)
      throws IOException {
    if (before.isEmpty() || !endings.ends(leaseOf(before.get()))) {
      return;
    }
    KeyValue row = before.get();
    if (after.isPresent()
        && !isSameClaim(row, after.get())
        && isSession(row)
        && isSession(after.get())) {
      row =
          row.toBuilder().setValue(after.get().getValue()).setLease(after.get().getLease()).build();
    }
    endings.keep(row);
  }

  /** A key that has no lease at the point is data, which a claim must not replace. */
  private void keepAcquired() throws IOException {
    if (acquired.isEmpty() || acquiredBytes > MAX_ACQUIRED_BYTES) {
      return;
    }
    acquired.keySet().removeAll(allKeys.existingAmong(Set.copyOf(acquired.keySet())));
    for (KeyValue claim : acquired.values()) {
      endings.keep(claim.toBuilder().clearCreateRevision().clearVersion().build());
      if (!isRestored(leaseOf(claim))) {
        changed(Kind.ACQUIRED, claim);
      }
    }
  }

  private boolean isRestored(LeaseId lease) {
    return endings.known().atPoint().containsKey(lease);
  }

  private boolean isSession(KeyValue claim) {
    return endings.known().ttlSeconds(leaseOf(claim)) <= LONGEST_SESSION.toSeconds();
  }

  private static LeaseId leaseOf(KeyValue claim) {
    return new LeaseId(claim.getLease());
  }

  /** Walks both sorted lists of keys side by side. */
  private void forEachKey(Visitor visitor) throws IOException {
    EntryCursor befores = point.entries();
    EntryCursor afters = newest.entries();
    Optional<KeyValue> before = nextClaim(befores);
    Optional<KeyValue> after = nextClaim(afters);
    while (before.isPresent() || after.isPresent()) {
      int order =
          before.isPresent() && after.isPresent()
              ? SpillingMap.ORDER.compare(before.get().getKey(), after.get().getKey())
              : Boolean.compare(after.isPresent(), before.isPresent());
      visitor.visit(order <= 0 ? before : Optional.empty(), order >= 0 ? after : Optional.empty());
      before = order <= 0 ? nextClaim(befores) : before;
      after = order >= 0 ? nextClaim(afters) : after;
    }
  }

  private Optional<KeyValue> nextClaim(EntryCursor entries) throws IOException {
    while (entries.next()) {
      if (!ofKubernetes.contains(LeasedKeys.leaseOf(entries))) {
        return Optional.of(LeasedKeys.rowOf(entries));
      }
    }
    return Optional.empty();
  }
}
