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
import io.lodestone.client.EtcdConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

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
 */
final class LevelScan {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /** The first possible key. As the end of a range, it means that there is no end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  /** The bytes at which buckets begin. */
  private static final ByteString CUTS =
      ByteString.copyFromUtf8("-./0123456789:AINU[abcdefghijklmnopqrstuvwxyz{");

  /** A bucket with no more keys than this may be counted again for each of its entries. */
  private static final int SMALL = 2000;

  /** How many bytes of a name a large bucket is cut along, at most. */
  private static final int DEEPEST_CUT = 48;

  /** Keys to ask for after a folder, since most of them will be in the next folder. */
  private static final int KEYS_AFTER_FOLDER = 4;

  private final EtcdConnection cluster;
  private final KeyTree tree;
  private final ByteString prefix;
  private final int size;
  private final List<TreeEntry> entries = new ArrayList<>();

  /** All keys before this one are listed. */
  private ByteString cursor = ZERO;

  /** The revision of the first response; 0 before it. */
  private long revision;

  /** The keys in [from, end). If there is a landmark, only those up to it are asked for. */
  private record Bucket(ByteString from, ByteString end, Optional<ByteString> landmark) {}

  LevelScan(EtcdConnection cluster, KeyTree tree, ByteString prefix, int size) {
    this.cluster = cluster;
    this.tree = tree;
    this.prefix = prefix;
    this.size = size;
  }

  TreeLevel from(ByteString first) {
    KeyRange range = KeyRange.prefix(prefix);
    cursor = Collections.max(List.of(range.start(), first), ORDER);
    scan(range.end(), prefix.size());
    return TreeLevel.page(revision, entries, size);
  }

  /** Lists the keys from the cursor to {@code end}, whose first {@code depth} bytes are equal. */
  private void scan(ByteString end, int depth) {
    if (!wants(end)) {
      return;
    }
    List<Bucket> buckets = buckets(end, depth);
    List<RangeResponse> answers = probe(buckets);
    for (int i = 0; i < buckets.size() && wants(buckets.get(i).end()); i++) {
      Bucket bucket = buckets.get(i);
      list(bucket, answers.get(i), depth);
      skipTo(bucket.end());
    }
  }

  private List<Bucket> buckets(ByteString end, int depth) {
    List<Bucket> buckets = new ArrayList<>();
    ByteString from = cursor;
    for (int i = 0; i < CUTS.size(); i++) {
      ByteString cut = cursor.substring(0, depth).concat(CUTS.substring(i, i + 1));
      if (ORDER.compare(from, cut) < 0 && isBefore(cut, end)) {
        buckets.add(bucket(from, cut));
        from = cut;
      }
    }
    buckets.add(bucket(from, end));
    return buckets;
  }

  private Bucket bucket(ByteString from, ByteString end) {
    return new Bucket(from, end, tree.landmarkFrom(from).filter(key -> isBefore(key, end)));
  }

  private void list(Bucket bucket, RangeResponse first, int depth) {
    if (first.getKvsCount() == 0) {
      if (bucket.landmark().isPresent()) {
        tree.forget(bucket.landmark().get());
        skipTo(bucket.landmark().get().concat(ZERO));
        scan(bucket.end(), depth);
      }
      return;
    }
    KeyValue key = first.getKvs(0);
    add(key);
    if (bucket.landmark().isPresent() || first.getCount() > SMALL) {
      tree.remember(key.getKey());
      listLarge(bucket.end(), depth);
    } else if (first.getMore()) {
      listSmall(bucket.end());
    }
  }

  private void listLarge(ByteString end, int depth) {
    ByteString last = lastEntry().path();
    for (int shared = deepestCut(last); shared > depth; shared--) {
      ByteString nearEnd = KeyRange.prefix(last.substring(0, shared)).end();
      scan(nearEnd, shared);
      skipTo(nearEnd);
    }
    scan(end, depth);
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

  private void listSmall(ByteString end) {
    boolean more = true;
    while (more && wants(end)) {
      int limit = lastEntry().folder() ? KEYS_AFTER_FOLDER : size + 1 - entries.size();
      RangeResponse page = cluster.read(KVGrpc.getRangeMethod(), request(cursor, end, limit));
      page.getKvsList().forEach(this::add);
      more = page.getMore();
    }
  }

  private List<RangeResponse> probe(List<Bucket> buckets) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    for (Bucket bucket : buckets) {
      ByteString end = bucket.landmark().map(key -> key.concat(ZERO)).orElse(bucket.end());
      all.addSuccessBuilder().setRequestRange(request(bucket.from(), end, 1));
    }
    try {
      TxnResponse answer = cluster.read(KVGrpc.getTxnMethod(), all.build());
      revision = revision == 0 ? answer.getHeader().getRevision() : revision;
      return answer.getResponsesList().stream().map(ResponseOp::getResponseRange).toList();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.TOO_MANY_OPERATIONS || buckets.size() == 1) {
        throw e;
      }
      return Lists.partition(buckets, buckets.size() / 2).stream()
          .flatMap(half -> probe(half).stream())
          .toList();
    }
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
