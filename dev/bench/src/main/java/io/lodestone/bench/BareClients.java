package io.lodestone.bench;

import com.github.luben.zstd.Zstd;
import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.lodestone.api.etcdserverpb.HashRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.client.Channels;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ProcessEventLoop;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.format.ZstdLibrary;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The floor of {@link ResticBench}: the bulk work of a backup or a restore, done with grpc-java,
 * the AWS SDK, zstd and the JDK's ciphers alone. It treats a snapshot as bytes, and has no
 * settings, no log, no index and no check of the bucket. Arguments: the {@link Task}, etcd's
 * endpoints, the bucket's endpoint, its name, a folder, and the offset at which the snapshot's new
 * bytes begin.
 */
@NullMarked
public final class BareClients {
  private static final String PARTS = "floor/parts/";
  private static final int PART_BYTES = 4 << 20;
  private static final int THREADS = 2;
  private static final int PARTS_AHEAD = 4;

  enum Task {
    /** Asks each member for its hash, and stores one byte. */
    HASH,
    /** The same, and computes a snapshot's SHA-256, and packs and uploads its new bytes. */
    SNAPSHOT,
    /** Downloads and unpacks all that was uploaded, and writes the new bytes into one file. */
    DOWNLOAD
  }

  private final S3Client s3;
  private final String bucket;
  private final long firstNewByte;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, Threads.daemons("parts"));
  private final Deque<Future<?>> running = new ArrayDeque<>();

  private BareClients(S3Client s3, String bucket, long firstNewByte) {
    this.s3 = s3;
    this.bucket = bucket;
    this.firstNewByte = firstNewByte;
  }

  public static void main(String[] arguments) throws Exception {
    Task task = Task.valueOf(arguments[0]);
    try (S3Client s3 =
        S3Client.builder()
            .endpointOverride(URI.create(arguments[2]))
            .region(Region.US_EAST_1)
            .forcePathStyle(true)
            .serviceConfiguration(uploads -> uploads.chunkedEncodingEnabled(false))
            .build()) {
      BareClients clients = new BareClients(s3, arguments[3], Long.parseLong(arguments[5]));
      if (task == Task.DOWNLOAD) {
        clients.download(Path.of(arguments[4], "parts"));
      } else {
        clients.backUp(Splitter.on(',').splitToList(arguments[1]), task);
      }
    }
    ProcessEventLoop.stop();
    System.exit(0);
  }

  private void backUp(List<String> endpoints, Task task) throws Exception {
    System.setProperty("io.netty.transport.noNative", "true");
    ProcessEventLoop.useForAllChannels();
    List<ManagedChannel> members =
        endpoints.stream()
            .map(ClientOptions::of)
            .map(member -> Channels.prepare(member.endpoints().get(0), member).build())
            .toList();
    var hashes =
        Futures.allAsList(
            members.stream()
                .map(
                    one ->
                        MaintenanceGrpc.newFutureStub(one).hash(HashRequest.getDefaultInstance()))
                .toList());
    if (task == Task.SNAPSHOT) {
      upload(
          MaintenanceGrpc.newBlockingStub(members.get(0))
              .snapshot(SnapshotRequest.getDefaultInstance()));
    }
    hashes.get();
    s3.putObject(put -> put.bucket(bucket).key("floor/end"), RequestBody.fromString("x"));
  }

  private void upload(Iterator<SnapshotResponse> snapshot) throws Exception {
    ZstdLibrary.load();
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    ByteString part = ByteString.EMPTY;
    for (long offset = 0; snapshot.hasNext(); ) {
      ByteString blob = snapshot.next().getBlob();
      sha256.update(blob.toByteArray());
      offset += blob.size();
      part = offset > firstNewByte ? part.concat(blob) : part;
      if (part.size() >= PART_BYTES || !snapshot.hasNext()) {
        uploadPart(offset - part.size(), part.toByteArray());
        part = ByteString.EMPTY;
      }
    }
    awaitAllBut(0);
  }

  private void uploadPart(long offset, byte[] plain) throws Exception {
    start(
        () -> {
          byte[] packed = Zstd.compress(plain, WriterSettings.DEFAULT.compressionLevel());
          byte[] sealed = cipher(Cipher.ENCRYPT_MODE, offset).doFinal(packed);
          return s3.putObject(
              put -> put.bucket(bucket).key(PARTS + offset), RequestBody.fromBytes(sealed));
        });
  }

  private void download(Path file) throws Exception {
    ZstdLibrary.load();
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (S3Object part :
          s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(PARTS)).contents()) {
        start(() -> downloadPart(part.key(), out));
      }
      awaitAllBut(0);
      out.force(true);
    }
    Files.delete(file);
  }

  /** Returns the number of bytes that it has written. */
  private int downloadPart(String key, FileChannel out)
      throws IOException, GeneralSecurityException {
    long offset = Long.parseLong(key.substring(PARTS.length()));
    byte[] sealed = s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asByteArrayUnsafe();
    byte[] packed = cipher(Cipher.DECRYPT_MODE, offset).doFinal(sealed);
    byte[] plain = Zstd.decompress(packed, Math.toIntExact(Zstd.getFrameContentSize(packed)));
    return offset < firstNewByte ? 0 : out.write(ByteBuffer.wrap(plain), offset - firstNewByte);
  }

  /** The key is no secret: only the time of this counts. */
  private static Cipher cipher(int mode, long offset) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] nonce = ByteBuffer.allocate(12).putLong(offset).array();
    cipher.init(mode, new SecretKeySpec(new byte[32], "AES"), new GCMParameterSpec(128, nonce));
    return cipher;
  }

  private void start(Callable<?> work) throws ExecutionException, InterruptedException {
    awaitAllBut(PARTS_AHEAD - 1);
    running.add(threads.submit(work));
  }

  private void awaitAllBut(int count) throws ExecutionException, InterruptedException {
    while (running.size() > count) {
      running.remove().get();
    }
  }
}
