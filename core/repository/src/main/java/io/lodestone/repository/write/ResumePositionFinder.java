package io.lodestone.repository.write;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.FencedLogWriter;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.ResumePosition;
import io.lodestone.repository.ResumePosition.End;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.revisions.StreamItem.Compaction;
import java.io.IOException;
import java.util.Optional;

/** Finds the {@link ResumePosition} of a lineage: the end of its backup log. */
public final class ResumePositionFinder {
  private ResumePositionFinder() {}

  public static ResumePosition of(FencedLogWriter logWriter, LiveLeases leases) {
    return of(logWriter.lineage(), logWriter.last(), logWriter.state(), leases);
  }

  /** Reads the position of a log whose newest entry is {@code seq}. */
  public static ResumePosition read(EntryLog log, Lineage lineage, long seq) throws IOException {
    OpenedObject<EntryHeader> last = log.read(seq);
    LiveLeases leases = LiveLeases.load(log, last.header());
    return of(lineage, ChainLink.of(last), last.header().state(), leases);
  }

  /**
   * Fails with an {@link UnauthenticatedException} unless the keyset vouches for the log's newest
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

  private static ResumePosition of(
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
