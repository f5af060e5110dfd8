package io.lodestone.client;

import com.google.common.primitives.Bytes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.client.transport.SnapshotMessage;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Downloads a snapshot from one member into a file, by {@code Maintenance.Snapshot}. The file has
 * the database, whose size is a multiple of 512 bytes, and then the SHA-256 of the database (32
 * bytes). The SHA-256 is verified. Confined to one thread.
 */
public final class SnapshotDownload {
  private static final int SECTOR = 512;
  private static final int TRAILER = 32;

  /** The number of messages that may wait: 4 MiB, with 32 KiB each. */
  private static final int PREFETCH = 128;

  private static final int MESSAGE_BYTES = 32 << 10;

  /**
   * The number of bytes that are written at once. Message by message, the file system takes half as
   * long again.
   */
  private static final int WRITTEN_BYTES = 256 << 10;

  /**
   * A pause in which several messages arrive: waking up for each one costs more than copying it.
   */
  private static final long PAUSE_MILLIS = 1;

  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(60);
  private static final String HINT =
      "the connection or the member is faulty: take the snapshot again";

  private final EtcdConnection connection;
  private final Endpoint endpoint;
  private final Supplier<Channel> channel;
  private final SnapshotProgress progress;
  private final Clock clock;
  private final MessageDigest digest = sha256();
  private final ByteBuffer unwritten = ByteBuffer.allocateDirect(WRITTEN_BYTES);

  /** The newest bytes, up to 32, that may turn out to be the trailer. */
  private byte[] trailerCandidate = {};

  SnapshotDownload(
      EtcdConnection connection, Endpoint endpoint, SnapshotProgress progress, Clock clock) {
    this(connection, endpoint, () -> connection.channel(endpoint), progress, clock);
  }

  /** Downloads only from the member that the base will name as its origin. */
  public SnapshotDownload(
      EtcdConnection connection,
      Endpoint endpoint,
      StreamOrigin origin,
      SnapshotProgress progress,
      Clock clock) {
    this(
        connection,
        endpoint,
        () -> connection.channel(endpoint, origin.memberId()),
        progress,
        clock);
  }

  private SnapshotDownload(
      EtcdConnection connection,
      Endpoint endpoint,
      Supplier<Channel> channel,
      SnapshotProgress progress,
      Clock clock) {
    this.channel = channel;
    this.connection = connection;
    this.endpoint = endpoint;
    this.progress = progress;
    this.clock = clock;
  }

  /**
   * Writes {@code file}, trailer included, or leaves none; returns the time at which the member had
   * this state, taken when the first bytes arrived.
   */
  public Instant into(Path file) throws IOException, InterruptedException {
    boolean complete = false;
    try {
      Instant capturedAt = receive(file);
      complete = true;
      return capturedAt;
    } finally {
      if (!complete) {
        BulkFiles.delete(file);
      }
    }
  }

  private Instant receive(Path file) throws IOException, InterruptedException {
    try (FileChannel out =
            BulkFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        StreamingResponses<SnapshotRequest, SnapshotMessage> in = request()) {
      progress.begun(file);
      SnapshotMessage first = next(in).orElseThrow(() -> truncated(0));
      Instant capturedAt = clock.instant();
      requireRoom(file, first.envelope().getRemainingBytes());
      long size = write(first, out, 0);
      for (Optional<SnapshotMessage> more = next(in); more.isPresent(); more = next(in)) {
        size = write(more.get(), out, size);
      }
      writeAll(out);
      verify(size);
      return capturedAt;
    }
  }

  /** Spares the member a download that would stop at the reserve. */
  private static void requireRoom(Path file, long bytes) throws IOException {
    if (bytes >= BulkFiles.STEP_BYTES) {
      DiskReserve.requireRoom(DurableFiles.parent(file), bytes);
    }
  }

  private StreamingResponses<SnapshotRequest, SnapshotMessage> request() {
    ClientCall<SnapshotRequest, SnapshotMessage> call =
        channel.get().newCall(SnapshotMessage.METHOD, CallOptions.DEFAULT);
    StreamingResponses<SnapshotRequest, SnapshotMessage> in =
        StreamingResponses.start(
            "Snapshot on " + endpoint, call, HeapShares.PROCESS.fitting(PREFETCH, MESSAGE_BYTES));
    in.send(SnapshotRequest.getDefaultInstance());
    in.halfClose();
    return in;
  }

  private Optional<SnapshotMessage> next(StreamingResponses<SnapshotRequest, SnapshotMessage> in)
      throws InterruptedException {
    Optional<SnapshotMessage> answer = in.poll(Duration.ZERO);
    if (answer.isEmpty() && !in.isOver()) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      answer = in.poll(LONGEST_SILENCE);
    }
    if (answer.isEmpty() && !in.isOver()) {
      throw new UnavailableException(
          "Snapshot on " + endpoint + " stalled for " + LONGEST_SILENCE.toSeconds() + " s",
          "the member or its disk is hung: try another member",
          false,
          null);
    }
    return answer;
  }

  private long write(SnapshotMessage part, FileChannel out, long sizeBefore) throws IOException {
    connection.requireOwnHeader(part.envelope().getHeader(), endpoint);
    byte[] content = part.content();
    int taken = 0;
    while (taken < content.length) {
      int fitting = Math.min(unwritten.remaining(), content.length - taken);
      unwritten.put(content, taken, fitting);
      taken += fitting;
      if (!unwritten.hasRemaining()) {
        writeAll(out);
      }
    }
    hashAllButTheTrailer(content);
    long size = sizeBefore + content.length;
    progress.received(size, part.envelope().getRemainingBytes());
    return size;
  }

  private void writeAll(FileChannel out) throws IOException {
    unwritten.flip();
    ByteBuffer written = unwritten.asReadOnlyBuffer();
    while (unwritten.hasRemaining()) {
      out.write(unwritten);
    }
    unwritten.clear();
    progress.stored(written);
  }

  private void hashAllButTheTrailer(byte[] content) {
    int surplus = Math.max(0, trailerCandidate.length + content.length - TRAILER);
    int ofHeld = Math.min(surplus, trailerCandidate.length);
    int ofContent = surplus - ofHeld;
    digest.update(trailerCandidate, 0, ofHeld);
    digest.update(content, 0, ofContent);
    trailerCandidate =
        Bytes.concat(
            Arrays.copyOfRange(trailerCandidate, ofHeld, trailerCandidate.length),
            Arrays.copyOfRange(content, ofContent, content.length));
  }

  private void verify(long size) {
    if (size % SECTOR != TRAILER || size == TRAILER) {
      throw truncated(size);
    }
    if (!MessageDigest.isEqual(digest.digest(), trailerCandidate)) {
      throw new CorruptDataException(
          "the snapshot of " + endpoint + " (" + size + " bytes) does not match its SHA-256", HINT);
    }
  }

  private TruncatedDataException truncated(long size) {
    return new TruncatedDataException(
        "the snapshot of " + endpoint + " ended early, after " + size + " bytes", HINT);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
