package io.lodestone.etcdfile.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.api.raftpb.HardState;
import io.lodestone.api.walpb.Snapshot;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WalDamageTest {
  private static final String FIRST = "0000000000000000-0000000000000000.wal";
  private static final int SECTOR = 512;

  @TempDir Path folder;
  private Path wal;

  @BeforeEach
  void makeFolders() throws Exception {
    wal = Files.createDirectory(folder.resolve("wal"));
  }

  @Test
  void entriesWrittenAgainReplaceThoseBefore() throws Exception {
    write(log(entry(1, "a"), entry(2, "b"), entry(3, "c"), entry(2, "B"), entry(3, "C")));
    assertThat(read()).containsExactly("a", "B", "C");
  }

  @Test
  void aShorterRewriteCutsTheRest() throws Exception {
    write(log(entry(1, "a"), entry(2, "b"), entry(3, "c"), entry(2, "B")));
    MemberLog log = MemberLog.read(wal);
    assertThat(log.lastIndex()).isEqualTo(2);
    assertThat(read()).containsExactly("a", "B");
  }

  @Test
  void aTornLastRecordEndsTheLog() throws Exception {
    byte[] whole = log(entry(1, "a"), entry(2, "b".repeat(1000)));
    write(Arrays.copyOf(whole, whole.length - 500));
    assertThat(read()).containsExactly("a");
  }

  @Test
  void zerosBehindTheLastRecordEndTheLog() throws Exception {
    byte[] whole = log(entry(1, "a"));
    write(Arrays.copyOf(whole, 100_000));
    assertThat(read()).containsExactly("a");
  }

  @Test
  void aRecordWithUnwrittenSectorsEndsTheLog() throws Exception {
    byte[] whole = log(entry(1, "a"), entry(2, "x".repeat(3000)));
    Arrays.fill(whole, whole.length - 1500, whole.length, (byte) 0);
    write(whole);
    assertThat(read()).containsExactly("a");
  }

  @Test
  void aChangedByteInTheMiddleIsNamedWithItsOffset() throws Exception {
    byte[] whole = log(entry(1, "a"), entry(2, "b".repeat(1000)), entry(3, "c"));
    whole[whole.length - 500] ^= 1;
    write(whole);
    assertThatThrownBy(this::read)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(FIRST)
        .hasMessageContaining("byte offset");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void everySectorOfZerosBeforeTheLastWritesIsDamage(int commitLag) throws Exception {
    byte[] whole = syncedOneByOne(40, commitLag);
    for (int sector = 0; sector < whole.length / SECTOR - 1; sector++) {
      write(withZeros(whole, sector));
      assertThatThrownBy(this::read, "sector %d", sector)
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining(FIRST)
          .hasMessageEndingWith("up to entry 40");
    }
  }

  @Test
  void aLengthThatReachesBeyondTheFileIsDamageIfRecordsFollow() throws Exception {
    byte[] whole = syncedOneByOne(40, 0);
    whole[syncedOneByOne(20, 0).length + 2] = 1;
    write(whole);
    assertThatThrownBy(this::read)
        .isInstanceOfSatisfying(
            CorruptDataException.class, e -> assertThat(e.hint()).contains("after entry 20:"));
  }

  @Test
  void zerosInAnEarlierFileAreNamedThere() throws Exception {
    byte[] whole = syncedOneByOne(40, 0);
    int cut = syncedOneByOne(20, 0).length;
    int next = syncedOneByOne(30, 0).length;
    Arrays.fill(whole, cut, next, (byte) 0);
    write(Arrays.copyOf(whole, next));
    Files.write(
        wal.resolve("0000000000000001-000000000000001f.wal"),
        Arrays.copyOfRange(whole, next, whole.length));
    assertThatThrownBy(this::read)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(FIRST + ": the record at byte offset " + cut);
  }

  @Test
  void theSectorsOfTheLastWriteMayArriveInAnyOrder() throws Exception {
    String value = "x".repeat(700);
    byte[] whole = log(entry(1, "a"), entry(2, value), entry(3, value), entry(4, value));
    for (int sector = 1; sector < whole.length / SECTOR; sector++) {
      write(withZeros(whole, sector));
      assertThat(read()).startsWith("a").hasSizeLessThan(4);
    }
  }

  @Test
  void aMissingFileIsNamed() throws Exception {
    write(log(entry(1, "a")));
    Files.write(wal.resolve("0000000000000002-0000000000000005.wal"), new byte[0]);
    assertThatThrownBy(this::read)
        .isInstanceOf(TruncatedDataException.class)
        .hasMessageContaining("missing between");
  }

  @Test
  void aGapInTheEntriesIsNamed() throws Exception {
    write(log(entry(1, "a"), entry(7, "g")));
    assertThatThrownBy(this::read)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("entries 1 to 6");
  }

  @Test
  void randomDamageEndsWithAnExplanationOrAPrefix() throws Exception {
    List<Entry> entries = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 1; i <= 200; i++) {
      expected.add("value-" + i);
      entries.add(entry(i, "value-" + i));
    }
    byte[] whole = log(entries.toArray(Entry[]::new));
    int explained = 0;
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      byte[] bytes = whole.clone();
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      if (random.nextInt(3) == 0) {
        bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
      }
      write(bytes);
      try {
        List<String> read = read();
        assertThat(read).isEqualTo(expected.subList(0, read.size()));
      } catch (LodestoneException e) {
        assertThat(e.hint()).isNotBlank();
        explained++;
      }
    }
    assertThat(explained).isPositive();
  }

  private void write(byte[] bytes) throws Exception {
    Files.write(wal.resolve(FIRST), bytes);
  }

  private List<String> read() throws Exception {
    MemberLog log = MemberLog.read(wal);
    List<String> values = new ArrayList<>();
    try (LogEntries entries = log.entries(0, log.lastIndex())) {
      for (Optional<Entry> entry = entries.next(); entry.isPresent(); entry = entries.next()) {
        values.add(entry.get().getData().toStringUtf8());
      }
    }
    return values;
  }

  private static byte[] log(Entry... entries) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    WalWriter writer = new WalWriter(bytes);
    writer.write(RecordType.METADATA, Metadata.newBuilder().setNodeID(1).setClusterID(2).build());
    writer.write(RecordType.SNAPSHOT, Snapshot.newBuilder().setIndex(0).setTerm(0).build());
    for (Entry entry : entries) {
      writer.write(RecordType.ENTRY, entry);
    }
    writer.write(RecordType.STATE, HardState.newBuilder().setTerm(1).setCommit(1).build());
    return bytes.toByteArray();
  }

  /** A log in which each entry is one write, with a hard state behind it. */
  private static byte[] syncedOneByOne(int entries, int commitLag) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    WalWriter writer = new WalWriter(bytes);
    writer.write(RecordType.METADATA, Metadata.newBuilder().setNodeID(1).setClusterID(2).build());
    for (int index = 1; index <= entries; index++) {
      writer.write(RecordType.ENTRY, entry(index, "v".repeat(100 + index)));
      writer.write(RecordType.STATE, HardState.newBuilder().setCommit(index - commitLag).build());
    }
    return bytes.toByteArray();
  }

  private static byte[] withZeros(byte[] whole, int sector) {
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, sector * SECTOR, (sector + 1) * SECTOR, (byte) 0);
    return bytes;
  }

  private static Entry entry(long index, String data) {
    return Entry.newBuilder()
        .setType(EntryType.EntryNormal)
        .setTerm(1)
        .setIndex(index)
        .setData(ByteString.copyFromUtf8(data))
        .build();
  }
}
