package io.lodestone.repository.point;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ObjectPrefetcher;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the entries {@code [from, to]} of a backup log as a revision stream. The entry {@code from}
 * is a BASE (a full snapshot), or a SEGMENT (changes) from which a reader continues. Each entry is
 * checked against its hash, its position, the previous entry and its own header. A base is skipped
 * if it has nothing new for the reader. Confined to one reader.
 */
public final class LogStream implements RevisionStream {
  private final EntryLog log;
  private final long from;
  private final long to;
  private final Optional<Reason> reason;
  private final boolean everyBase;
  private final Optional<ObjectPrefetcher> ahead;
  private final ReadAhead<OpenedObject<EntryHeader>> entries;
  private long next;
  private Optional<ChainLink> previous = Optional.empty();
  private Optional<LogState> state = Optional.empty();
  private Optional<OpenedEntry> open = Optional.empty();
  private boolean beyond;
  private volatile boolean closed;

  /**
   * @param reason the reason given in the first base; empty for the stored reason
   * @param everyBase true to deliver also bases without new information
   */
  public LogStream(EntryLog log, long from, long to, Optional<Reason> reason, boolean everyBase) {
    this(log, from, to, reason, everyBase, 0);
  }

  /**
   * @param objectsAhead how many parts are read ahead; 0 for none
   */
  public LogStream(
      EntryLog log,
      long from,
      long to,
      Optional<Reason> reason,
      boolean everyBase,
      int objectsAhead) {
    this.log = log;
    this.entries = ReadAhead.entries(log);
    this.ahead =
        objectsAhead > 0 ? Optional.of(new ObjectPrefetcher(log, objectsAhead)) : Optional.empty();
    this.from = from;
    this.next = from;
    this.to = to;
    this.reason = reason;
    this.everyBase = everyBase;
  }

  /** A stream of the items in {@code entry}, which has been read already. Delivers every base. */
  public static LogStream of(EntryLog log, OpenedObject<EntryHeader> entry) throws IOException {
    EntryHeader header = entry.header();
    LogStream stream =
        new LogStream(
            log, header.firstSeq(), header.seq(), Optional.empty(), /* everyBase= */ true);
    stream.openEntry(entry);
    return stream;
  }

  /** An entry being read from {@code seq} on; {@code last} is what its content must end with. */
  private static final class OpenedEntry {
    final OpenedObject<EntryHeader> object;
    final EntryContentStream content;
    final long seq;
    int pending;
    long delivered;
    Optional<Complete> last = Optional.empty();

    OpenedEntry(OpenedObject<EntryHeader> object, EntryContentStream content, long seq) {
      this.object = object;
      this.content = content;
      this.seq = seq;
    }
  }

