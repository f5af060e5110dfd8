package io.lodestone.bench.floor;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.WriterSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A program that does only what no base can do without, all at the same time: it receives a
 * snapshot, hashes and compresses it, hashes the result, and stores that durably. It has no gRPC
 * library and no spool file, and reads no page or key, so its output is not a backup.
 *
 * <p>Arguments: a member's client URL, a new file, and the least number of bytes that the snapshot
 * must have.
 */
public final class BaseFloor {
  private static final WriterSettings SETTINGS = WriterSettings.DEFAULT;

  /** Enough chunks to keep receiving while the disk is waited for. */
  private static final int CHUNKS = 32;

  private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(SETTINGS.compressionLevel());
  private final byte[] packed = new byte[(int) Zstd.compressBound(SETTINGS.frameBytes())];
  private final MessageDigest snapshotHash = MessageDigest.getInstance("SHA-256");
  private final MessageDigest storedHash = MessageDigest.getInstance("SHA-256");
  private final ExecutorService compressor =
      Executors.newSingleThreadExecutor(Threads.daemons("floor-zstd"));
  private final ExecutorService disk =
      Executors.newSingleThreadExecutor(Threads.daemons("floor-disk"));
  private final Deque<Future<?>> syncs = new ArrayDeque<>();
  private final FileChannel out;
  private long unsyncedBytes;

  private BaseFloor(FileChannel out) throws NoSuchAlgorithmException {
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    Path file = Files.createFile(Path.of(arguments[1]));
    try (RawSnapshotStream in = new RawSnapshotStream(URI.create(arguments[0]));
        FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
      long received = new BaseFloor(out).copy(in);
      if (received < Long.parseLong(arguments[2])) {
        throw new IOException("the snapshot ended after " + received + " bytes");
      }
    }
  }

  /** Returns the number of bytes received. */
  private long copy(RawSnapshotStream in)
      throws IOException, InterruptedException, ExecutionException {
    Deque<Future<byte[]>> busy = new ArrayDeque<>();
    long received = 0;
    boolean more = true;
    while (more) {
      byte[] chunk = busy.size() < CHUNKS ? new byte[SETTINGS.frameBytes()] : busy.remove().get();
      int length = in.read(chunk);
      snapshotHash.update(chunk, 0, length);
      busy.add(compressor.submit(() -> store(chunk, length)));
      received += length;
      more = length == chunk.length;
    }
    awaitAll(busy);
    awaitAll(syncs);
    out.force(true);
    return received;
  }

  /** Returns {@code chunk}, which may then be filled again. */
  private byte[] store(byte[] chunk, int length) throws IOException {
    int packedLength = zstd.compressByteArray(packed, 0, packed.length, chunk, 0, length);
    storedHash.update(packed, 0, packedLength);
    ByteBuffer unwritten = ByteBuffer.wrap(packed, 0, packedLength);
    while (unwritten.hasRemaining()) {
      unsyncedBytes += out.write(unwritten);
    }
    if (unsyncedBytes >= SETTINGS.partBytes()) {
      unsyncedBytes = 0;
      syncs.add(disk.submit(this::sync));
    }
    return chunk;
  }

  private boolean sync() throws IOException {
    out.force(false);
    return true;
  }

  private static void awaitAll(Iterable<? extends Future<?>> tasks)
      throws InterruptedException, ExecutionException {
    for (Future<?> task : tasks) {
      task.get();
    }
  }
}
