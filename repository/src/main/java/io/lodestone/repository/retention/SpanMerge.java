package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.EntryBuilder;
import io.lodestone.repository.EntryBuilder.Content;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LeaseCheckpointRef.LeaseFacts;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.write.PartUploader;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges consecutive entries of a backup log into one object, called a span. It uploads the content
 * of the span, reads everything back and compares it, and creates the span. Then it checks whether
 * another process has merged some of the same entries meanwhile. If so, this merge is undone: its
 * own span is deleted, and the entries stay. Otherwise the entries that the span replaces are
 * deleted, but only objects that existed before the merge began. Holds two parts of the content in
 * memory. Confined to one thread.
 */
public final class SpanMerge {
  private static final Logger LOG = LoggerFactory.getLogger(SpanMerge.class);

  private final EntryLog log;
  private final WriterSettings settings;
  private final PartUploader uploader;
  private final SecureRandom random = new SecureRandom();
  private long deleted;

  public SpanMerge(EntryLog log, WriterSettings settings, PartUploader uploader) {
    this.log = log;
    this.settings = settings;
    this.uploader = uploader;
  }

  /** The number of objects deleted so far. */
  long deleted() {
    return deleted;
  }

  /**
   * Merges neighbouring entries, given in ascending order. False if another process was merging
   * them; nothing has changed then.
   */
  boolean merge(List<EntryHeader> pieces, int level) throws IOException, InterruptedException {
    long first = pieces.get(0).firstSeq();
    long last = pieces.get(pieces.size() - 1).seq();
    Set<SpanName> known = new HashSet<>(log.allSpans());
    List<String> replaced = objects(first, last, object -> true);
    SpanName name = new SpanName(first, last, level);
    try (EntryBuilder builder = newEntry(last)) {
      Optional<Content> content = read(builder, first, last);
      if (content.isEmpty()) {
        return false;
      }
      EntryHeader header = header(pieces, name, content.get());
      SealedObject sealed = SealedObject.entry(log.cipher(), header, content.get().inline());
      known.add(name);
      boolean created =
          isSame(name, sealed)
              && IdempotentCreate.create(log.store(), log.names().span(name), sealed.bytes());
      if (!created || overtaken(known, name)) {
        undo(created, name, builder);
        return false;
      }
      checkStored(name, sealed);
      deleteAll(replaced);
      return true;
    }
  }

  private EntryBuilder newEntry(long last) {
    String set = LineageObjectNames.set(last, random.nextLong());
    return new EntryBuilder(log.names(), set, settings, log.cipher(), uploader);
  }

  /**
   * Reads and stores the content of the new span. Empty, with nothing stored, if another process
   * has merged some of the entries with a neighbour since they were chosen.
   */
  private Optional<Content> read(EntryBuilder builder, long first, long last)
      throws IOException, InterruptedException {
    try (LogStream items = stream(first, last)) {
      StreamItem item = items.next();
      while (!(item instanceof End) && !items.isBeyond()) {
        builder.add(item);
        item = items.next();
      }
      // Finishes the content even if it is not needed: parts that are still being stored could not
      // be deleted.
      Content content = builder.finish();
      if (items.isBeyond()) {
        builder.discard(log.store());
        return Optional.empty();
      }
      return Optional.of(content);
    }
  }

  private LogStream stream(long first, long last) {
    return new LogStream(log, first, last, Optional.empty(), false);
  }

  /** The hash to which the entry after {@code last} refers, even if that entry is damaged. */
  private Sha256 hashOf(EntryHeader last) throws IOException {
    Optional<EntryHeader> next = log.readableHeader(last.seq() + 1);
    return next.isPresent() ? next.get().previous() : ChainLink.of(log.read(last.seq())).hash();
  }

  private EntryHeader header(List<EntryHeader> pieces, SpanName name, Content content)
      throws IOException {
    EntryHeader begin = pieces.get(0);
    EntryHeader end = pieces.get(pieces.size() - 1);
    Optional<First> first = begin.first();
    Optional<List<LeaseFacts>> table =
        pieces.stream()
            .flatMap(piece -> piece.leases().table().stream())
            .reduce((older, newer) -> newer);
    return new EntryHeader(
        Kind.SEGMENT,
        end.lineage(),
        end.epoch(),
        end.seq(),
        begin.previous(),
        end.state(),
        FrameStatistics.of(content.inline()),
        content.parts(),
        new LeaseCheckpointRef(end.leases().checkpointSeq(), end.leases().changedSeqs(), table),
        first,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(
            new Span(
                name.firstSeq(),
                name.level(),
                hashOf(end),
                Long.toHexString(random.nextLong()),
                Optional.empty())),
        Optional.empty());
  }