  /**
   * Whether a span was read that also covers entries before or after the requested ones, because
   * another process has merged them meanwhile. Its items were delivered nevertheless.
   */
  public boolean isBeyond() {
    return beyond;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException {
    return Optional.of(nextItem());
  }

  private StreamItem nextItem() throws IOException {
    while (true) {
      if (closed) {
        throw new IOException("the stream was closed");
      }
      if (open.isEmpty() && next > to) {
        return new End();
      }
      if (open.isEmpty()) {
        openEntry();
      }
      if (open.isPresent()) {
        Optional<StreamItem> item = item(open.get());
        if (item.isPresent()) {
          return item.get();
        }
        closeEntry();
      }
    }
  }

  private void openEntry() throws IOException {
    long seq = next;
    Optional<ChainLink> link = previous;
    try {
      openEntry(entries.forward(seq, to));
    } catch (MissingObjectException e) {
      // The entry was merged meanwhile. A new listing finds its replacement.
      entries.discard();
      List<SpanName> unused = log.allSpans();
      next = seq;
      previous = link;
      openEntry(log.read(seq));
    }
  }

  private void openEntry(OpenedObject<EntryHeader> entry) throws IOException {
    EntryHeader header = entry.header();
    beyond |= header.firstSeq() < from || header.seq() > to;
    boolean complete = header.firstSeq() == next;
    if (complete) {
      previous.ifPresent(link -> EntryLog.checkLink(entry, link));
    }
    Optional<LogState> reached = state;
    long seq = next;
    previous = Optional.of(ChainLink.of(entry));
    next = header.seq() + 1;
    if (header.kind() == Kind.EXPIRED) {
      throw expired(header);
    }
    if (header.kind() == Kind.SEGMENT || (header.kind() == Kind.BASE && isNews(header))) {
      open = Optional.of(new OpenedEntry(entry, new EntryContentStream(log, entry, ahead), seq));
    } else {
      state = Optional.of(header.state());
    }
    if (!complete && reached.isPresent()) {
      skipTo(open.orElseThrow(), reached.get());
    }
  }

  /**
   * Skips the beginning of a span, which was delivered from the entries that the span has replaced
   * meanwhile.
   */
  private static void skipTo(OpenedEntry span, LogState reached) throws IOException {
    Complete mark = new Complete(reached.revision(), reached.at());
    Optional<StreamItem> item = span.content.next();
    while (item.isPresent() && !item.get().equals(mark)) {
      item = span.content.next();
    }
    if (item.isEmpty()) {
      throw span.object.badHeader("it must go past " + mark + " and does not");
    }
    span.last = Optional.of(mark);
  }

  private LodestoneException expired(EntryHeader header) {
    return new LodestoneException(
        "the entries "
            + header.firstSeq()
            + " to "
            + header.seq()
            + " of lineage "
            + log.lineage()
            + " have expired: retention deleted them",
        "choose a point that is still kept; describe lists them");
  }

  private boolean isNews(EntryHeader header) {
    BaseHeaderFields facts = header.base().orElseThrow();
    return everyBase
        || state.isEmpty()
        || facts.reason() != Reason.REQUESTED
        || header.state().revision() != state.get().revision();
  }

  private Optional<StreamItem> item(OpenedEntry entry) throws IOException {
    EntryHeader header = entry.object.header();
    if (header.kind() == Kind.SEGMENT) {
      return segmentItem(entry);
    }
    return baseItem(entry, header);
  }

  private Optional<StreamItem> segmentItem(OpenedEntry entry) throws IOException {
    Optional<StreamItem> item;
    try {
      item = entry.content.next();
    } catch (MissingObjectException e) {
      return segmentItem(reopened(entry, e));
    }
    entry.delivered++;
    if (item.isPresent() && item.get() instanceof Complete mark) {
      entry.last = Optional.of(mark);
    }
    return item;
  }

  /** Finds the rest of an entry that was merged into a span while it was read. */
  private OpenedEntry reopened(OpenedEntry gone, MissingObjectException missing)
      throws IOException {
    gone.content.close();
    entries.discard();
    open = Optional.empty();
    next = gone.seq;
    previous = Optional.empty();
    openEntry();
    OpenedEntry found = open.orElseThrow(() -> missing);
    if (found.object.name().equals(gone.object.name())) {
      throw missing;
    }
    while (found.delivered < gone.delivered && segmentItem(found).isPresent()) {
      // delivered before
    }
    return found;
  }

  /** A base's start and end are in its header, not in its content. */
  private Optional<StreamItem> baseItem(OpenedEntry entry, EntryHeader header) throws IOException {
    BaseHeaderFields facts = header.base().orElseThrow();
    LogState next = header.state();
    return switch (entry.pending) {
      case 0 -> {
        entry.pending = 1;
        Reason told = state.isEmpty() ? reason.orElse(facts.reason()) : facts.reason();
        yield Optional.of(new BaseStart(facts.origin(), facts.capturedAt(), told, facts.prefix()));
      }
      case 1 -> {
        entry.pending = 2;
        yield Optional.of(new Compaction(next.compactScheduled(), next.compactFinished()));
      }
      case 2 -> {
        Optional<StreamItem> item = entry.content.next();
        if (item.isPresent()) {
          yield item;
        }
        entry.pending = 3;
        Complete mark = new Complete(next.revision(), next.at());
        entry.last = Optional.of(mark);
        yield Optional.of(mark);
      }
      default -> Optional.empty();
    };
  }

  private void closeEntry() {
    OpenedEntry entry = open.orElseThrow();
    open = Optional.empty();
    entry.content.close();
    LogState next = entry.object.header().state();
    state = Optional.of(next);
    Complete expected = new Complete(next.revision(), next.at());
    if (!entry.last.equals(Optional.of(expected))) {
      throw disagreement(entry, expected);
    }
  }

  private static LodestoneException disagreement(OpenedEntry entry, Complete expected) {
    return entry.object.badHeader(
        "it says that it ends with " + expected + ", but it ends with " + entry.last);
  }

  @Override
  public void close() {
    closed = true;
    open.ifPresent(entry -> entry.content.close());
    open = Optional.empty();
    ahead.ifPresent(ObjectPrefetcher::close);
  }
}
