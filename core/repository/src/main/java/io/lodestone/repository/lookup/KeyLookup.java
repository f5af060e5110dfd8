package io.lodestone.repository.lookup;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Items;
import io.lodestone.repository.chain.KeyIndexes;
import io.lodestone.repository.chain.LogIndexes;
import io.lodestone.repository.chain.LogIndexes.SkippedEntry;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.format.KeySearch;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the newest row of some keys up to a revision. It searches the backup log from the newest
 * entry backwards, and stops when it has found them all. Holds the keys and one part in memory.
 * Used once.
 */
public final class KeyLookup {
  /** Takes the rows that are found. */
  @FunctionalInterface
  public interface Visitor {
    void row(RevisionRecord row) throws IOException;
  }

  private final EntryLog log;
  private final Set<ByteString> missing;
  private final long revision;
  private final Visitor visitor;
  private final KeyIndexes parts;

  /**
   * @param visitor receives rows of the keys; the last row of each key is its newest
   */
  public KeyLookup(EntryLog log, Collection<ByteString> keys, long revision, Visitor visitor) {
    this.log = log;
    this.missing = new HashSet<>(keys);
    this.revision = revision;
    this.visitor = visitor;
    this.parts = new KeyIndexes(log, this::search);
  }

  private KeySearch search() {
    KeyRanges keys = KeyRanges.of(missing.stream().map(KeyRange::single).toList());
    return new KeySearch(Optional.of(keys), 0, revision, /* newestOnly= */ true);
  }

  /** Looks through the entries from {@code lastSeq} down to {@code firstSeq}. */
  public void find(long firstSeq, long lastSeq) throws IOException {
    LogIndexes indexes = new LogIndexes(log, firstSeq, lastSeq, this::search);
    ReadAhead<OpenedObject<EntryHeader>> entries = ReadAhead.entries(log, indexes);
    long seq = lastSeq;
    Optional<OpenedObject<EntryHeader>> later = Optional.empty();
    Optional<Sha256> linked = Optional.empty();
    while (seq >= firstSeq && !missing.isEmpty()) {
      Optional<SkippedEntry> skipped = indexes.skipped(seq);
      if (skipped.isPresent() && linked.equals(Optional.of(skipped.get().link().hash()))) {
        linked = Optional.of(skipped.get().previous());
        later = Optional.empty();
        seq--;
        continue;
      }
      OpenedObject<EntryHeader> entry = entries.backward(seq, firstSeq);
      SelectedRows.requireKept(entry.header(), seq);
      if (linked.isPresent() && entry.header().seq() == seq) {
        checkLink(entry, later, linked.get());
      }
      try {
        find(entry);
        seq = entry.header().kind() == EntryHeader.Kind.BASE ? -1 : entry.header().firstSeq() - 1;
        later = Optional.of(entry);
        linked = Optional.of(entry.header().previous());
      } catch (MissingObjectException e) {
        // Meanwhile merged into a span, which is searched instead, if it exists.
        if (log.read(seq).name().equals(entry.name())) {
          throw e;
        }
      }
    }
  }

  private static void checkLink(
      OpenedObject<EntryHeader> entry, Optional<OpenedObject<EntryHeader>> later, Sha256 linked) {
    ChainLink link = ChainLink.of(entry);
    later.ifPresent(next -> EntryLog.checkLink(next, link));
    if (!link.hash().equals(linked)) {
      throw entry.badHeader("the entry after it follows one with hash " + linked);
    }
  }

  private void find(OpenedObject<EntryHeader> entry) throws IOException {
    find(Items.of(entry.frames()));
    for (PartReference part : Lists.reverse(entry.header().parts())) {
      if (missing.isEmpty()) {
        return;
      }
      for (Supplier<Items> piece : Lists.reverse(parts.read(part, false))) {
        find(piece.get());
      }
    }
  }

  private void find(Items items) throws IOException {
    Set<ByteString> found = new HashSet<>();
    try (items) {
      for (Optional<StreamItem> i = items.next(); i.isPresent(); i = items.next()) {
        if (i.get() instanceof RevisionRecord row
            && row.main() <= revision
            && missing.contains(row.key())) {
          found.add(ByteString.copyFrom(row.key().toByteArray()));
          visitor.row(row);
        }
      }
    }
    missing.removeAll(found);
  }
}
