package io.lodestone.repository.retention;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/**
 * Lists the objects that can be deleted after the entries {@code first} to {@code last} of a backup
 * log were merged or have expired. These are the entries themselves, older spans that replace some
 * of the entries, and the parts (content objects) of both. One span is not listed: the one that
 * marks exactly these entries as expired, because it stays in their place. Confined to one thread.
 */
final class SpannedObjects {
  private final EntryLog log;
  private final long first;
  private final long last;

  SpannedObjects(EntryLog log, long first, long last) {
    this.log = log;
    this.first = first;
    this.last = last;
  }

  /** The objects in the order in which they may be deleted. They are listed page by page. */
  Iterator<StoredObject> iterator() throws IOException {
    LineageObjectNames names = log.names();
    SpanName expired = SpanName.expired(first, last);
    Iterator<StoredObject> spans =
        Iterators.filter(
            numbered(names.spans()),
            object ->
                names
                    .spanOf(object.name())
                    .filter(span -> span.isWithin(first, last) && !span.equals(expired))
                    .isPresent());
    return Iterators.concat(
        List.of(numbered(names.entries()), spans, numbered(names.parts())).iterator());
  }

  /**
   * The same for entries that expire, which may include bases. A {@link BaseSet} is named after the
   * base before its own, so these run from the last base before the entries up to, but without, the
   * last one among them.
   */
  Iterator<StoredObject> withBases() throws IOException {
    long lastBase =
        log.readableHeader(last + 1)
            .flatMap(EntryHeader::base)
            .map(BaseHeaderFields::previousBaseSeq)
            .orElse(0L);
    if (lastBase < first) {
      return iterator();
    }
    long baseBefore =
        first == 1
            ? first
            : log.readableHeader(first - 1)
                .map(header -> header.state().baseSeq())
                .filter(seq -> seq > 0)
                .orElse(first);
    return Iterators.concat(
        iterator(), numbered(BaseSet.directory(log.names()), baseBefore, lastBase - 1));
  }

  private Iterator<StoredObject> numbered(String directory) throws IOException {
    return numbered(directory, first, last);
  }

  /** The objects below a directory whose names begin with a number in [from, to]. */
  private Iterator<StoredObject> numbered(String directory, long from, long to) throws IOException {
    String end = LineageObjectNames.upperBound(directory, to);
    Iterator<StoredObject> listed =
        log.store().list(directory, LineageObjectNames.upperBound(directory, from - 1));
    return new AbstractIterator<>() {
      @Override
      protected StoredObject computeNext() {
        if (!listed.hasNext()) {
          return endOfData();
        }
        StoredObject object = listed.next();
        return object.name().compareTo(end) < 0 ? object : endOfData();
      }
    };
  }
}
