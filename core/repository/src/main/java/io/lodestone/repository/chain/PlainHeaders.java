package io.lodestone.repository.chain;

import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the entries that earlier builds left unencrypted because all their content is in encrypted
 * parts, as in most large bases. Nothing authenticates such a header, so it is compared with the
 * parts. A forger cannot add data this way, but can leave out the end of the content.
 *
 * <p>Today's writers encrypt every entry with content, and say so in its parts. Their parts never
 * pass this check.
 */
@NullMarked
final class PlainHeaders {
  private PlainHeaders() {}

  /** Whether the header lists one set of an earlier build's encrypted parts, and agrees with it. */
  static boolean fitsEncryptedParts(EntryLog log, EntryHeader header) throws IOException {
    List<PartReference> parts = header.parts();
    if (!header.content().equals(FrameStatistics.NONE) || !isOneSet(parts)) {
      return false;
    }
    PartReference last = parts.get(parts.size() - 1);
    OpenedObject<PartHeader> part = log.read(last);
    if (!part.authenticate() || part.belongsToEncryptedEntry()) {
      return false;
    }
    Optional<StreamItem> end = Optional.empty();
    boolean hasComplete = false;
    try (FrameReader frames = part.frames()) {
      for (Optional<StreamItem> item = frames.next(); item.isPresent(); item = frames.next()) {
        end = item;
        hasComplete |= item.get() instanceof Complete;
      }
    }
    return header.kind() == Kind.SEGMENT
        ? end.equals(Optional.of(new Complete(header.state().revision(), header.state().at())))
        : !hasComplete && endsKeyIndex(log, last);
  }

  private static boolean isOneSet(List<PartReference> parts) {
    return !parts.isEmpty()
        && IntStream.range(0, parts.size())
            .allMatch(
                i ->
                    parts.get(i).number() == i + 1
                        && parts.get(i).set().equals(parts.get(0).set()));
  }

  /** A writer stores a key index after the last part. */
  private static boolean endsKeyIndex(EntryLog log, PartReference last) throws IOException {
    for (Iterator<String> names = log.keyIndexes(last.set()); names.hasNext(); ) {
      String name = names.next();
      if (LineageObjectNames.lastPart(name) == last.number()) {
        return log.readKeyIndex(name).authenticate();
      }
    }
    return false;
  }
}
