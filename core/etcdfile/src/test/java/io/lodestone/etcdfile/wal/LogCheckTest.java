package io.lodestone.etcdfile.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.HardState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogCheckTest {
  @TempDir Path folder;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private WalWriter wal;
  private long index;

  @BeforeEach
  void begin() throws IOException {
    wal = new WalWriter(bytes);
    wal.write(RecordType.METADATA, Metadata.newBuilder().setNodeID(1).setClusterID(2).build());
    writeBatch();
  }

  /** A lone member commits its entries in the write that appends them. */
  private void writeBatch() throws IOException {
    for (int i = 0; i < 5; i++) {
      wal.write(
          RecordType.ENTRY,
          Entry.newBuilder()
              .setIndex(++index)
              .setTerm(1)
              .setData(ByteString.copyFromUtf8("v".repeat(900)))
              .build());
    }
    wal.write(RecordType.STATE, HardState.newBuilder().setTerm(1).setCommit(index).build());
  }

  @CanIgnoreReturnValue
  private LogCheck check(byte[] content) throws IOException {
    Files.write(folder.resolve(NewClusterLog.WAL_FILE), content);
    return LogCheck.ofAllFiles(folder);
  }

  @Test
  void acceptsAnyTearOfLastWrite() throws IOException {
    int synced = bytes.size();
    writeBatch();
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      byte[] torn = Arrays.copyOf(bytes.toByteArray(), 16 << 10);
      for (int sector = synced / 512 * 512; sector < torn.length; sector += 512) {
        if (random.nextInt(4) == 0) {
          Arrays.fill(torn, Math.max(sector, synced), sector + 512, (byte) 0);
        }
      }
      assertThat(check(torn).lastIndex()).isBetween(5L, 10L);
    }
  }

  @Test
  void rejectsHoleBeforeLaterWrite() throws IOException {
    writeBatch();
    byte[] damaged = bytes.toByteArray();
    Arrays.fill(damaged, 1024, 1536, (byte) 0);
    assertThatThrownBy(() -> check(damaged)).isInstanceOf(CorruptDataException.class);
  }

  @Test
  void doesNotTakeUnknownRecordForDamage() throws IOException {
    wal.write(RecordType.SNAPSHOT + 1, HardState.newBuilder().setTerm(1).build());
    assertThatThrownBy(() -> check(bytes.toByteArray()))
        .isInstanceOf(UnsupportedFormatException.class);
  }
}
