package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.restore.keys.KeySelection.Rename;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reads the selected keys from a stream, and keeps their final state in a map that spills to disk.
 * So memory does not depend on their number. Confined to one thread; closing it does not delete the
 * directory.
 */
public final class SelectedKeys implements AutoCloseable {
  private static final int PAGE = 256;
  private static final int PAGE_BYTES = 8 << 20;
  private static final int MEMORY_BYTES = 8 << 20;
  private static final ByteString FIRST = ByteString.copyFrom(new byte[] {0});

  /** Stands for a deletion among the rows of an incomplete revision. */
  private static final ByteString DELETED = ByteString.copyFrom(new byte[] {0});

  private final KeySelection selection;
  private final Optional<UndoneKeys> undone;
  private final Path directory;
  private final SimilarKeys nearest;
  private final Map<Long, Long> ttls = new HashMap<>();
  private SpillingMap rows;

  /** The changes of a revision after the base that is not complete yet. */
  private Optional<SpillingMap> incomplete = Optional.empty();

  private Instant at = Instant.EPOCH;
  private long revision;

  private SelectedKeys(KeySelection selection, Optional<UndoneKeys> undone, Path directory) {
    this.selection = selection;
    this.undone = undone;
    this.directory = directory;
    this.nearest = new SimilarKeys(selection);
    this.rows = new SpillingMap(directory, MEMORY_BYTES);
  }

  /**
   * Reads {@code stream} to its end; the caller closes it.
   *
   * @param directory needs as much space as the selected keys and their history
   * @param undone if present, only the selected keys of this set are read
   */
  public static SelectedKeys read(
      RevisionStream stream, KeySelection selection, Optional<UndoneKeys> undone, Path directory)
      throws IOException, InterruptedException {
    SelectedKeys keys = new SelectedKeys(selection, undone, directory);
    try {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        keys.take(item);
      }
      if (keys.revision == 0) {
        throw new LodestoneException(
            "the source has no complete base", "choose another source, or an earlier point");
      }
      return keys;
    } catch (IOException | InterruptedException | RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  private void take(StreamItem item) throws IOException {
    if (item instanceof RevisionRecord row) {
      take(row);
    } else if (item instanceof Complete mark) {
      complete(mark);
    } else if (item instanceof LeaseState lease) {
      ttls.put(lease.id().value(), lease.grantedTtlSeconds());
    } else if (item instanceof LeaseGone gone) {
      ttls.remove(gone.id().value());
    } else if (item instanceof BaseStart start) {
      start.prefix().ifPresent(selection::requireBelow);
      close();
      rows = new SpillingMap(directory, MEMORY_BYTES);
      ttls.clear();
      revision = 0;
    }
  }

  private void take(RevisionRecord row) throws IOException {
    ByteString key = row.key();
    if (key.isEmpty()) {
      return; // the row of a revision bump
    }
    if (!selection.contains(key) || (undone.isPresent() && !undone.get().contains(key))) {
      nearest.add(key);
      return;
    }
    ByteString value = row.tombstone() ? DELETED : ByteString.copyFrom(row.value().toByteArray());
    if (revision == 0) {
      apply(ByteString.copyFrom(key.toByteArray()), value);
      return;
    }
    if (incomplete.isEmpty()) {
      incomplete = Optional.of(new SpillingMap(directory, MEMORY_BYTES));
    }
    incomplete.get().put(ByteString.copyFrom(key.toByteArray()), value);
  }

  private void apply(ByteString key, ByteString value) throws IOException {
    if (value.equals(DELETED)) {
      rows.remove(key);
    } else {
      rows.put(key, value);
    }
  }

  private void complete(Complete mark) throws IOException {
    if (incomplete.isPresent()) {
      try (SpillingMap changes = incomplete.get()) {
        for (EntryCursor change = changes.entries(KeyRange.all()); change.next(); ) {
          apply(
              ByteString.copyFrom(change.key().toByteArray()),
              ByteString.copyFrom(change.value().toByteArray()));
        }
      }
      incomplete = Optional.empty();
    }
    revision = mark.revision();
    at = mark.at();
  }

  /** Whether {@link #requireAll} fails for a selected name. */
  public boolean hasEmptyName(boolean emptyPrefixes) {
    return selection.keys().stream().anyMatch(key -> get(key).isEmpty())
        || (!emptyPrefixes
            && selection.prefixes().stream().anyMatch(one -> !one.isEmpty() && isEmptyBelow(one)));
  }

  /** Reads a stream with more keys than the first, for the message of {@link #requireAll}. */
  public void findSimilarIn(RevisionStream stream) throws IOException, InterruptedException {
    for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
      if (item instanceof RevisionRecord row && !selection.contains(row.key())) {
        nearest.add(row.key());
      }
    }
  }

