package io.lodestone.client.tree;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.CountPreference;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.client.EtcdConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds one page of a {@link KeyTree}. Used once.
 *
 * <p>A skip scan would ask for the first key after each folder, and etcd would count all the rest
 * each time. So a range is cut into buckets by the byte at one position, and one transaction asks
 * for the first key and the count of each bucket. Small buckets get the skip scan. A large bucket
 * is cut again along its first key, nearest keys first:
 *
 * <pre>{@code
 * found  app-007/      then  app-008 app-009  |  app-01 .. app-09  |  app-1 .. app-9  |  ...
 * }</pre>
 *
 * <p>A page whose buckets had to be cut again is remembered. The next scan of it confirms all its
 * entries in one transaction, which counts next to nothing.
 */
final class LevelScan {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /** The first possible key. As the end of a range, it means that there is no end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  /** The texts at which buckets begin, after the bytes that their keys share. */
  private static final List<ByteString> ANY_CUTS =
      cuts("-./0123456789:AINU[abcdefghijklmnopqrstuvwxyz{");

  private static final List<ByteString> DIGIT_CUTS = cuts("0123456789:");

  /** These keep words such as {@code persistentvolumes} and {@code pods} apart at the first try. */
  private static final List<ByteString> WORD_CUTS =
      ANY_CUTS.stream()
          .flatMap(
              first ->
                  Stream.concat(
                      Stream.of(first),
                      Character.isLowerCase(first.byteAt(0))
                          ? cuts("eilnoruv").stream().map(first::concat)
                          : Stream.empty()))
          .toList();

  /** etcd's default for {@code --max-txn-ops}. */
  private static final int MOST_OPERATIONS = 128;

  /** A bucket with no more keys than this may be counted again for each of its entries. */
  private static final int SMALL = 2000;

  /** How many bytes of a name a large bucket is cut along, at most. */
  private static final int DEEPEST_CUT = 48;

  /** Keys to ask for after a folder, since most of them will be in the next folder. */
  private static final int KEYS_AFTER_FOLDER = 4;

  /** With more differences from the remembered page, a new scan is cheaper than mending each. */
  private static final int MOST_DIFFERENCES = 8;

  /** After this many single ranges, small buckets with several folders are cut as large ones. */
  private static final int MOST_SKIPS = 6;

  private final EtcdConnection cluster;
  private final Landmarks landmarks;
  private final PageStart page;
  private final ByteString prefix;
  private final int size;
  private final boolean ofThePresent;
  private final List<TreeEntry> entries = new ArrayList<>();

  /** The first key of each entry. */
  private final List<ByteString> firstKeys = new ArrayList<>();

  /** All keys before this one are listed. */
  private ByteString cursor = ZERO;

  /** The revision to read at. For the present, it is 0 until the first response. */
  private long revision;

  private boolean usesTransactions = true;
  private boolean isWorthRemembering;
  private int ranges;

  /** The keys in [from, end). If there is a landmark, only those up to it are asked for. */
  private record Bucket(ByteString from, ByteString end, Optional<ByteString> landmark) {}

  LevelScan(EtcdConnection cluster, Landmarks landmarks, PageStart page, int size, long revision) {
    this.cluster = cluster;
    this.landmarks = landmarks;
    this.page = page;
    this.prefix = page.prefix();
    this.size = size;
    this.revision = revision;
    this.ofThePresent = revision == 0;
  }

  private static List<ByteString> cuts(String letters) {
    return letters
        .chars()
        .mapToObj(letter -> ByteString.copyFromUtf8(Character.toString(letter)))
        .toList();
  }

  TreeLevel list() {
    KeyRange range = KeyRange.prefix(prefix);
    cursor = Collections.max(List.of(range.start(), page.from()), ORDER);
    landmarks.firstKeys(page).ifPresent(this::confirm);
    scan(range.end(), prefix.size());
    if (isWorthRemembering) {
      landmarks.rememberPage(page, firstKeys);
      if (entries.size() > size) {
        landmarks.remember(firstKeys.get(size), 0); // where the next page begins
      }
    }
    return TreeLevel.page(revision, entries, size);
  }

  /**
   * Asks for the first key after each entry of the remembered page, up to the first key of the next
   * entry. If that key is in the next entry, nothing has come between the two.
   */
  private void confirm(List<ByteString> remembered) {
    isWorthRemembering = true;
    List<Bucket> buckets = new ArrayList<>();
    ByteString from = cursor;
    for (ByteString key : remembered) {
      ByteString end = TreeEntry.of(prefix, key, 0).next();
      buckets.add(new Bucket(from, end, Optional.of(key)));
      from = end;
    }
    List<RangeResponse> firsts = probe(buckets);
    int differences = 0;
    for (int i = 0; i < buckets.size() && differences <= MOST_DIFFERENCES; i++) {
      ByteString end = buckets.get(i).end();
      if (wants(end)) {
        firsts.get(i).getKvsList().forEach(this::add);
      }
      if (wants(end)) {
        differences++;
        scan(end, prefix.size());
        skipTo(end);
      }
    }
  }

