package io.lodestone.etcdfile.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database of numbers, told piece by piece. */
class StreamingLeafReaderTest {
  private static final int PAGE_BYTES = 512;
  private static final int ENTRIES = 10_000;
  private static final ByteString BUCKET = ByteString.copyFromUtf8("numbers");

  @TempDir Path folder;

  private static ByteString number(long value) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(value).flip());
  }

  private byte[] written(int entries) throws IOException {
    Path file = folder.resolve("written");
    try (BoltWriter writer = BoltWriter.create(file, PAGE_BYTES)) {
      for (int i = 0; i < entries; i++) {
        writer.bucket("numbers").put(number(i), ByteString.copyFrom(new byte[100]));
      }
      writer.bucket("others").put(ByteString.copyFromUtf8("other"), number(1));
      writer.finish();
    }
    return Files.readAllBytes(file);
  }

  private static List<Long> leaves(Path file) throws IOException {
    List<Long> found = new ArrayList<>();
    try (BoltFile bolt = BoltFile.open(file)) {
      bolt.root().bucket(BUCKET).orElseThrow().firstLeaves(Long.MAX_VALUE, found::add);
    }
    return found;
  }

  /** What was told by the time that the file is complete, and whether that is its beginning. */
  private record Told(List<ByteString> keys, boolean areFirst) {}

  private static Told told(Path file, int pieceBytes) throws IOException {
    List<ByteString> keys = new ArrayList<>();
    byte[] bytes = Files.readAllBytes(file);
    try (StreamingLeafReader leaves =
            StreamingLeafReader.open(file, key -> key.size() == Long.BYTES);
        BoltFile bolt = BoltFile.open(file)) {
      for (int at = 0; at < bytes.length; at += pieceBytes) {
        leaves.arrived(ByteBuffer.wrap(bytes, at, Math.min(pieceBytes, bytes.length - at)));
        assertThat(leaves.notedLeaves()).isLessThanOrEqualTo(StreamingLeafReader.MOST_NOTED);
        int before;
        do {
          before = keys.size();
          for (BoltCursor cursor = leaves.next(); cursor.next(); ) {
            keys.add(cursor.key());
          }
        } while (keys.size() > before);
      }
      return new Told(keys, leaves.areFirstOf(bolt.root().bucket(BUCKET).orElseThrow()));
    }
  }

  private static void assertTold(Told told, int entries) {
    assertThat(told.areFirst()).isTrue();
    assertThat(told.keys()).hasSizeGreaterThan(entries / 2);
    for (int i = 0; i < told.keys().size(); i++) {
      assertThat(told.keys().get(i)).isEqualTo(number(i));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {PAGE_BYTES, 16 * PAGE_BYTES, 1 << 20, 1 << 30})
  void whatWasWrittenInOrderIsToldInOrder(int pieceBytes) throws Exception {
    assertTold(told(Files.write(folder.resolve("file"), written(ENTRIES)), pieceBytes), ENTRIES);
  }

  @Test
  void moreLeavesThanOnePageCanNameAreToldOneAfterTheOther() throws Exception {
    int entries = 300_000;
    assertTold(told(Files.write(folder.resolve("file"), written(entries)), 1 << 30), entries);
  }

  @ParameterizedTest
  @ValueSource(ints = {20 << 20, (20 << 20) + PAGE_BYTES / 2})
  void aSlowReaderFindsInTheFileWhatHasArrivedMeanwhile(int pieceBytes) throws Exception {
    int entries = 300_000;
    Told told = told(Files.write(folder.resolve("file"), written(entries)), pieceBytes);

    assertTold(told, entries);
    assertThat(told.keys()).hasSizeGreaterThan(entries * 99 / 100);
  }

  @Test
  void leavesThatChangedPlacesNearbyAreToldInOrder() throws Exception {
    assertTold(told(withSwapped(10, 200), PAGE_BYTES), ENTRIES);
  }

  @Test
  void aLeafThatComesTooLateIsNoticed() throws Exception {
    assertThat(told(withSwapped(10, 1000), PAGE_BYTES).areFirst()).isFalse();
  }

  /** The same database, but of the bucket's leaves two stand in each other's page. */
  private Path withSwapped(int first, int second) throws IOException {
    byte[] bytes = written(ENTRIES);
    Path file = Files.write(folder.resolve("swapped"), bytes);
    long one = leaves(file).get(first);
    long other = leaves(file).get(second);
    byte[] kept = page(bytes, one);
    System.arraycopy(page(bytes, other), 0, bytes, offset(one), PAGE_BYTES);
    System.arraycopy(kept, 0, bytes, offset(other), PAGE_BYTES);
    BoltLayout.putLong(bytes, offset(one), one);
    BoltLayout.putLong(bytes, offset(other), other);
    for (int at = 0; at < bytes.length; at += PAGE_BYTES) {
      if (BoltLayout.unsignedShortAt(bytes, at + 8) == BoltLayout.BRANCH) {
        exchangeChildren(bytes, at, one, other);
      }
    }
    return Files.write(file, bytes);
  }

  private static void exchangeChildren(byte[] bytes, int branch, long one, long other) {
    for (int i = 0; i < BoltLayout.unsignedShortAt(bytes, branch + 10); i++) {
      int child = branch + BoltLayout.HEADER_BYTES + i * BoltLayout.ELEMENT_BYTES + 8;
      long id = BoltLayout.longAt(bytes, child);
      if (id == one || id == other) {
        BoltLayout.putLong(bytes, child, id == one ? other : one);
      }
    }
  }

  private static byte[] page(byte[] bytes, long id) {
    return Arrays.copyOfRange(bytes, offset(id), offset(id) + PAGE_BYTES);
  }

  private static int offset(long id) {
    return Math.toIntExact(id * PAGE_BYTES);
  }
}
