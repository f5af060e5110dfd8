package io.lodestone.migrate.lockstep;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionSink;
import java.util.Set;

/** Replays a destination's revisions on the source. Confined to one thread. */
public interface RollbackSink extends RevisionSink {
  /** The revision that the source has. */
  long revision();

  /** Compacts the source at {@code target}, if it is not compacted that far yet. */
  void compact(long target) throws InterruptedException;

  /** Reads again which leases the source has. The caller keeps those alive. */
  void reloadLeases() throws InterruptedException;

  /** Grants those of {@code live} that the source lacks. */
  void grantLeases(Set<LeaseId> live) throws InterruptedException;

  /** Revokes leases that have no keys, so that they can be granted again. */
  void revokeLeases(Set<LeaseId> expired) throws InterruptedException;

  /** Revokes the leases without keys that are not among {@code live}. The source must be open. */
  void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException;

  /** Leaves the leases that were granted so far to the caller. */
  void stopRenewingLeases();
}