  /** Lists the keys from the cursor to {@code end}, whose first {@code depth} bytes are equal. */
  private void scan(ByteString end, int depth) {
    List<Bucket> buckets = wants(end) ? buckets(end, depth) : List.of();
    // A page that is nearly full needs only the first buckets, and the others may be large.
    int batch = entries.size() > size * 0.9 ? 2 : buckets.size();
    for (int from = 0; from < buckets.size() && wants(end); from += batch, batch *= 2) {
      list(buckets.subList(from, Math.min(buckets.size(), from + batch)), depth);
    }
  }

  private void list(List<Bucket> buckets, int depth) {
    List<RangeResponse> firsts = probe(buckets);
    Set<ByteString> singleEntries = endsOfSingleEntries(buckets, firsts);
    for (int i = 0; i < buckets.size() && wants(buckets.get(i).end()); i++) {
      Bucket bucket = buckets.get(i);
      if (singleEntries.contains(bucket.end())) {
        add(firsts.get(i).getKvs(0));
      } else {
        list(bucket, firsts.get(i), depth);
      }
      skipTo(bucket.end());
    }
  }

  /** Finds the small buckets that hold one folder and nothing else, by one more probe for all. */
  private Set<ByteString> endsOfSingleEntries(List<Bucket> buckets, List<RangeResponse> firsts) {
    List<Bucket> rests = new ArrayList<>();
    for (int i = 0; i < buckets.size(); i++) {
      RangeResponse first = firsts.get(i);
      if (first.getMore() && !isLarge(buckets.get(i), first)) {
        TreeEntry entry = TreeEntry.of(prefix, first.getKvs(0).getKey(), 0);
        if (entry.folder()) {
          rests.add(new Bucket(entry.next(), buckets.get(i).end(), Optional.empty()));
        }
      }
    }
    List<RangeResponse> seconds = rests.isEmpty() ? List.of() : probe(rests);
    return IntStream.range(0, rests.size())
        .filter(i -> seconds.get(i).getKvsCount() == 0)
        .mapToObj(i -> rests.get(i).end())
        .collect(Collectors.toSet());
  }

  private static boolean isLarge(Bucket bucket, RangeResponse first) {
    return bucket.landmark().isPresent() || first.getCount() > SMALL;
  }

  private List<Bucket> buckets(ByteString end, int depth) {
    List<Bucket> buckets = new ArrayList<>();
    ByteString from = cursor;
    ByteString shared = cursor.substring(0, depth);
    for (ByteString rest : cutsAt(depth)) {
      ByteString cut = shared.concat(rest);
      if (ORDER.compare(from, cut) < 0 && isBefore(cut, end)) {
        buckets.add(bucket(from, cut));
        from = cut;
      }
    }
    buckets.add(bucket(from, end));
    return buckets;
  }

  /**
   * A digit is expected to be followed by other digits. A folder that is known to be large gets
   * finer cuts.
   */
  private List<ByteString> cutsAt(int depth) {
    if (entries.isEmpty()) {
      return landmarks.from(prefix).filter(key -> key.startsWith(prefix)).isPresent()
          ? WORD_CUTS
          : ANY_CUTS;
    }
    ByteString last = lastEntry().path();
    return depth < last.size() && Character.isDigit(last.byteAt(depth)) ? DIGIT_CUTS : ANY_CUTS;
  }

  private Bucket bucket(ByteString from, ByteString end) {
    return new Bucket(from, end, landmarks.from(from).filter(key -> isBefore(key, end)));
  }

  private void list(Bucket bucket, RangeResponse first, int depth) {
    if (first.getKvsCount() == 0) {
      bucket.landmark().ifPresent(missing -> listAfter(missing, bucket.end(), depth));
    } else if (isLarge(bucket, first)) {
      listLarge(first.getKvs(0), first.getCount(), bucket.end(), depth);
    } else {
      add(first.getKvs(0));
      if (first.getMore()) {
        listSmall(bucket.end(), depth);
      }
    }
  }

  /**
   * Looks for the key that has taken the place of a landmark, in ever wider ranges after it. The
   * narrowest range that has a key is cheaper to count than the bucket.
   */
  private void listAfter(ByteString missing, ByteString end, int depth) {
    long weight = landmarks.weight(missing);
    if (ofThePresent) {
      landmarks.forget(missing);
    }
    skipTo(missing.concat(ZERO));
    int deepest = Math.min(missing.size(), prefix.size() + DEEPEST_CUT);
    for (int shared = deepest; shared > depth; shared--) {
      ByteString nearEnd = endOfShared(missing, shared, end);
      List<KeyValue> near =
          wants(nearEnd) ? read(request(cursor, nearEnd, 1)).getKvsList() : List.of();
      if (!near.isEmpty()) {
        listLarge(near.get(0), weight, end, depth);
        return;
      }
      skipTo(nearEnd);
    }
    scan(end, depth);
  }

