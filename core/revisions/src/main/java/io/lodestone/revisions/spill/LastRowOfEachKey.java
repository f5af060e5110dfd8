package io.lodestone.revisions.spill;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the last row of each key among some rows of a history. The caller adds the rows one after
 * another, and gets the numbers of the rows that are the last of their key. A last row is left out
 * if the caller has added it as a deletion. Keys are told apart by 128 bits of a keyed hash.
 * Confined to one thread.
 *
 * <p>Memory holds one bit for each row, and up to 6 MiB of hashes. More hashes go to a temporary
 * file, with up to 24 bytes for each row. At the end, the file is read in shares. Each share has
 * the rows of some of the keys.
 */
public final class LastRowOfEachKey implements AutoCloseable {
  private static final int SHARES = 256;
  private static final int SHARE_SHIFT = 56;
  private static final int WORDS = 3;
  private static final int RUN_ROWS = 1 << 18;
  private static final int GROWTH = 16;

  /** Keeps chosen keys from crowding into one share. */
  private final long salt = new SecureRandom().nextLong();

  private final Path directory;
  private final int runRows;
  private long[] rows = new long[0];
  private int inMemory;
  private int count;
  private long foundBytes;

  private final List<int[]> runs = new ArrayList<>();
  private FileChannel spool;

  /**
   * @param directory where the temporary file is made, if one is needed
   */
  public LastRowOfEachKey(Path directory) {
    this(directory, RUN_ROWS);
  }

  LastRowOfEachKey(Path directory, int runRows) {
    this.directory = directory;
    this.runRows = runRows;
  }

  /** Takes the next row; {@code live} is false if the row deletes its key. */
  public void add(ByteString key, boolean live) throws IOException {
    add(key, live, 0);
  }

  /** The same for a row whose size counts towards {@link #foundBytes}. */
  public void add(ByteString key, boolean live, int sizeBytes) throws IOException {
    if (count == Integer.MAX_VALUE) {
      throw new LodestoneException(
          "cannot scan more than " + count + " rows at once",
          "ask for fewer keys, or for a point closer to a base");
    }
    if (inMemory == runRows) {
      spill();
    }
    int at = WORDS * inMemory++;
    if (at == rows.length) {
      rows = Arrays.copyOf(rows, WORDS * Math.min(runRows, GROWTH * inMemory));
    }
    ByteBuffer hash = hash(key);
    rows[at] = hash.getLong();
    rows[at + 1] = hash.getLong();
    rows[at + 2] = (long) sizeBytes << Integer.SIZE | (long) count++ << 1 | (live ? 1 : 0);
  }

  /** Processors have instructions for SHA-256, which makes it faster than SipHash in Java. */
  private ByteBuffer hash(ByteString key) {
    return ByteBuffer.wrap(
        Hashing.sha256().newHasher().putLong(salt).putBytes(key.toByteArray()).hash().asBytes());
  }

  private static int share(long high) {
    return (int) (high >>> SHARE_SHIFT);
  }

  /** Appends the rows in memory to the file, sorted by share. */
  private void spill() throws IOException {
    keepLastOfEachKey();
    if (spool == null) {
      Path file =
          Files.createTempFile(
              PrivateFiles.createDirectories(directory), "lodestone-rows-", ".tmp");
      spool =
          BulkFiles.open(
              file,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    int[] ends = new int[SHARES + 1];
    for (int i = 0; i < inMemory; i++) {
      ends[share(rows[WORDS * i]) + 1]++;
    }
    for (int i = 1; i <= SHARES; i++) {
      ends[i] += ends[i - 1];
    }
    runs.add(ends.clone());
    ByteBuffer sorted = ByteBuffer.allocate(inMemory * WORDS * Long.BYTES);
    LongBuffer words = sorted.asLongBuffer();
    for (int i = 0; i < inMemory; i++) {
      int place = ends[share(rows[WORDS * i])]++;
      words.position(WORDS * place).put(rows, WORDS * i, WORDS);
    }
    write(sorted);
    inMemory = 0;
  }

  /** Without this, all rows of a key that changes often would be in one share, and in memory. */
  private void keepLastOfEachKey() {
    BitSet last = new BitSet(inMemory);
    for (int row : lastOfEachKey(rows, inMemory)) {
      if (row >= 0) {
        last.set(row);
      }
    }
    inMemory = 0;
    for (int row = last.nextSetBit(0); row >= 0; row = last.nextSetBit(row + 1)) {
      System.arraycopy(rows, WORDS * row, rows, WORDS * inMemory++, WORDS);
    }
  }

  private void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      spool.write(bytes);
    }
  }

  /** The numbers of the rows that are the last of their key, and live. */
  public BitSet find() throws IOException {
    BitSet last = new BitSet(count);
    foundBytes = 0;
    if (runs.isEmpty()) {
      mark(last, rows, inMemory);
      return last;
    }
    spill();
    for (int share = 0; share < SHARES; share++) {
      long[] shared = read(share);
      mark(last, shared, shared.length / WORDS);
    }
    return last;
  }

  /** The total size of the rows that {@link #find} has returned. */
  public long foundBytes() {
    return foundBytes;
  }

  private long[] read(int share) throws IOException {
    long total = 0;
    for (int[] run : runs) {
      total += run[share + 1] - run[share];
    }
    long[] shared = new long[Math.toIntExact(WORDS * total)];
    int to = 0;
    long runStart = 0;
    for (int[] run : runs) {
      int words = WORDS * (run[share + 1] - run[share]);
      ByteBuffer piece = ByteBuffer.allocate(words * Long.BYTES);
      read(piece, (runStart + (long) WORDS * run[share]) * Long.BYTES);
      piece.asLongBuffer().get(shared, to, words);
      to += words;
      runStart += (long) WORDS * run[SHARES];
    }
    return shared;
  }

  private void read(ByteBuffer piece, long from) throws IOException {
    long position = from;
    while (piece.hasRemaining()) {
      int read = spool.read(piece, position);
      if (read < 0) {
        throw new IOException("the temporary file in " + directory + " was truncated");
      }
      position += read;
    }
    piece.flip();
  }

  /** Marks the last row of each key among the first {@code size}, whose numbers ascend. */
  private void mark(BitSet last, long[] rows, int size) {
    for (int row : lastOfEachKey(rows, size)) {
      if (row >= 0 && (rows[WORDS * row + 2] & 1) == 1) {
        last.set((int) rows[WORDS * row + 2] >>> 1);
        foundBytes += rows[WORDS * row + 2] >>> Integer.SIZE;
      }
    }
  }

  /** Returns a hash table with the place of each key's last row, and -1 in its empty slots. */
  private static int[] lastOfEachKey(long[] rows, int size) {
    int slots = Math.max(16, Integer.highestOneBit(Math.max(size, 1)) * 4);
    int[] table = new int[slots];
    Arrays.fill(table, -1);
    for (int i = 0; i < size; i++) {
      int slot = (int) rows[WORDS * i + 1] & (slots - 1);
      while (table[slot] >= 0 && !sameKey(rows, table[slot], i)) {
        slot = (slot + 1) & (slots - 1);
      }
      table[slot] = i;
    }
    return table;
  }

  private static boolean sameKey(long[] rows, int left, int right) {
    return rows[WORDS * left] == rows[WORDS * right]
        && rows[WORDS * left + 1] == rows[WORDS * right + 1];
  }

  /** Deletes the temporary file. */
  @Override
  public void close() throws IOException {
    if (spool != null) {
      spool.close();
    }
  }
}
