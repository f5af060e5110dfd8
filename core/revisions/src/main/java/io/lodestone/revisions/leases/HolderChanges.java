package io.lodestone.revisions.leases;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Quantities;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The leased keys whose holder changed between a restored point and the newest state. Clients that
 * kept running disagree with the restored cluster about them: a former leader gets its key back, or
 * a holder never learns that its key is gone.
 *
 * @param count how many keys changed their holder
 * @param listed the first {@value #MAX_LISTED} of them, in the order of {@link Kind}, then of keys
 */
public record HolderChanges(long count, List<Change> listed) {
  public static final HolderChanges NONE = new HolderChanges(0, List.of());
  private static final int MAX_LISTED = 50;
  private static final int MAX_DESCRIBED = 5;

  public HolderChanges {
    listed = List.copyOf(listed);
  }

  /** What happened to a key after the point. */
  public enum Kind {
    /** Another lease holds it. */
    TAKEN_OVER,
    /**
     * A lease that is restored has gained it. The holder's renewals succeed, but its key is
     * missing.
     */
    ACQUIRED,
    /** It was deleted, or has no lease any more. */
    RELEASED;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** One key whose holder changed. */
  public record Change(ByteString key, Kind kind) {}

  /** Returns one sentence that names the first keys. */
  public String describe() {
    return "the holder of "
        + Quantities.count(count, "leased key")
        + " changed after this point: "
        + listed.stream()
            .limit(MAX_DESCRIBED)
            .map(change -> KeyText.of(change.key) + " (" + change.kind.label() + ")")
            .collect(Collectors.joining(", "))
        + (count > MAX_DESCRIBED ? ", and more" : "");
  }

  /** Walks both sorted lists of keys side by side. */
  static HolderChanges between(LeasedKeys point, LeasedKeys newest, Set<LeaseId> restored)
      throws IOException {
    Collector changes = new Collector(KubernetesLeases.among(point));
    EntryCursor before = point.entries();
    EntryCursor after = newest.entries();
    boolean hasBefore = before.next();
    boolean hasAfter = after.next();
    while (hasBefore || hasAfter) {
      int order =
          hasBefore && hasAfter
              ? SpillingMap.ORDER.compare(before.key(), after.key())
              : Boolean.compare(hasAfter, hasBefore);
      if (order < 0) {
        changes.add(before.key(), Kind.RELEASED);
      } else if (order == 0 && !before.value().equals(after.value())) {
        changes.add(before.key(), Kind.TAKEN_OVER);
      } else if (order > 0 && restored.contains(LeasedKeys.leaseOf(after))) {
        changes.add(after.key(), Kind.ACQUIRED);
      }
      hasBefore = order <= 0 ? before.next() : hasBefore;
      hasAfter = order >= 0 ? after.next() : hasAfter;
    }
    return new HolderChanges(changes.count, List.copyOf(changes.first));
  }

  private static final class Collector {
    final NavigableSet<Change> first =
        new TreeSet<>(
            Comparator.comparing(Change::kind).thenComparing(Change::key, SpillingMap.ORDER));
    final KubernetesLeases ignored;
    long count;

    Collector(KubernetesLeases ignored) {
      this.ignored = ignored;
    }

    void add(ByteString key, Kind kind) {
      if (ignored.includes(key)) {
        return;
      }
      count++;
      first.add(new Change(key, kind));
      if (first.size() > MAX_LISTED) {
        first.pollLast();
      }
    }
  }
}
