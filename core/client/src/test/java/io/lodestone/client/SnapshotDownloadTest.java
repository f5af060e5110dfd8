package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.client.transport.SnapshotMessage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a member sends, by a server that sends what no healthy one would. */
class SnapshotDownloadTest {
  private static final int SIZE = 40 * 512;
  private static final long CLUSTER = 7;

  @TempDir private Path folder;
  private final byte[] database = new byte[SIZE];
  private final List<SnapshotResponse> answers = new ArrayList<>();
  private Server member;
  private EtcdConnection connection;

  @BeforeEach
  void start() throws IOException {
    new Random(1).nextBytes(database);
    member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new MaintenanceGrpc.MaintenanceImplBase() {
                  @Override
                  public void snapshot(
                      SnapshotRequest request, StreamObserver<SnapshotResponse> client) {
                    answers.forEach(client::onNext);
                    client.onCompleted();
                  }
                })
            .build()
            .start();
    connection = EtcdConnection.open(ClientOptions.of("127.0.0.1:" + member.getPort()));
  }

  @AfterEach
  void stop() {
    connection.close();
    member.shutdownNow();
  }

  @Test
  void theFileIsWhatWasSentWhereverItWasCut() throws Exception {
    for (int longest : List.of(1, 31, 33, 5000, SIZE + 32)) {
      answers.clear();
      cut(sent(), longest);

      Path file = download("cut-" + longest);

      assertThat(Files.readAllBytes(file)).isEqualTo(sent());
    }
  }

  @Test
  void whoeverListensIsToldOfBytesThatAreInTheFile() throws Exception {
    cut(sent(), 5000);
    Path arriving = folder.resolve("arriving");
    ByteArrayOutputStream told = new ByteArrayOutputStream();
    SnapshotProgress listener =
        new SnapshotProgress() {
          private Path file;

          @Override
          public void received(long receivedBytes, long remainingBytes) {
            assertThat(file).isEqualTo(arriving);
          }

          @Override
          public void begun(Path begun) {
            file = begun;
          }

          @Override
          public void stored(ByteBuffer bytes) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            told.writeBytes(copy);
            assertThat(file).hasSize(told.size());
          }
        };

    download(arriving, listener);

    assertThat(told.toByteArray()).isEqualTo(sent());
  }

  @Test
  void aChangedByteIsFound() throws Exception {
    byte[] changed = sent();
    changed[SIZE / 2]++;
    cut(changed, 1000);

    assertThatThrownBy(() -> download("changed")).isInstanceOf(CorruptDataException.class);
    assertThat(folder.resolve("changed")).doesNotExist();
  }

  @Test
  void whatEndsEarlyLeavesNothing() throws Exception {
    cut(Arrays.copyOf(sent(), SIZE - 100), 1000);

    assertThatThrownBy(() -> download("short"))
        .isInstanceOf(TruncatedDataException.class)
        .hasMessageContaining("after " + (SIZE - 100) + " bytes");
    assertThat(folder.resolve("short")).doesNotExist();
  }

  @Test
  void anotherClusterInTheMiddleIsRefused() throws Exception {
    cut(sent(), 1000);
    answers.set(3, answers.get(3).toBuilder().setHeader(header(CLUSTER + 1)).build());

    assertThatThrownBy(() -> download("mixed"))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("belongs to cluster 8, not to cluster 7");
    assertThat(folder.resolve("mixed")).doesNotExist();
  }

  @Test
  void aPartIsTheMessageThatItCameAs() throws Exception {
    cut(sent(), 1000);
    SnapshotResponse message = answers.get(0);

    SnapshotMessage part = SnapshotMessage.METHOD.parseResponse(message.toByteString().newInput());

    assertThat(part.content()).isEqualTo(message.getBlob().toByteArray());
    assertThat(SnapshotResponse.parseFrom(SnapshotMessage.METHOD.streamResponse(part)))
        .isEqualTo(message);
  }

  /** Nothing is set aside for bytes that are only promised. */
  @Test
  void aPartThatPromisesMoreThanItHasIsRefused() {
    byte[] twoGigabytes = {0x1a, -1, -1, -1, -1, 0x07, 1, 2, 3};

    assertThatThrownBy(
            () -> SnapshotMessage.METHOD.parseResponse(new ByteArrayInputStream(twoGigabytes)))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("a part of the snapshot cannot be read");
  }

  private Path download(String name) throws IOException, InterruptedException {
    Path file = folder.resolve(name);
    download(file, SnapshotProgress.SILENT);
    return file;
  }

  private void download(Path file, SnapshotProgress listener)
      throws IOException, InterruptedException {
    Endpoint endpoint = connection.endpoints().get(0);
    new SnapshotDownload(connection, endpoint, listener, Clock.systemUTC()).into(file);
  }

  /** The database and its SHA-256. */
  private byte[] sent() throws NoSuchAlgorithmException {
    return Bytes.concat(database, MessageDigest.getInstance("SHA-256").digest(database));
  }

  private void cut(byte[] content, int longest) {
    Random random = new Random(longest);
    int from = 0;
    while (from < content.length) {
      int size = Math.min(1 + random.nextInt(longest), content.length - from);
      answers.add(
          SnapshotResponse.newBuilder()
              .setHeader(header(CLUSTER))
              .setRemainingBytes(content.length - from - size)
              .setBlob(ByteString.copyFrom(content, from, size))
              .build());
      from += size;
    }
  }

  private static ResponseHeader header(long cluster) {
    return ResponseHeader.newBuilder().setClusterId(cluster).build();
  }
}
