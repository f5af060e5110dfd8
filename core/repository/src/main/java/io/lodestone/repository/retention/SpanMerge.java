package io.lodestone.repository.retention;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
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
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.write.EntryBuilder;
import io.lodestone.repository.write.EntryBuilder.Content;
import io.lodestone.repository.write.PartUploader;
import io.lodestone.repository.write.WriterSettings;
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
final class SpanMerge {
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

  /** Neighbouring entries, in ascending order, that become one span of this level. */
  record Run(List<EntryHeader> pieces, int level) {
    SpanName name() {
      return new SpanName(pieces.get(0).firstSeq(), Iterables.getLast(pieces).seq(), level);
    }
  }

  /** Decides about a run that has failed: returns to go on with the others, or throws. */
  interface FailureHandler {
    void failed(Run run, LodestoneException failure) throws IOException;
  }

  /** A span whose parts are stored and compared. */
  private record Prepared(Run run, SealedObject sealed, List<String> parts) {}

  /**
   * Merges runs, given in ascending order. They share their listings and their round trips. Returns
   * those that were merged. A run that another process was merging stays as it is.
   */
  List<Run> merge(List<Run> runs, FailureHandler onFailure)
      throws IOException, InterruptedException {
    Set<SpanName> known = new HashSet<>(log.allSpans());
    List<String> listed =
        objects(
            runs.get(0).name().firstSeq(),
            Iterables.getLast(runs).name().lastSeq(),
            object -> true);
    List<Prepared> prepared = new ArrayList<>();
    for (Run run : runs) {
      known.add(run.name());
      try {
        prepare(run).ifPresent(prepared::add);
      } catch (LodestoneException e) {
        onFailure.failed(run, e);
      }
    }
    List<Prepared> standing = publish(prepared, known);
    List<Optional<LodestoneException>> faults = ReadAhead.all(log, standing, this::findFault);
    List<Run> merged = new ArrayList<>();
    for (int i = 0; i < standing.size(); i++) {
      if (faults.get(i).isPresent()) {
        onFailure.failed(standing.get(i).run, faults.get(i).get());
      } else {
        merged.add(standing.get(i).run);
      }
    }
    deleteAll(
        listed.stream()
            .filter(object -> merged.stream().anyMatch(run -> isInside(object, run.name())))
            .toList());
    return merged;
  }

  private Optional<Prepared> prepare(Run run) throws IOException, InterruptedException {
    SpanName name = run.name();
    if (log.cipher().requiresAuthentication() && !hasAuthenticHeaders(run)) {
      return Optional.empty();
    }
    try (EntryBuilder builder = newEntry(name.lastSeq())) {
      Optional<Content> content = read(builder, name.firstSeq(), name.lastSeq());
      if (content.isEmpty()) {
        return Optional.empty();
      }
      SealedObject sealed =
          SealedObject.entry(
              log.cipher(), header(run.pieces, name, content.get()), content.get().inline());
      if (!isSame(name, sealed)) {
        builder.discard(log.store());
        return Optional.empty();
      }
      return Optional.of(new Prepared(run, sealed, builder.objects()));
    }
  }

  /**
   * Whether the headers from which the span takes its own are those of vouched entries. They were
   * read without their content, and the span will vouch for what they say.
   */
  private boolean hasAuthenticHeaders(Run run) throws IOException {
    for (int i = 0; i < run.pieces.size(); i++) {
      EntryHeader piece = run.pieces.get(i);
      if (i == 0 || i == run.pieces.size() - 1 || piece.leases().hasTable()) {
        OpenedObject<EntryHeader> entry = log.read(piece.seq());
        if (!entry.header().equals(piece)) {
          return false;
        }
        log.requireExtensible(entry);
      }
    }
    return true;
  }

  /**
   * Creates the spans, and withdraws those that overlap a new one of another process. Returns the
   * rest.
   */
  private List<Prepared> publish(List<Prepared> prepared, Set<SpanName> known) throws IOException {
    List<Boolean> created =
        ReadAhead.all(
            log,
            prepared,
            span ->
                IdempotentCreate.create(
                    log.store(), log.names().span(span.run.name()), span.sealed.bytes()));
    List<SpanName> foreign = log.allSpans().stream().filter(span -> !known.contains(span)).toList();
    List<Prepared> standing = new ArrayList<>();
    for (int i = 0; i < prepared.size(); i++) {
      SpanName name = prepared.get(i).run.name();
      if (created.get(i)
          && foreign.stream().noneMatch(span -> span.overlaps(name.firstSeq(), name.lastSeq()))) {
        standing.add(prepared.get(i));
      } else {
        undo(created.get(i), prepared.get(i));
      }
    }
    return standing;
  }

  private Optional<LodestoneException> findFault(Prepared span) throws IOException {
    try {
      checkStored(span.run.name(), span.sealed);
      return Optional.empty();
    } catch (LodestoneException e) {
      return Optional.of(e);
    }
  }

  /** Whether {@code span} replaces this entry, span or part. */
  private boolean isInside(String object, SpanName span) {
    LineageObjectNames names = log.names();
    if (object.startsWith(names.spans())) {
      return names
          .spanOf(object)
          .filter(
              inner ->
                  !inner.expired()
                      && !inner.equals(span)
                      && inner.isWithin(span.firstSeq(), span.lastSeq()))
          .isPresent();
    }
    String directory = object.startsWith(names.parts()) ? names.parts() : names.entries();
    return names.numberOf(directory, object).stream().anyMatch(seq -> span.overlaps(seq, seq));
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
      Content content = builder.finishIndexed();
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
    LeaseCheckpointRef checkpoint =
        pieces.stream()
            .map(EntryHeader::leases)
            .filter(LeaseCheckpointRef::hasTable)
            .reduce(LeaseCheckpointRef.NONE, (older, newer) -> newer);
    return new EntryHeader(
        Kind.SEGMENT,
        end.lineage(),
        end.epoch(),
        end.seq(),
        begin.previous(),
        end.state(),
        FrameStatistics.of(content.inline()),
        content.parts(),
        end.leases().withTableOf(checkpoint),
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

  private void undo(boolean created, Prepared span) throws IOException {
    if (created) {
      log.store().delete(log.names().span(span.run.name()));
    }
    for (String part : span.parts) {
      log.store().delete(part);
    }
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
