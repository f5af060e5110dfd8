package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.Map;
import java.util.Set;

/** Finds leases that a source recorded only after the point at which its stream ends. */
@FunctionalInterface
public interface LeaseLookup {
  /** For a source that has nothing after that point. */
  LeaseLookup NONE = wanted -> Map.of();

  /** Returns those of the wanted leases that it finds. */
  Map<LeaseId, LeaseState> find(Set<LeaseId> wanted) throws InterruptedException;
}
