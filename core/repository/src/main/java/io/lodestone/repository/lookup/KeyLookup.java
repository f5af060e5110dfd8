package io.lodestone.repository.lookup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.KeyIndexes;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.repository.format.KeyIndexHeader.PartKeys;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Finds the newest row of one key up to a revision. It searches the backup log from the newest
 * entry backwards, and stops at the first row that it finds. Holds one part in memory. Confined to
 * one thread.
 */
public final class KeyLookup {
  private final EntryLog log;
  private final ByteString key;
  private final long revision;

  public KeyLookup(EntryLog log, ByteString key, long revision) {
    this.log = log;
    this.key = key;
    this.revision = revision;
  }

  /** Looks through the entries from {@code lastSeq} down to {@code firstSeq}. */
  public Optional<RevisionRecord> find(long firstSeq, long lastSeq) throws IOException {
    ReadAhead<OpenedObject<EntryHeader>> entries = ReadAhead.entries(log);
    long seq = lastSeq;
    Optional<OpenedObject<EntryHeader>> later = Optional.empty();
    while (seq >= firstSeq) {
      OpenedObject<EntryHeader> entry = entries.backward(seq, firstSeq);
      SelectedRows.requireKept(entry.header(), seq);
      if (later.isPresent() && entry.header().seq() == seq) {
        EntryLog.checkLink(later.get(), ChainLink.of(entry));
      }
      try {
        Optional<RevisionRecord> found = find(entry);
        if (found.isPresent() || entry.header().kind() == EntryHeader.Kind.BASE) {
          return found;
        }
        seq = entry.header().firstSeq() - 1;
        later = Optional.of(entry);
      } catch (MissingObjectException e) {
        // Meanwhile merged into a span, which is searched instead, if it exists.
        if (log.read(seq).name().equals(entry.name())) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<RevisionRecord> find(OpenedObject<EntryHeader> entry) throws IOException {
    Optional<RevisionRecord> found = newest(entry.frames());
    List<PartReference> parts = entry.header().parts();
    Optional<KeyIndexes> indexes = Optional.empty();
    for (int i = parts.size() - 1; i >= 0 && found.isEmpty(); i--) {
      if (indexes.isEmpty()) {
        indexes = Optional.of(KeyIndexes.of(log, parts.get(i).set()));
      }
      if (mayContain(indexes.get(), parts.get(i))) {
        found = newest(log.read(parts.get(i)).frames());
      }
    }
    return found;
  }

  private boolean mayContain(KeyIndexes indexes, PartReference part) throws IOException {
    Optional<PartKeys> known = indexes.of(part.number());
    boolean later = known.filter(keys -> keys.firstRevision() > revision).isPresent();
    return !later && indexes.mayContain(part.number(), KeyRange.single(key));
  }

  private Optional<RevisionRecord> newest(FrameReader frames) {
    Optional<RevisionRecord> newest = Optional.empty();
    try (frames) {
      for (Optional<StreamItem> i = frames.next(); i.isPresent(); i = frames.next()) {
        if (i.get() instanceof RevisionRecord row
            && row.main() <= revision
            && row.key().equals(key)) {
          newest = Optional.of(row);
        }
      }
    }
    return newest;
  }
}
