package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.restore.keys.KeySelection.Rename;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reads the selected keys from a stream, and keeps their final state in a temporary store on disk.
 * So memory does not depend on their number. Confined to one thread; closing it does not delete the
 * directory.
 */
public final class SelectedKeys implements AutoCloseable {
  private static final int PAGE = 256;
  private static final int PAGE_BYTES = 8 << 20;
  private static final ByteString FIRST = ByteString.copyFrom(new byte[] {0});

  private final Engine engine;
  private final EngineView view;
  private final int pageKeys;
  private final KeySelection selection;
  private final Optional<UndoneKeys> undone;
  private final Map<Long, Long> ttls;
  private final Instant at;
  private final SimilarKeys nearest;

  private SelectedKeys(
      Engine engine,
      KeySelection selection,
      Optional<UndoneKeys> undone,
      Map<Long, Long> ttls,
      Instant at,
      SimilarKeys nearest,
      int largestRowBytes) {
    this.pageKeys = Math.max(1, Math.min(PAGE, PAGE_BYTES / largestRowBytes));
    this.nearest = nearest;
    this.engine = engine;
    this.view = engine.view();
    this.selection = selection;
    this.undone = undone;
    this.ttls = ttls;
    this.at = at;
  }

  /**
   * Reads {@code stream} to its end; the caller closes it.
   *
   * @param directory must not exist; needs as much space as the selected keys and their history
   * @param undone if present, only the selected keys of this set are read
   */
  public static SelectedKeys read(
      RevisionStream stream, KeySelection selection, Optional<UndoneKeys> undone, Path directory)
      throws IOException, InterruptedException {
    Reading reading = new Reading(selection, undone, directory);
    try {
      reading.all(stream);
    } finally {
      reading.close();
    }
    return new SelectedKeys(
        Engine.open(directory, EngineOptions.DEFAULT),
        selection,
        undone,
        reading.ttls,
        reading.at,
        reading.nearest,
        reading.largestRowBytes);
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
    KeyRange below = KeyRange.prefix(prefix);
    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(below.start())
            .setRangeEnd(below.end())
            .setLimit(1)
            .setKeysOnly(true)
            .build();
    return view.range(first).getKvsCount() == 0;
  }

  Optional<UndoneKeys> undone() {
    return undone;
  }

  KeySelection selection() {
    return selection;
  }

  /** The main revision at which the keys had this state. */
  public long revision() {
    return view.revision();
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
    RangeResponse found = view.range(RangeRequest.newBuilder().setKey(key).build());
    return found.getKvsList().stream().findFirst();
  }

  /** The next keys after {@code last}, in ascending order; empty at the end. */
  List<KeyValue> after(Optional<ByteString> last) {
    return view.keysFrom(last.map(key -> key.concat(FIRST)).orElse(FIRST), pageKeys);
  }

  @Override
  public void close() {
    view.close();
    engine.close();
  }

  /** Turns base and tail into one base that has the selected rows only. */
  private static final class Reading implements AutoCloseable {

    private final KeySelection selection;
    private final SimilarKeys nearest;
    private final Path directory;
    private final Optional<UndoneKeys> undone;
    private final Map<Long, Long> ttls = new HashMap<>();
    private Optional<EngineSink> sink = Optional.empty();
    private Optional<BaseStart> base = Optional.empty();
    private Instant at = Instant.EPOCH;
    private long revision;

    private int largestRowBytes = 1;

    private Reading(KeySelection selection, Optional<UndoneKeys> undone, Path directory) {
      this.selection = selection;
      this.nearest = new SimilarKeys(selection);
      this.directory = directory;
      this.undone = undone;
    }

    private void all(RevisionStream stream) throws IOException, InterruptedException {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        take(item);
      }
      if (sink.isEmpty() || revision == 0) {
        throw new LodestoneException(
            "the source has no complete base", "choose another source, or an earlier point");
      }
      EngineSink whole = sink.get();
      whole.accept(base.orElseThrow());
      whole.accept(Compaction.NEVER);
      whole.accept(new Complete(revision, at));
      whole.commit();
    }

    private void take(StreamItem item) throws IOException {
      if (item instanceof RevisionRecord row) {
        take(row);
      } else if (item instanceof Complete mark) {
        revision = mark.revision();
        at = mark.at();
      } else if (item instanceof LeaseState lease) {
        ttls.put(lease.id().value(), lease.grantedTtlSeconds());
      } else if (item instanceof LeaseGone gone) {
        ttls.remove(gone.id().value());
      } else if (item instanceof BaseStart start) {
        begin(start);
      }
    }

    /**
     * Stores a row if it is selected. At the end, the sink removes the rows of an incomplete
     * revision.
     */
    private void take(RevisionRecord row) throws IOException {
      if (selection.contains(row.key()) && (undone.isEmpty() || undone.get().contains(row.key()))) {
        largestRowBytes = Math.max(largestRowBytes, row.value().size());
        sink.orElseThrow().acceptAhead(row);
      } else {
        nearest.add(row.key());
      }
    }

    private void begin(BaseStart start) throws IOException {
      close();
      ttls.clear();
      revision = 0;
      sink = Optional.of(new EngineSink(directory, StoreImportOptions.EXACT));
      start.prefix().ifPresent(selection::requireBelow);
      base = Optional.of(new BaseStart(start.origin(), start.capturedAt(), start.reason()));
    }

    @Override
    public void close() throws IOException {
      if (sink.isPresent()) {
        sink.get().close();
      }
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
