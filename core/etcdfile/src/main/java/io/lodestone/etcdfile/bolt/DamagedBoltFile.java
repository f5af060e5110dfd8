package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is left of a bbolt file: the trees as far as their pages are whole, and the leaves
 * that no tree reaches. Visits each page once at most in a tree, so damage cannot make it loop.
 * Never writes. Confined to one thread.
 */
@NullMarked
public final class DamagedBoltFile implements AutoCloseable {
  /** etcd's values are far smaller. */
  static final int MAX_ELEMENT_BYTES = 16 << 20;

  private static final List<Integer> USUAL_PAGE_SIZES = List.of(4 << 10, 16 << 10, 64 << 10);
  private static final int MOST_MISPLACED = 100_000;

  private final RawFile file;
  private final int pageSize;
  private final Optional<BoltMeta> newest;
  private final int pages;
  private final BitSet reached = new BitSet();

  /** The places of pages that lie elsewhere than their header says; read when first needed. */
  private @Nullable Map<Long, Long> misplaced;

  /** Receives the leaves of a tree in order, and the places at which some are lost. */
  public interface TreeVisitor {
    /**
     * Takes the next leaf.
     *
     * @param firstKey the key with which the leaf must begin; empty if it is the only one
     */
    void leaf(DamagedPage leaf, Optional<ByteString> firstKey) throws IOException;

    /** Reports that the keys from {@code firstKey} up to the next leaf are lost. */
    void lost(Optional<ByteString> firstKey);
  }

  /** Receives leaves in the order of the file. */
  public interface LeafVisitor {
    void leaf(DamagedPage leaf) throws IOException;
  }

  private DamagedBoltFile(RawFile file, int pageSize, Optional<BoltMeta> newest) {
    this.file = file;
    this.pageSize = pageSize;
    this.newest = newest;
    this.pages = (int) Math.min(Integer.MAX_VALUE, (file.size() + pageSize - 1) / pageSize);
  }

