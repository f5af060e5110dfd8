package io.lodestone.repository.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which {@linkplain IndexedBlock blocks} have a key. Its keys are sorted and cut into pages,
 * and a directory names the first key of each page. So a search for a range reads the directory and
 * one or two pages. {@code docs/formats/repository.md} has the bytes. Holds the directory. Confined
 * to one thread.
 */
@NullMarked
public final class SortedIndex {
  /** Longer keys are cut. A key of this length stands for all that begin with it. */
  private static final int MAX_KEY_BYTES = 256;

  private final String name;
  private final RangedObject.Source content;
  private final int overheadBytes;
  private final List<IndexedBlock> blocks = new ArrayList<>();
  private final List<Page> pages = new ArrayList<>();

  private record Page(ByteString firstKey, Extent extent) {}

  /** Receives a key as it is stored, and the numbers of its blocks, which it must not keep. */
  public interface KeyVisitor {
    void key(byte[] key, BitSet blocks);
  }

  private interface Decoder {
    void decode(CodedInputStream in) throws IOException;
  }

  private SortedIndex(String name, RangedObject.Source content, int overheadBytes) {
    this.name = name;
    this.content = content;
    this.overheadBytes = overheadBytes;
  }

  /** Reads the directory; throws a CorruptDataException if it is damaged. */
  public static SortedIndex open(RangedObject<SortedIndexHeader> object) throws IOException {
    return new SortedIndex(object.name(), object::content, object.overheadBytes())
        .readDirectory(object.header());
  }

  /** The same for an index that was read whole. */
  public static SortedIndex open(OpenedObject<SortedIndexHeader> object) throws IOException {
    ByteString all = OpenedObject.document(object);
    RangedObject.Source content =
        extent ->
            all.substring(Math.min(extent.from(), all.size()), Math.min(extent.to(), all.size()));
    return new SortedIndex(object.name(), content, 0).readDirectory(object.header());
  }

  private SortedIndex readDirectory(SortedIndexHeader header) throws IOException {
    if (!header.name().equals(name)) {
      throw CorruptionErrors.corrupt(
          name, 0, "this is " + header.name() + ", not what its name says");
    }
    long room = Math.min(header.content().bytes(), SealedObject.MAX_BYTES) - Integer.BYTES;
    int length =
        room < 0 ? -1 : content.read(new Extent(0, Integer.BYTES)).asReadOnlyByteBuffer().getInt();
    if (length < 0 || length > room) {
      throw CorruptionErrors.corrupt(name, 0, "its directory has " + length + " bytes");
    }
    Extent directory = new Extent(Integer.BYTES, Integer.BYTES + length);
    decode(content.read(directory), in -> readDirectory(in, directory.to(), room + Integer.BYTES));
    return this;
  }

  /** Returns a key as an index stores it. */
  public static byte[] cut(ByteString key) {
    return key.substring(0, Math.min(key.size(), MAX_KEY_BYTES)).toByteArray();
  }

  private void readDirectory(CodedInputStream in, int pagesOffset, long end) throws IOException {
    for (int left = in.readUInt32(); left > 0; left--) {
      blocks.add(IndexedBlock.readFrom(in));
    }
    for (int from = pagesOffset; !in.isAtEnd(); ) {
      Page page = new Page(in.readBytes(), new Extent(from, from + in.readUInt32()));
      if (page.extent.to() > end) {
        throw new IllegalArgumentException("a page lies beyond the end");
      }
      pages.add(page);
      from = page.extent.to();
    }
  }

  /** The blocks, in the order of their content. */
  public List<IndexedBlock> blocks() {
    return blocks;
  }

  /** Returns the numbers of the blocks that a search has to read. */
  public BitSet find(KeySearch search) throws IOException {
    BitSet inTime = new BitSet();
    for (int i = 0; i < blocks.size(); i++) {
      IndexedBlock block = blocks.get(i);
      inTime.set(
          i, block.records() > 0 && search.overlaps(block.firstRevision(), block.lastRevision()));
    }
    if (inTime.isEmpty() || !search.isSelective()) {
      return inTime;
    }
    BitSet found = new BitSet();
    visit(
        Optional.of(search.keys().orElseThrow().cutTo(MAX_KEY_BYTES)),
        (key, ofKey) -> {
          ofKey.and(inTime);
          if (search.newestOnly() && key.length < MAX_KEY_BYTES) {
            clearSuperseded(ofKey, search.lastRevision());
          }
          found.or(ofKey);
        });
    return found;
  }

  /** Clears the blocks of a key before the last one that certainly has it up to a revision. */
  private void clearSuperseded(BitSet ofKey, long revision) {
    int newest = ofKey.length() - 1;
    while (newest >= 0 && blocks.get(newest).lastRevision() > revision) {
      newest = ofKey.previousSetBit(newest - 1);
    }
    ofKey.clear(0, Math.max(0, newest));
  }

  /** Visits some keys, or all of them, in order. Reads only the pages that may have them. */
  public void visit(Optional<KeyRanges> keys, KeyVisitor visitor) throws IOException {
    List<Extent> needed = new ArrayList<>();
    for (int i = 0; i < pages.size(); i++) {
      Optional<byte[]> end =
          i + 1 < pages.size()
              ? Optional.of(pages.get(i + 1).firstKey.toByteArray())
              : Optional.empty();
      if (keys.isEmpty() || keys.get().overlaps(pages.get(i).firstKey.toByteArray(), end)) {
        needed.add(pages.get(i).extent);
      }
    }
    for (Extent request : Extent.join(needed, overheadBytes)) {
      ByteString bytes = content.read(request);
      for (Extent page : needed) {
        if (request.contains(page)) {
          decode(request.slice(bytes, page), in -> readPage(in, keys, visitor));
        }
      }
    }
  }

  private void readPage(CodedInputStream in, Optional<KeyRanges> keys, KeyVisitor visitor)
      throws IOException {
    byte[] key = {};
    BitSet ofKey = new BitSet();
    while (!in.isAtEnd()) {
      int shared = in.readUInt32();
      byte[] rest = in.readByteArray();
      if (shared < 0 || shared > key.length) {
        throw new IllegalArgumentException("a key shares " + shared + " bytes");
      }
      key = Arrays.copyOf(key, shared + rest.length);
      System.arraycopy(rest, 0, key, shared, rest.length);
      ofKey.clear();
      for (int block = -1, step = in.readUInt32(); step != 0; step = in.readUInt32()) {
        if (step < 0 || step >= blocks.size() - block) {
          throw new IllegalArgumentException("a key is in no block");
        }
        block += step;
        ofKey.set(block);
      }
      if (keys.isEmpty() || keys.get().contains(key)) {
        visitor.key(key, ofKey);
      }
    }
  }

  private void decode(ByteString packed, Decoder decoder) throws IOException {
    ZstdLibrary.load();
    try {
      byte[] bytes = packed.toByteArray();
      long length = bytes.length == 0 ? -1 : Zstd.getFrameContentSize(bytes);
      if (length < 0 || length > CompressedFrames.MAX_PLAIN_BYTES) {
        throw new IllegalArgumentException("a page of " + length + " bytes");
      }
      decoder.decode(CodedInputStream.newInstance(Zstd.decompress(bytes, (int) length)));
    } catch (ZstdException
        | InvalidProtocolBufferException
        | IllegalArgumentException
        | DateTimeException
        | ArithmeticException e) {
      throw CorruptionErrors.corrupt(name, 0, "a page or its directory is invalid", e);
    }
  }
}