  /**
   * Reads the parts back, and compares every item with those that are to be replaced. False if
   * these can no longer be separated from their neighbours; fails if the parts have other items.
   */
  private boolean isSame(SpanName name, SealedObject sealed)
      throws IOException, InterruptedException {
    OpenedObject<EntryHeader> opened =
        OpenedObject.entry(log.names().span(name), sealed.bytes().newInput(), log.cipher());
    try (LogStream items = stream(name.firstSeq(), name.lastSeq());
        EntryContentStream copies = new EntryContentStream(log, opened)) {
      StreamItem item = items.next();
      while (!(item instanceof End) && !items.isBeyond()) {
        if (!copies.next().equals(Optional.of(item))) {
          throw opened.badHeader("merging did not preserve " + item);
        }
        item = items.next();
      }
      if (!items.isBeyond() && copies.next().isPresent()) {
        throw opened.badHeader("merging has added something");
      }
      return !items.isBeyond();
    }
  }

  private boolean overtaken(Set<SpanName> known, SpanName name) throws IOException {
    return log.allSpans().stream()
        .anyMatch(span -> !known.contains(span) && span.overlaps(name.firstSeq(), name.lastSeq()));
  }

  private void undo(boolean created, SpanName name, EntryBuilder builder) throws IOException {
    if (created) {
      log.store().delete(log.names().span(name));
    }
    builder.discard(log.store());
  }

  private void checkStored(SpanName name, SealedObject sealed) throws IOException {
    OpenedObject<EntryHeader> stored = log.read(name.lastSeq());
    boolean stands = log.spanOver(name.lastSeq()).equals(Optional.of(name));
    if (stands && !stored.hash().equals(sealed.hash())) {
      throw stored.badHeader("it is not what was stored a moment ago");
    }
  }

  /**
   * The names of the objects that belong to the entries [first, last] now, in the order to delete
   * them.
   */
  private List<String> objects(long first, long last, Predicate<String> which) throws IOException {
    List<String> names = new ArrayList<>();
    Iterator<StoredObject> found = new SpannedObjects(log, first, last).iterator();
    while (found.hasNext()) {
      String name = found.next().name();
      if (which.test(name)) {
        names.add(name);
      }
    }
    return names;
  }

  /**
   * Deletes all objects that a span replaces, unless another compaction is in progress. Objects
   * that the store refuses to delete remain, and are ignored.
   */
  void sweep(EntryHeader span, CompactionNotice notice) throws IOException {
    SpanName name = new SpanName(span.firstSeq(), span.seq(), span.span().orElseThrow().level());
    LineageObjectNames names = log.names();
    Set<String> own = new HashSet<>(Set.of(names.span(name)));
    Set<String> ownSets = new HashSet<>();
    for (PartReference part : span.parts()) {
      own.add(names.part(part.set(), part.number()));
      ownSets.add(names.keyIndexes(part.set()));
    }
    List<String> leftover =
        objects(
            span.firstSeq(),
            span.seq(),
            object -> !own.contains(object) && ownSets.stream().noneMatch(object::startsWith));
    // The order matters: a process without a notice now has ended, and has deleted its span if it
    // had to.
    if (!notice.isAlone()) {
      LOG.atInfo()
          .addKeyValue("span", names.span(name))
          .log(
              "keeping the merged entries for now: another compaction is running, or died recently");
    } else if (log.allSpans().contains(name)) {
      deleteAll(leftover);
    }
  }

  /** Entries and spans go before the parts that they name. */
  private void deleteAll(List<String> names) throws IOException {
    for (String directory :
        List.of(log.names().entries(), log.names().spans(), log.names().parts())) {
      List<String> some = names.stream().filter(name -> name.startsWith(directory)).toList();
      deleted +=
          Collections.frequency(ReadAhead.all(log, some, name -> delete(log.store(), name)), true);
    }
  }

  private static boolean delete(ObjectStore store, String name) throws IOException {
    try {
      store.delete(name);
      return true;
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      LOG.atInfo().addKeyValue("object", name).setCause(e).log("a merged object must stay");
      return false;
    }
  }
}