  /** Opens any file. */
  public static DamagedBoltFile open(Path path) throws IOException {
    RawFile file = RawFile.open(path);
    try {
      List<BoltMeta> metas = new MetaFinder(file).valid();
      Optional<BoltMeta> newest =
          metas.stream().max(Comparator.comparing(BoltMeta::txid)).filter(any -> metas.size() == 2);
      int pageSize = metas.isEmpty() ? guessPageSize(file) : metas.get(0).pageSize();
      return new DamagedBoltFile(file, pageSize, newest);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Takes the size at which the first page is found that knows its own number. */
  private static int guessPageSize(RawFile file) throws IOException {
    int smallest = USUAL_PAGE_SIZES.get(0);
    for (long at = smallest; at + smallest <= file.size(); at += smallest) {
      byte[] header = file.read(at, BoltLayout.HEADER_BYTES + BoltLayout.ELEMENT_BYTES);
      long id = BoltLayout.longAt(header, 0);
      for (int size : USUAL_PAGE_SIZES) {
        if (DamagedPage.isLeafOrBranch(header, 0) && id * size == at) {
          return size;
        }
      }
    }
    return smallest;
  }

  /** Returns the root of the last transaction, if both meta pages and that root can be read. */
  public Optional<DamagedPage> newestRoot() throws IOException {
    return newest.isEmpty() ? Optional.empty() : page(newest.get().rootPage());
  }

  /** Visits the tree of a bucket, given by its value in the root. */
  public void walk(ByteString bucket, TreeVisitor visitor) throws IOException {
    if (bucket.size() < BoltLayout.BUCKET_BYTES) {
      visitor.lost(Optional.empty());
      return;
    }
    long root = bucket.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (root != 0) {
      walk(root, Optional.empty(), 0, visitor);
      return;
    }
    Optional<DamagedPage> inline = DamagedPage.inline(bucket);
    if (inline.isPresent()) {
      visitor.leaf(inline.get(), Optional.empty());
    } else {
      visitor.lost(Optional.empty());
    }
  }

  private void walk(long id, Optional<ByteString> firstKey, int depth, TreeVisitor visitor)
      throws IOException {
    Optional<DamagedPage> found =
        id < 0 || id >= pages || reached.get((int) id) || depth > BoltCursor.MAX_DEPTH
            ? Optional.empty()
            : page(id);
    // Another first key means that the page was given to another part of the tree.
    if (found.isEmpty() || (firstKey.isPresent() && !firstKey.equals(keyAt(found.get(), 0)))) {
      visitor.lost(firstKey);
      return;
    }
    reached.set((int) id);
    if (found.get().isLeaf()) {
      visitor.leaf(found.get(), firstKey);
    } else {
      walkChildren(found.get(), firstKey, depth, visitor);
    }
  }

  private void walkChildren(
      DamagedPage branch, Optional<ByteString> firstKey, int depth, TreeVisitor visitor)
      throws IOException {
    List<ByteString> keys = new ArrayList<>();
    for (int i = 0; i < branch.count(); i++) {
      Optional<ByteString> key = keyAt(branch, i);
      if (key.isEmpty() || (i > 0 && SpillingMap.ORDER.compare(keys.get(i - 1), key.get()) >= 0)) {
        visitor.lost(firstKey);
        return;
      }
      keys.add(key.get());
    }
    for (int i = 0; i < keys.size(); i++) {
      walk(branch.child(i), Optional.of(keys.get(i)), depth + 1, visitor);
    }
  }

  private static Optional<ByteString> keyAt(DamagedPage page, int index) throws IOException {
    return page.element(index).map(element -> ByteString.copyFrom(element.key().toByteArray()));
  }

  /** Counts all pages as stray again, since an outdated tree may lead to any of them. */
  public void forgetWalks() {
    reached.clear();
  }

  /**
   * Visits the leaves that no {@link #walk} has reached: freed ones, and those of lost branches.
   */
  public void strayLeaves(LeafVisitor visitor) throws IOException {
    for (long place = 0; place < pages; place++) {
      OptionalLong id = idAt(place);
      if (id.isPresent() && (id.getAsLong() >= pages || !reached.get((int) id.getAsLong()))) {
        Optional<DamagedPage> page = page(id.getAsLong(), place).filter(DamagedPage::isLeaf);
        if (page.isPresent()) {
          visitor.leaf(page.get());
        }
      }
    }
  }

  private Optional<DamagedPage> page(long id) throws IOException {
    if (id < 0 || id >= pages) {
      return Optional.empty();
    }
    Long place = idAt(id).equals(OptionalLong.of(id)) ? Long.valueOf(id) : misplaced().get(id);
    return place == null ? Optional.empty() : page(id, place);
  }

  /** A page that was swapped has left its overflow where it was. */
  private Optional<DamagedPage> page(long id, long place) throws IOException {
    byte[] first = readAtMost(place * pageSize, pageSize);
    return DamagedPage.of(
        (offset, length) -> {
          if (offset + length <= first.length) {
            return Arrays.copyOfRange(first, (int) offset, (int) offset + length);
          }
          byte[] all = readAtMost(id * pageSize + offset, length);
          if (offset < first.length && all.length >= first.length - offset) {
            System.arraycopy(first, (int) offset, all, 0, first.length - (int) offset);
          }
          return all;
        },
        pageSize);
  }

  private Map<Long, Long> misplaced() throws IOException {
    if (misplaced == null) {
      Map<Long, Long> places = new HashMap<>();
      for (long place = 0; place < pages && places.size() < MOST_MISPLACED; place++) {
        long id = idAt(place).orElse(place);
        if (id != place) {
          places.put(id, place);
        }
      }
      misplaced = places;
    }
    return misplaced;
  }

  private OptionalLong idAt(long place) throws IOException {
    byte[] header =
        readAtMost(place * pageSize, BoltLayout.HEADER_BYTES + BoltLayout.ELEMENT_BYTES);
    return DamagedPage.isLeafOrBranch(header, 0) && BoltLayout.longAt(header, 0) >>> 31 == 0
        ? OptionalLong.of(BoltLayout.longAt(header, 0))
        : OptionalLong.empty();
  }

  private byte[] readAtMost(long offset, int length) throws IOException {
    return file.read(offset, (int) Math.max(0, Math.min(length, file.size() - offset)));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
