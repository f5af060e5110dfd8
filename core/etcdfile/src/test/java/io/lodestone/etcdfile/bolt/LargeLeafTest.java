package io.lodestone.etcdfile.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeLeafTest {
  /** A page has four entries at most if they are large; so many have more than 64 MiB. */
  private static final int VALUE_BYTES = 17_000_000;

  private static final int COUNT = 4;

  @TempDir Path folder;

  @Test
  void aPageOfFourLargeValuesIsReadAsEtcdWroteIt() throws Exception {
    Path snapshot = folder.resolve("snapshot.db");
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("cluster"))
            .flags("--max-request-bytes=20000000", "--backend-batch-interval=1h");
    try (EtcdCluster cluster = plan.start()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(cluster.channel(0));
      for (int i = 0; i < COUNT; i++) {
        kv.put(PutRequest.newBuilder().setKey(key(i)).setValue(value(i)).build());
      }
      cluster.etcdctl("snapshot", "save", snapshot.toString());
    }
    try (BoltFile bolt = BoltFile.open(snapshot)) {
      BoltCursor rows = rows(bolt);
      List<ByteString> rowKeys = new ArrayList<>();
      for (int i = 0; i < COUNT; i++) {
        assertThat(rows.next()).isTrue();
        rowKeys.add(rows.key());
        assertHolds(rows, i);
      }
      assertThat(rows.next()).isFalse();
      rows.seek(rowKeys.get(2));
      assertThat(rows.next()).isTrue();
      assertHolds(rows, 2);
      assertThat(rows.last()).isTrue();
      assertHolds(rows, COUNT - 1);
    }
  }

  @Test
  void anEntryThatPointsOutsideIsRefusedBeforeItIsRead() throws Exception {
    Path file = folder.resolve("file");
    try (BoltWriter writer = BoltWriter.create(file)) {
      writer.bucket("key").put(key(0), ByteString.copyFrom(new byte[2 << 20]));
      writer.finish();
    }
    byte[] intact = Files.readAllBytes(file);
    int element = 2 * 4096 + BoltLayout.HEADER_BYTES;
    for (int field : new int[] {4, 8, 12}) {
      for (int value : new int[] {-1, Integer.MAX_VALUE, Integer.MIN_VALUE, 3 << 20}) {
        byte[] damaged = intact.clone();
        ByteBuffer.wrap(damaged).order(ByteOrder.LITTLE_ENDIAN).putInt(element + field, value);
        Files.write(file, damaged);
        try (BoltFile bolt = BoltFile.open(file)) {
          assertThatThrownBy(() -> rows(bolt).next())
              .isInstanceOf(CorruptDataException.class)
              .hasMessageContaining("byte offset 8192 element 0 points outside");
        }
      }
    }
  }

  private static BoltCursor rows(BoltFile bolt) throws IOException {
    return bolt.root().bucket(ByteString.copyFromUtf8("key")).orElseThrow().cursor();
  }

  private static void assertHolds(BoltCursor rows, int number) throws IOException {
    KeyValue row = KeyValue.parseFrom(rows.value());
    assertThat(row.getKey()).isEqualTo(key(number));
    assertThat(row.getValue().equals(value(number))).isTrue();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key-" + number);
  }

  private static ByteString value(int number) {
    byte[] bytes = new byte[VALUE_BYTES];
    new Random(number).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
