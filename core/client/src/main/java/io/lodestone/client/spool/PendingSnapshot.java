package io.lodestone.client.spool;

import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A snapshot that is still being downloaded. Its position in the stream is known already.
 *
 * @param armedRevision a watch at the same member delivers everything after this revision. The
 *     snapshot must not be older, or the changes in between would be missing
 * @param epoch number of this base, counted by {@code PolledClusterState}. Lease changes are found
 *     by comparing the cluster's leases with those in a base, and carry the number of that base.
 *     Once a newer base begins, they are discarded
 * @param captured the file; empty if this attempt was given up and another base follows; fails if
 *     there is no point in trying again
 */
public record PendingSnapshot(
    Reason reason,
    StreamOrigin origin,
    long armedRevision,
    long epoch,
    CompletableFuture<Optional<Captured>> captured) {

  /**
   * The downloaded file.
   *
   * @param capturedAt when the member was in this state, by our clock
   */
  public record Captured(Path file, Instant capturedAt) {}
}
