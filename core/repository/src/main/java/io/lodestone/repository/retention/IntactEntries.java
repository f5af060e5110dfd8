package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads entries and their parts completely and checks their hashes. Needs no keyset. */
public final class IntactEntries {

  private IntactEntries() {}

  /**
   * The first damage in the entries {@code [from, to]}; empty if all are intact and form a chain.
   */
  public static Optional<Damage> firstDamage(EntryLog original, long from, long to)
      throws IOException {
    EntryLog log = original.unauthenticated();
    Optional<ChainLink> previous = Optional.empty();
    ReadAhead<OpenedObject<EntryHeader>> entries = ReadAhead.entries(log);
    long seq = from;
    while (seq <= to) {
      try {
        previous = Optional.of(check(log, seq, entries.forward(seq, to), previous));
        seq = previous.get().seq() + 1;
      } catch (LodestoneException e) {
        Damage damage = Damage.orRethrow(e);
        if (damage.isCurrent(log)) {
          return Optional.of(damage);
        }
        List<SpanName> unused = log.allSpans(); // The entry was merged while it was read.
      }
    }
    return Optional.empty();
  }

  private static ChainLink check(
      EntryLog log, long seq, OpenedObject<EntryHeader> entry, Optional<ChainLink> previous)
      throws IOException {

    if (entry.header().firstSeq() == seq) {
      previous.ifPresent(link -> EntryLog.checkLink(entry, link));
    }
    for (PartReference part : entry.header().parts()) {
      OpenedObject<PartHeader> unused = log.read(part);
    }
    return ChainLink.of(entry);
  }
}
