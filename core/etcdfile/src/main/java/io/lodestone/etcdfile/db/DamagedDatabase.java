package io.lodestone.etcdfile.db;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.Revision;
import io.lodestone.etcdfile.bolt.DamagedBoltFile;
import io.lodestone.etcdfile.bolt.DamagedPage;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads what is left of an etcd database or a snapshot file. Call {@link #readTree} first, then
 * {@link #readStrays} if the tree lacks something. Never writes. Confined to one thread.
 */
@NullMarked
public final class DamagedDatabase implements AutoCloseable {
  private static final List<EtcdBucket> SIDE_STATE =
      List.of(EtcdBucket.AUTH_USERS, EtcdBucket.AUTH_ROLES, EtcdBucket.ALARM, EtcdBucket.MEMBERS);

  private final DamagedBoltFile file;

  /** Receives rows. */
  public interface RowVisitor {
    /**
     * Takes a row.
     *
     * @param overwritten whether the row's value may have been overwritten, while its key is sound
     */
    void row(RevisionRecord row, boolean overwritten) throws IOException;
  }

  /**
   * What the tree of a database still has.
   *
   * @param intact the positions at which it lacks no row, except those that were compacted away
   * @param revision the newest revision that it is known to have had
   * @param hasEnd whether that is certainly its last revision
   * @param searched whether its root was found by a search, and may be that of an older transaction
   * @param sideState empty if any of it is damaged
   */
  public record Tree(
      RangeSet<Revision> intact,
      long revision,
      boolean hasEnd,
      boolean searched,
      Compaction compaction,
      long consistentIndex,
      String clusterVersion,
      Optional<List<SideState>> sideState) {}

  private record Root(Map<ByteString, ByteString> buckets, Compaction compaction, long index) {}

  private DamagedDatabase(DamagedBoltFile file) {
    this.file = file;
  }

  /** Opens any file. */
  public static DamagedDatabase open(Path path) throws IOException {
    return new DamagedDatabase(DamagedBoltFile.open(path));
  }

  /** Visits the rows that the newest readable root reaches; empty if there is no such root. */
  public Optional<Tree> readTree(RowVisitor visitor) throws IOException {
    Optional<DamagedPage> page = file.newestRoot();
    Optional<Root> newest = page.isPresent() ? root(page.get()) : Optional.empty();
    Optional<Root> found = newest.isPresent() ? newest : searchRoot();
    if (found.isEmpty()) {
      file.forgetWalks();
      return Optional.empty();
    }
    Root root = found.get();
    DamagedRows rows = new DamagedRows(visitor, root.compaction().scheduled());
    file.walk(root.buckets().getOrDefault(EtcdBucket.KEY.nameBytes(), ByteString.EMPTY), rows);
    long revision = Math.max(1, Math.max(rows.lastRevision(), root.compaction().scheduled()));
    String version =
        entries(root.buckets(), EtcdBucket.CLUSTER)
            .map(cluster -> cluster.get(EtcdBucket.CLUSTER_VERSION))
            .map(ByteString::toStringUtf8)
            .orElse("");
    Tree tree =
        new Tree(
            rows.intact(revision),
            revision,
            newest.isPresent() && rows.hasEnd(),
            newest.isEmpty(),
            root.compaction(),
            root.index(),
            version,
            sideState(root.buckets()));
    if (tree.searched()) {
      file.forgetWalks();
    }
    return Optional.of(tree);
  }

  /**
   * Visits the rows in leaves that the tree does not reach. They were the cluster's at some time,
   * and may have been compacted away since.
   *
   * @param intact is given the positions at which a leaf lacks no row
   */
  public void readStrays(RowVisitor visitor, Consumer<RangeSet<Revision>> intact)
      throws IOException {
    file.strayLeaves(
        leaf -> {
          List<Revision> first = new ArrayList<>();
          DamagedRows rows =
              new DamagedRows(
                  (row, overwritten) -> {
                    if (first.isEmpty()) {
                      first.add(row.revision());
                    }
                    visitor.row(row, overwritten);
                  },
                  -1);
          rows.leaf(leaf, Optional.empty());
          first.forEach(position -> intact.accept(rows.intactFrom(position)));
        });
  }

  /** Roots of earlier transactions stay in the file until their pages are used again. */
  private Optional<Root> searchRoot() throws IOException {
    Comparator<Root> newer =
        Comparator.comparingLong(Root::index)
            .thenComparingLong(root -> root.compaction().finished());
    AtomicReference<Optional<Root>> best = new AtomicReference<>(Optional.empty());
    file.strayLeaves(
        leaf -> {
          best.set(Stream.of(best.get(), root(leaf)).flatMap(Optional::stream).max(newer));
          file.forgetWalks();
        });
    return Objects.requireNonNull(best.get());
  }

  private Optional<Root> root(DamagedPage page) throws IOException {
    Map<ByteString, ByteString> buckets = new HashMap<>();
    if (!page.hasBuckets() || !addAll(page, buckets)) {
      return Optional.empty();
    }
    return entries(buckets, EtcdBucket.META)
        .filter(meta -> buckets.containsKey(EtcdBucket.KEY.nameBytes()))
        .map(
            meta -> {
              long finished = revision(meta, EtcdBucket.FINISHED_COMPACTION);
              long scheduled = Math.max(finished, revision(meta, EtcdBucket.SCHEDULED_COMPACTION));
              ByteString index = meta.getOrDefault(EtcdBucket.CONSISTENT_INDEX, ByteString.EMPTY);
              return new Root(
                  buckets,
                  new Compaction(scheduled, finished),
                  index.size() == Long.BYTES ? index.asReadOnlyByteBuffer().getLong() : 0);
            });
  }

  private static long revision(Map<ByteString, ByteString> meta, ByteString name) {
    return RevisionBytes.main(meta.getOrDefault(name, ByteString.EMPTY)).orElse(-1L);
  }

  private Optional<List<SideState>> sideState(Map<ByteString, ByteString> buckets)
      throws IOException {
    List<SideState> all = new ArrayList<>();
    Optional<Map<ByteString, ByteString>> auth = entries(buckets, EtcdBucket.AUTH);
    if (auth.isEmpty() || !decode(buckets, EtcdBucket.LEASE, all)) {
      return Optional.empty();
    }
    Optional<ByteString> revision = Optional.ofNullable(auth.get().get(EtcdBucket.AUTH_REVISION));
    if (revision.filter(bytes -> bytes.size() != Long.BYTES).isPresent()) {
      return Optional.empty();
    }
    SideStateReader.auth(Optional.ofNullable(auth.get().get(EtcdBucket.AUTH_ENABLED)), revision)
        .ifPresent(all::add);
    for (EtcdBucket bucket : SIDE_STATE) {
      if (!decode(buckets, bucket, all)) {
        return Optional.empty();
      }
    }
    return Optional.of(all);
  }

  /** Adds the items of a bucket, and returns whether it is whole. */
  private boolean decode(
      Map<ByteString, ByteString> buckets, EtcdBucket bucket, List<SideState> into)
      throws IOException {
    Optional<Map<ByteString, ByteString>> entries = entries(buckets, bucket);
    try {
      for (Map.Entry<ByteString, ByteString> entry : entries.orElse(Map.of()).entrySet()) {
        into.add(SideStateReader.decode(bucket, entry.getKey(), entry.getValue()));
      }
      return entries.isPresent();
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** All entries of a small bucket; empty if it is damaged. A missing bucket has none. */
  private Optional<Map<ByteString, ByteString>> entries(
      Map<ByteString, ByteString> buckets, EtcdBucket bucket) throws IOException {
    Map<ByteString, ByteString> entries = new LinkedHashMap<>();
    AtomicBoolean damaged = new AtomicBoolean();
    ByteString value = buckets.get(bucket.nameBytes());
    if (value != null) {
      file.walk(
          value,
          new DamagedBoltFile.TreeVisitor() {
            @Override
            public void leaf(DamagedPage leaf, Optional<ByteString> firstKey) throws IOException {
              damaged.compareAndSet(false, !addAll(leaf, entries));
            }

            @Override
            public void lost(Optional<ByteString> firstKey) {
              damaged.set(true);
            }
          });
    }
    return damaged.get() ? Optional.empty() : Optional.of(entries);
  }

  /** Adds the entries of a leaf, and returns whether it is whole. */
  private static boolean addAll(DamagedPage leaf, Map<ByteString, ByteString> entries)
      throws IOException {
    ByteString last = ByteString.EMPTY;
    for (int i = 0; i < leaf.count(); i++) {
      Optional<DamagedPage.Element> element = leaf.element(i);
      // The header of a bucket ends with zeros, so those prove nothing in the root.
      if (element.isEmpty()
          || (element.get().overwritten() && !leaf.hasBuckets())
          || SpillingMap.ORDER.compare(last, element.get().key()) >= 0) {
        return false;
      }
      last = element.get().key();
      entries.put(last, element.get().value());
    }
    return leaf.endsCleanly();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
