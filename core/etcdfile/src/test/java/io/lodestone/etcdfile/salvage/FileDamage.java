package io.lodestone.etcdfile.salvage;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Damages the pages of a bbolt file as disks do. Confined to one thread. */
final class FileDamage {
  static final int PAGE = 4096;
  private static final int SECTOR = 512;

  private final Original file;
  private final byte[] original;
  private final Random random;
  private final BitSet touched = new BitSet();
  private final List<String> done = new ArrayList<>();
  private byte[] bytes;

  /** The first page of the leaf or branch that each page belongs to. */
  private final int[] heads;

  /** An undamaged file, which remembers where it has which bytes. */
  static final class Original {
    private final byte[] bytes;
    private final String text;
    private final Map<ByteString, List<Integer>> places = new HashMap<>();

    /** Leaves out the zeros that etcd reserves at the end. */
    Original(Path file) throws IOException {
      byte[] all = Files.readAllBytes(file);
      int end = all.length;
      while (all[end - 1] == 0) {
        end--;
      }
      bytes = Arrays.copyOf(all, Math.min(all.length, (end / PAGE + 1) * PAGE));
      text = new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private List<Integer> search(ByteString wanted) {
      String part = wanted.toString(StandardCharsets.ISO_8859_1);
      return IntStream.iterate(text.indexOf(part), at -> at >= 0, at -> text.indexOf(part, at + 1))
          .boxed()
          .toList();
    }
  }

  FileDamage(Original file, Random random) {
    this.file = file;
    this.original = file.bytes;
    this.bytes = original.clone();
    this.random = random;
    this.heads = new int[original.length / PAGE];
    for (int page = 0; page < heads.length; page++) {
      heads[page] = hasHeader(page) || page == 0 ? page : heads[page - 1];
    }
  }

  private boolean hasHeader(int page) {
    return header().getLong(page * PAGE) == page && header().getShort(page * PAGE + 8) != 0;
  }

  private ByteBuffer header() {
    return ByteBuffer.wrap(original).order(ByteOrder.LITTLE_ENDIAN);
  }

  private int overflow(int head) {
    return header().getInt(head * PAGE + 12);
  }

  /** One to three damages. */
  FileDamage atRandom() {
    for (int left = 1 + random.nextInt(3); left > 0 && bytes.length == original.length; left--) {
      switch (random.nextInt(9)) {
        case 0, 1 -> zero(anyPage());
        case 2 -> zero(anyBranch());
        case 3, 4 -> swap(heads[anyPage()], anyPage());
        case 5, 6 -> tear(anyPage());
        case 7 -> zero(0).zero(1);
        default -> cut(random.nextInt(bytes.length));
      }
    }
    return this;
  }

  private int anyPage() {
    int last = heads[heads.length - 1];
    return random.nextInt(Math.min(heads.length, last + overflow(last) + 1));
  }

  private int anyBranch() {
    int[] branches =
        IntStream.range(0, heads.length)
            .filter(page -> hasHeader(page) && header().getShort(page * PAGE + 8) == 1)
            .toArray();
    return branches[random.nextInt(branches.length)];
  }

  @CanIgnoreReturnValue
  FileDamage zero(int page) {
    Arrays.fill(bytes, page * PAGE, (page + 1) * PAGE, (byte) 0);
    touch("zeroed", page);
    return this;
  }

  /** Zeroes every page that has this text. */
  FileDamage zeroPagesWith(String text) {
    places(ByteString.copyFromUtf8(text)).forEach(at -> zero(at / PAGE));
    return this;
  }

  /** Zeroes a sector inside each copy of a long value. */
  FileDamage zeroSectorIn(ByteString value) {
    for (int place : places(value)) {
      int at = (place / SECTOR + 1) * SECTOR;
      Arrays.fill(bytes, at, at + SECTOR, (byte) 0);
      touch("zeroed a sector of", at / PAGE);
    }
    return this;
  }

  /** Adds an intact copy of the page with this value, as one that bbolt has freed. */
  FileDamage addFreedPageWith(ByteString value) {
    int freed = heads.length;
    bytes = Arrays.copyOf(bytes, (freed + 1) * PAGE);
    System.arraycopy(original, places(value).get(0) / PAGE * PAGE, bytes, freed * PAGE, PAGE);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(freed * PAGE, freed);
    return this;
  }

  private void swap(int one, int other) {
    if (touched.get(one) || touched.get(other)) {
      return;
    }
    System.arraycopy(original, one * PAGE, bytes, other * PAGE, PAGE);
    System.arraycopy(original, other * PAGE, bytes, one * PAGE, PAGE);
    touch("swapped", one);
    touch("with", other);
  }

  /** Nothing can tell other garbage than zeros from the middle of a long value. */
  private void tear(int page) {
    byte[] rest = new byte[SECTOR * (1 + random.nextInt(PAGE / SECTOR - 1))];
    boolean garbage = random.nextBoolean() && hasHeader(page) && overflow(page) == 0;
    if (garbage) {
      random.nextBytes(rest);
    }
    System.arraycopy(rest, 0, bytes, (page + 1) * PAGE - rest.length, rest.length);
    touch((garbage ? "garbled " : "zeroed ") + rest.length + " bytes of", page);
  }

  private void cut(int length) {
    bytes = Arrays.copyOf(bytes, length);
    touched.set(length / PAGE, heads.length + 1);
    done.add("cut at " + length);
  }

  private void touch(String how, int page) {
    touched.set(page);
    done.add(how + " page " + page);
  }

  /** Whether a leaf of which no page was touched has this row. */
  boolean hasIntact(RevisionRecord row) {
    return places(row.rowKey().concat(row.value())).stream()
        .map(at -> at / PAGE)
        .filter(this::hasItsHead)
        .map(page -> heads[page])
        .anyMatch(head -> touched.get(head, head + overflow(head) + 1).isEmpty());
  }

  /** False for the rest of a freed leaf whose first page was used again. */
  private boolean hasItsHead(int page) {
    return page <= heads[page] + overflow(heads[page]);
  }

  private List<Integer> places(ByteString wanted) {
    return file.places.computeIfAbsent(wanted, file::search);
  }

  byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public String toString() {
    return String.join(", ", done);
  }
}