  private void listLarge(KeyValue first, long weight, ByteString end, int depth) {
    add(first);
    landmarks.remember(first.getKey(), weight);
    listNearestFirst(end, depth);
  }

  private void listNearestFirst(ByteString end, int depth) {
    isWorthRemembering = true;
    ByteString last = lastEntry().path();
    for (int shared = deepestCut(last); shared > depth; shared--) {
      ByteString nearEnd = endOfShared(last, shared, end);
      scan(nearEnd, shared);
      skipTo(nearEnd);
    }
    scan(end, depth);
  }

  /** The end of the keys that share some first bytes with {@code key}, at most {@code end}. */
  private static ByteString endOfShared(ByteString key, int shared, ByteString end) {
    ByteString sharedEnd = KeyRange.prefix(key.substring(0, shared)).end();
    return sharedEnd.equals(ZERO) || !isBefore(sharedEnd, end) ? end : sharedEnd;
  }

  /** Names are expected to differ no later than a byte after the last two did. */
  private int deepestCut(ByteString last) {
    int deepest = Math.min(last.size() - 1, prefix.size() + DEEPEST_CUT);
    if (entries.size() < 2) {
      return deepest;
    }
    ByteString before = entries.get(entries.size() - 2).path();
    int shared = 0;
    while (shared < Math.min(deepest, before.size())
        && before.byteAt(shared) == last.byteAt(shared)) {
      shared++;
    }
    return shared;
  }

  /** A store does not count, so all its buckets look small. */
  private void listSmall(ByteString end, int depth) {
    boolean more = true;
    while (more && wants(end)) {
      if (lastEntry().folder() && ranges >= MOST_SKIPS && usesTransactions) {
        listNearestFirst(end, depth);
        return;
      }
      int limit = lastEntry().folder() ? KEYS_AFTER_FOLDER : size + 1 - entries.size();
      RangeResponse keys = read(request(cursor, end, limit));
      keys.getKvsList().forEach(this::add);
      more = keys.getMore();
    }
  }

  private List<RangeResponse> probe(List<Bucket> buckets) {
    if (usesTransactions) {
      try {
        return Lists.partition(buckets, MOST_OPERATIONS).stream()
            .flatMap(part -> probeAtOnce(part).stream())
            .toList();
      } catch (StoreException e) {
        // An etcd 3.4 that is full refuses even transactions that only read.
        if (e.code() != ErrorCode.TOO_MANY_OPERATIONS && e.code() != ErrorCode.NO_SPACE) {
          throw e;
        }
        usesTransactions = false;
      }
    }
    return buckets.stream().map(bucket -> read(firstKeyOf(bucket))).toList();
  }

  private List<RangeResponse> probeAtOnce(List<Bucket> buckets) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    buckets.forEach(bucket -> all.addSuccessBuilder().setRequestRange(firstKeyOf(bucket)));
    TxnResponse answer = cluster.read(KVGrpc.getTxnMethod(), all.build());
    revision = revision == 0 ? answer.getHeader().getRevision() : revision;
    return answer.getResponsesList().stream().map(ResponseOp::getResponseRange).toList();
  }

  private RangeResponse read(RangeRequest request) {
    ranges++;
    RangeResponse answer = cluster.read(KVGrpc.getRangeMethod(), request);
    revision = revision == 0 ? answer.getHeader().getRevision() : revision;
    return answer;
  }

  private RangeRequest firstKeyOf(Bucket bucket) {
    ByteString end = bucket.landmark().map(key -> key.concat(ZERO)).orElse(bucket.end());
    return request(bucket.from(), end, 1);
  }

  private RangeRequest request(ByteString from, ByteString end, int limit) {
    return CountPreference.skipCount(RangeRequest.newBuilder())
        .setKey(from)
        .setRangeEnd(end)
        .setRevision(revision)
        .setLimit(limit)
        .setKeysOnly(true)
        .setSerializable(true)
        .build();
  }

  private void add(KeyValue key) {
    if (ORDER.compare(key.getKey(), cursor) >= 0) {
      entries.add(TreeEntry.of(prefix, key.getKey(), key.getModRevision()));
      firstKeys.add(key.getKey());
      cursor = lastEntry().next();
    }
  }

  private TreeEntry lastEntry() {
    return entries.get(entries.size() - 1);
  }

  private void skipTo(ByteString end) {
    if (!end.equals(ZERO) && isBefore(cursor, end)) {
      cursor = end;
    }
  }

  /** Whether the page has room, and keys before {@code end} remain to be listed. */
  private boolean wants(ByteString end) {
    return entries.size() <= size && isBefore(cursor, end);
  }

  private static boolean isBefore(ByteString key, ByteString end) {
    return end.equals(ZERO) || ORDER.compare(key, end) < 0;
  }
}
