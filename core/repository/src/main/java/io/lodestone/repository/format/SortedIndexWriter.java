package io.lodestone.repository.format;

import com.github.luben.zstd.ZstdCompressCtx;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.lodestone.repository.format.IndexedBlock.Place;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Builds a {@link SortedIndex}. Holds the keys of its blocks until it is dropped, so its owner
 * begins another once {@link #memoryBytes} is large. Confined to one thread at a time.
 */
@NullMarked
public final class SortedIndexWriter {
  /** The uncompressed size at which a page ends. */
  private static final int PAGE_BYTES = 32 << 10;

  private static final int BUFFER_BYTES = 4 << 10;

  private final List<IndexedBlock> blocks = new ArrayList<>();
  private final List<byte[]> keysOfBlocks = new ArrayList<>();
  private long memoryBytes;

  /** Collects what an index says about one block, whose place is not known yet. */
  public static final class Block {
    private static final int KEY_OVERHEAD_BYTES = 24;

    /**
     * For each key, the length that it shares with the one before, that of the rest, and the rest.
     * An array for each key would crowd the parts out of the young generation.
     */
    private final ByteArrayOutputStream keys = new ByteArrayOutputStream();

    private byte[] lastKey = {};
    private long records;
    private final TimeMarks times = new TimeMarks();
    private long firstRevision;
    private long lastRevision;
    private long memoryBytes = 256;

    /** Takes the block's next item. */
    public void add(StreamItem item) {
      if (item instanceof RevisionRecord record) {
        firstRevision = records == 0 ? record.main() : firstRevision;
        lastRevision = record.main();
        add(SortedIndex.cut(record.key()));
      } else if (item instanceof Complete mark) {
        times.add(mark);
      }
    }

    /** Takes all items of the block that follows this one. */
    public void append(Block next) {
      firstRevision = records == 0 ? next.firstRevision : firstRevision;
      lastRevision = Math.max(lastRevision, next.lastRevision);
      forEachKey(next.keys.toByteArray(), this::add);
      next.times.marks().forEach(times::add);
    }

    private void add(byte[] key) {
      int shared = Math.min(Byte.MAX_VALUE, Math.max(0, Arrays.mismatch(lastKey, key)));
      int rest = key.length - shared;
      keys.write(shared);
      keys.write(rest >> Byte.SIZE);
      keys.write(rest);
      keys.write(key, shared, rest);
      lastKey = key;
      records++;
      memoryBytes += KEY_OVERHEAD_BYTES + key.length;
    }

    private static void forEachKey(byte[] keys, Consumer<byte[]> action) {
      byte[] key = {};
      for (ByteBuffer in = ByteBuffer.wrap(keys); in.hasRemaining(); ) {
        int shared = in.get();
        key = Arrays.copyOf(key, shared + in.getShort());
        in.get(key, shared, key.length - shared);
        action.accept(key);
      }
    }

    /** The memory that its keys take while they are sorted. */
    public long memoryBytes() {
      return memoryBytes;
    }
  }

  private static final class Occurrence {
    final byte[] key;
    final int block;

    Occurrence(byte[] key, int block) {
      this.key = key;
      this.block = block;
    }
  }

  /** Adds the next block, which must not change afterwards. */
  public void add(Place place, Block block) {
    blocks.add(
        new IndexedBlock(
            place, block.records, block.firstRevision, block.lastRevision, block.times.marks()));
    keysOfBlocks.add(block.keys.toByteArray());
    memoryBytes += block.memoryBytes;
  }

  public List<IndexedBlock> blocks() {
    return List.copyOf(blocks);
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  /** Sorts the keys, and returns the index as it is stored under {@code name}. */
  public SealedObject seal(ContentCipher cipher, String name) {
    ZstdLibrary.load();
    try (ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(1).setChecksum(true)) {
      return SealedObject.sortedIndex(cipher, name, content(zstd));
    } catch (IOException e) {
      throw new IllegalStateException("cannot encode an index in memory", e);
    }
  }

  private ByteString content(ZstdCompressCtx zstd) throws IOException {
    ByteString.Output plain = ByteString.newOutput();
    CodedOutputStream directory = CodedOutputStream.newInstance(plain, BUFFER_BYTES);
    directory.writeUInt32NoTag(blocks.size());
    for (IndexedBlock block : blocks) {
      block.writeTo(directory);
    }
    List<Occurrence> sorted = sorted();
    List<ByteString> pages = new ArrayList<>();
    for (int next = 0; next < sorted.size(); ) {
      directory.writeByteArrayNoTag(sorted.get(next).key);
      ByteString.Output page = ByteString.newOutput(PAGE_BYTES);
      next = writePage(sorted, next, CodedOutputStream.newInstance(page, BUFFER_BYTES));
      ByteString packed = pack(zstd, page);
      directory.writeUInt32NoTag(packed.size());
      pages.add(packed);
    }
    directory.flush();
    ByteString packed = pack(zstd, plain);
    return ByteString.copyFrom(ByteBuffer.allocate(Integer.BYTES).putInt(0, packed.size()))
        .concat(packed)
        .concat(ByteString.copyFrom(pages));
  }

  /** The sort is stable, so the blocks of each key ascend. */
  private List<Occurrence> sorted() {
    List<Occurrence> all = new ArrayList<>();
    for (int block = 0; block < blocks.size(); block++) {
      int number = block;
      Block.forEachKey(keysOfBlocks.get(block), key -> all.add(new Occurrence(key, number)));
    }
    all.sort((one, other) -> Arrays.compareUnsigned(one.key, other.key));
    return all;
  }

  /** Writes the keys from {@code first} on until the page is full, and returns where it ends. */
  private static int writePage(List<Occurrence> sorted, int first, CodedOutputStream page)
      throws IOException {
    byte[] before = {};
    int next = first;
    while (next < sorted.size() && page.getTotalBytesWritten() < PAGE_BYTES) {
      byte[] key = sorted.get(next).key;
      int shared = Math.max(0, Arrays.mismatch(before, key));
      page.writeUInt32NoTag(shared);
      page.writeUInt32NoTag(key.length - shared);
      page.writeRawBytes(key, shared, key.length - shared);
      int block = -1;
      for (; next < sorted.size() && Arrays.equals(sorted.get(next).key, key); next++) {
        if (sorted.get(next).block > block) {
          page.writeUInt32NoTag(sorted.get(next).block - block);
          block = sorted.get(next).block;
        }
      }
      page.writeUInt32NoTag(0);
      before = key;
    }
    page.flush();
    return next;
  }

  private static ByteString pack(ZstdCompressCtx zstd, ByteString.Output plain) {
    return ByteString.copyFrom(zstd.compress(plain.toByteString().toByteArray()));
  }
}
