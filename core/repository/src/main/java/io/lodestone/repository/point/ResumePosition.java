package io.lodestone.repository.point;

import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The end of a lineage's backup log, with everything that a backup agent needs to continue the
 * backup there. Immutable.
 *
 * @param seq number of the log's last entry
 * @param hash hash of that entry
 * @param end the state of the source at the end of the log; empty if the log has no base yet, so
 *     the agent has to begin with one
 */
public record ResumePosition(Lineage lineage, long seq, Sha256 hash, Optional<End> end) {

  /**
   * The end of a history.
   *
   * @param revision last complete main revision
   * @param at the last time at which the cluster had no later revision
   * @param leases the live leases
   */
  public record End(
      long revision, Instant at, Compaction compaction, Map<LeaseId, LeaseState> leases) {
    public End {
      leases = Map.copyOf(leases);
    }
  }

  /** The end of a log; empty if it has no entry. */
  public static Optional<ResumePosition> last(EntryLog log) throws IOException {
    OptionalLong last = log.lastSeq();
    return last.isEmpty() ? Optional.empty() : Optional.of(read(log, last.getAsLong()));
  }

  /** Reads the position of a log whose newest entry is {@code seq}. */
  public static ResumePosition read(EntryLog log, long seq) throws IOException {
    OpenedObject<EntryHeader> last = log.read(seq);
    LiveLeases leases = LiveLeases.load(log, last.header());
    return of(log.lineage(), ChainLink.of(last), last.header().state(), leases);
  }

  /**
   * Fails with an {@code UnauthenticatedException} unless the keyset vouches for the log's newest
   * entry, {@code seq}, and for its newest base.
   */
  public static void requireVouched(EntryLog log, long seq) throws IOException {
    OpenedObject<EntryHeader> end = log.read(seq);
    log.requireExtensible(end);
    LogState state = end.header().state();
    if (!state.hasBase() || end.header().kind() == EntryHeader.Kind.EXPIRED) {
      return;
    }
    try {
      OpenedObject<EntryHeader> unused = log.read(state.baseSeq());
    } catch (LodestoneException e) {
      // A damaged base does not stop the log: the agent's audit replaces it.
      Damage unused = Damage.orRethrow(e);
    }
  }

  public static ResumePosition of(
      Lineage lineage, ChainLink last, LogState state, LiveLeases leases) {
    Optional<End> end =
        state.hasBase()
            ? Optional.of(
                new End(
                    state.revision(),
                    state.at(),
                    new Compaction(state.compactScheduled(), state.compactFinished()),
                    leases.live()))
            : Optional.empty();
    return new ResumePosition(lineage, last.seq(), last.hash(), end);
  }
}
