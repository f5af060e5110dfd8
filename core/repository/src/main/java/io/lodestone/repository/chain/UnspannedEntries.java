package io.lodestone.repository.chain;

import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the entries of a log that no span replaces.
 *
 * <p>In a versioned bucket, each replaced entry leaves a delete marker. A listing has a start but
 * no end: the server passes markers until it has a full page. So only the gaps between spans are
 * searched, with requests that cannot run far into the next span. Used once.
 */
@NullMarked
public final class UnspannedEntries {
  /** A gap of up to so many entries, such as a base between two spans, is looked up by name. */
  private static final int MOST_LOOKUPS = 16;

  /** A block is the names that differ only in their last digits. It fills one page of a listing. */
  private static final int BLOCK_DIGITS = 3;

  private static final int BLOCK = 1_000;

  /** Receives entries in ascending order. */
  public interface Visitor {
    void visit(long seq, long sizeBytes);
  }

  private final EntryLog log;
  private final Spans spans;
  private final Visitor visitor;
  private final List<Long> pendingLookups = new ArrayList<>();
  private long remaining;

  private UnspannedEntries(EntryLog log, long limit, Visitor visitor) throws IOException {
    this.log = log;
    this.spans = log.spans();
    this.remaining = limit;
    this.visitor = visitor;
  }

  /**
   * Visits the existing entries in {@code [from, to]}, going by the log's last listing of spans.
   */
  public static void visit(EntryLog log, long from, long to, Visitor visitor) throws IOException {
    visitFirst(log, from, to, Long.MAX_VALUE, visitor);
  }

  /** Like {@link #visit}, but ends after {@code limit} entries. */
  public static void visitFirst(EntryLog log, long from, long to, long limit, Visitor visitor)
      throws IOException {
    UnspannedEntries entries = new UnspannedEntries(log, limit, visitor);
    if (ReadAhead.isRemote(log)) {
      entries.searchGaps(from, to);
    } else {
      // A folder has no markers, and each listing reads all its names.
      entries.list(log.names().entries(), from, to);
    }
  }

  /** Lists the entries after the last span, for a store that remembers listings. */
  public static void prefetchNewest(EntryLog log) throws IOException {
    boolean unused = log.hasEntryAfter(log.spans().end());
  }

  private void searchGaps(long from, long to) throws IOException {
    long seq = from;
    while (seq <= Math.min(to, spans.end()) && remaining > 0) {
      Optional<SpanName> span = spans.covering(seq);
      if (span.isEmpty()) {
        span = spans.after(seq);
        searchGap(seq, Math.min(to, span.orElseThrow().firstSeq() - 1));
      }
      seq = span.orElseThrow().lastSeq() + 1;
    }
    list(log.names().entries(), seq, to);
  }

  private void searchGap(long from, long to) throws IOException {
    if (to - from < MOST_LOOKUPS) {
      LongStream.rangeClosed(from, to).forEach(pendingLookups::add);
      if (pendingLookups.size() >= remaining) {
        lookUpPending();
      }
      return;
    }
    // A page that begins before the last two blocks is full before the gap ends.
    long lastBlocks = Math.max(from / BLOCK, to / BLOCK - 1) * BLOCK;
    list(log.names().entries(), from, lastBlocks - 1);
    for (long block = lastBlocks; block <= to; block += BLOCK) {
      String first = log.names().entry(block);
      list(first.substring(0, first.length() - BLOCK_DIGITS), Math.max(from, block), to);
    }
  }

  private void lookUpPending() throws IOException {
    List<OptionalLong> sizes =
        ReadAhead.all(log, pendingLookups, seq -> log.store().size(log.names().entry(seq)));
    for (int i = 0; i < sizes.size() && remaining > 0; i++) {
      if (sizes.get(i).isPresent()) {
        found(pendingLookups.get(i), sizes.get(i).getAsLong());
      }
    }
    pendingLookups.clear();
  }

  private void list(String prefix, long from, long to) throws IOException {
    lookUpPending();
    if (from > to || remaining == 0) {
      return;
    }
    // Not every server accepts a start that lacks the prefix.
    String before = log.names().entry(from - 1);
    Iterator<StoredObject> listed =
        log.store().list(prefix, before.startsWith(prefix) ? before : "");
    for (long seq = 0; seq < to && remaining > 0 && listed.hasNext(); ) {
      StoredObject object = listed.next();
      seq = log.names().seqOf(object.name()).orElse(0);
      if (0 < seq && seq <= to && spans.covering(seq).isEmpty()) {
        found(seq, object.sizeBytes());
      }
    }
  }

  private void found(long seq, long sizeBytes) {
    remaining--;
    visitor.visit(seq, sizeBytes);
  }
}
