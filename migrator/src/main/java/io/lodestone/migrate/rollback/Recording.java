package io.lodestone.migrate.rollback;

import io.lodestone.api.LeaseId;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * The destination's changes since the cutover, which an exact rollback replays on the source.
 * Confined to one thread at a time.
 */
public interface Recording extends Closeable {
  /** The revision at which the source must be. */
  long revision();

  /** The newest revision that is recorded. */
  long recordedRevision();

  /** Why nothing more is recorded, such as a full disk. Makes no request. */
  Optional<String> failure();

  /** Why the recorded changes do not lead to the destination's state. */
  Optional<String> gap();

  /** Reads the source's leases, and fails if the replay cannot succeed. May be repeated. */
  void prepare() throws IOException, InterruptedException;

  /** Whether the replay works while the source has its alarm. Known after {@link #prepare}. */
  boolean passesAlarm();

  /** Revokes leases without keys that have run out at the source, as a part of the replay. */
  void revoke(Set<LeaseId> expired) throws InterruptedException;

  /** Brings the source to the fenced destination's revision and leases. */
  void replay(long last, Set<LeaseId> live) throws IOException, InterruptedException;

  /** Returns the name of the proof that both sides are equal after the replay, if they are. */
  Optional<String> prove(long last) throws IOException, InterruptedException;

  /** The leases that the replay has granted although they are over. They may still have keys. */
  Set<LeaseId> expiredLeases() throws InterruptedException;

  /** Does what writers need not wait for: ends the leases that have ended at the destination. */
  void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException;

  /** Ends an attempt that has failed. Another can follow. */
  void endAttempt();
}