  /**
   * Fails if a selected name or the beginning of a renaming matches no key: probably it was
   * mistyped. The message names a key that does exist.
   *
   * @param emptyPrefixes whether a prefix may have had no keys
   */
  public void requireAll(boolean emptyPrefixes) {
    for (ByteString key : selection.keys()) {
      if (get(key).isEmpty()) {
        throw nearest.missing("there is no key " + KeyText.of(key), key, revision());
      }
    }
    for (ByteString prefix : selection.prefixes()) {
      if (!emptyPrefixes && !prefix.isEmpty() && isEmptyBelow(prefix)) {
        throw nearest.missing("no key begins with " + KeyText.of(prefix), prefix, revision());
      }
    }
    for (Rename rename : selection.renames()) {
      if (isEmptyBelow(rename.from()) && !after(Optional.empty()).isEmpty()) {
        throw new KeyNotFoundException(
            "none of the selected keys begins with "
                + KeyText.of(rename.from())
                + ", which was to be renamed to "
                + KeyText.of(rename.to()),
            "the first of them is " + KeyText.of(after(Optional.empty()).get(0).getKey()));
      }
    }
  }

  private boolean isEmptyBelow(ByteString prefix) {
    return page(KeyRange.prefix(prefix), 1).isEmpty();
  }

  Optional<UndoneKeys> undone() {
    return undone;
  }

  KeySelection selection() {
    return selection;
  }

  /** The main revision at which the keys had this state. */
  public long revision() {
    return revision;
  }

  /** A time at which the source had that revision. */
  public Instant at() {
    return at;
  }

  /** The granted TTL of {@code lease}, in seconds; empty if the source did not know the lease. */
  OptionalLong grantedTtl(LeaseId lease) {
    Long ttl = ttls.get(lease.value());
    return ttl == null ? OptionalLong.empty() : OptionalLong.of(ttl);
  }

  Optional<KeyValue> get(ByteString key) {
    try {
      Optional<ByteString> row = rows.get(key);
      return row.isEmpty() ? Optional.empty() : Optional.of(KeyValue.parseFrom(row.get()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The next keys after {@code last}, in ascending order; empty at the end. */
  List<KeyValue> after(Optional<ByteString> last) {
    return page(new KeyRange(last.map(key -> key.concat(FIRST)).orElse(FIRST), FIRST), PAGE);
  }

  private List<KeyValue> page(KeyRange range, int most) {
    List<KeyValue> page = new ArrayList<>();
    long bytes = 0;
    try {
      EntryCursor entry = rows.entries(range);
      while (page.size() < most && bytes < PAGE_BYTES && entry.next()) {
        ByteString row = entry.value();
        bytes += row.size();
        page.add(KeyValue.parseFrom(row));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return page;
  }

  @Override
  public void close() throws IOException {
    try {
      if (incomplete.isPresent()) {
        incomplete.get().close();
      }
    } finally {
      incomplete = Optional.empty();
      rows.close();
    }
  }

  /**
   * For each name that selects nothing, finds the existing key with the longest common beginning,
   * for the error message. Confined to one thread.
   */
  private static final class SimilarKeys {
    private final Map<ByteString, ByteString> nearest = new HashMap<>();

    SimilarKeys(KeySelection selection) {
      Stream.concat(selection.keys().stream(), selection.prefixes().stream())
          .forEach(name -> nearest.put(name, ByteString.EMPTY));
    }

    void add(ByteString key) {
      nearest.replaceAll(
          (name, best) -> common(name, key) > common(name, best) || best.isEmpty() ? key : best);
    }

    private static int common(ByteString one, ByteString other) {
      int most = Math.min(one.size(), other.size());
      int length = 0;
      while (length < most && one.byteAt(length) == other.byteAt(length)) {
        length++;
      }
      return length;
    }

    /** The failure for a name that matches no key. */
    LodestoneException missing(String what, ByteString name, long revision) {
      ByteString near = nearest.getOrDefault(name, ByteString.EMPTY);
      return new KeyNotFoundException(
          what + " at revision " + revision,
          near.isEmpty()
              ? "choose an earlier point, if it was deleted"
              : "the nearest key is "
                  + KeyText.of(near)
                  + "; choose an earlier point, if it was deleted");
    }
  }
}
