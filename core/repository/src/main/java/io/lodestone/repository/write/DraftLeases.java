package io.lodestone.repository.write;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Works out the leases of a {@code BaseDraft} at the end of the log. The log's leases are polled,
 * so a snapshot may have some that the log has not seen yet. Confined to the writer's thread.
 */
@NullMarked
final class DraftLeases {
  /** Known only from the last snapshot. The stream reports their end only if it is asked to. */
  private final Set<LeaseId> unreported = new HashSet<>();

  private final Set<LeaseId> goneSinceSnapshot = new HashSet<>();

  public void beginDraft() {
    goneSinceSnapshot.clear();
  }

  /** Forgets everything, since the stream begins again with a base of its own. */
  public void clear() {
    unreported.clear();
    goneSinceSnapshot.clear();
  }

  public void reported(LeaseId lease) {
    unreported.remove(lease);
  }

  public Set<LeaseId> unreported() {
    return Set.copyOf(unreported);
  }

  public void goneDuringDraft(LeaseId lease) {
    goneSinceSnapshot.add(lease);
  }

  /**
   * The leases that the log has reported, and those of the snapshot that are not known to be gone.
   */
  public List<LeaseState> merge(List<LeaseState> logged, List<LeaseState> ofSnapshot) {
    Map<LeaseId, LeaseState> merged = new TreeMap<>();
    logged.forEach(lease -> merged.put(lease.id(), lease));
    unreported.retainAll(merged.keySet());
    unreported.forEach(merged::remove);
    for (LeaseState lease : ofSnapshot) {
      if (!goneSinceSnapshot.contains(lease.id())
          && merged.putIfAbsent(lease.id(), lease) == null) {
        unreported.add(lease.id());
      }
    }
    return List.copyOf(merged.values());
  }
}
