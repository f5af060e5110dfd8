package io.lodestone.server.maintenance;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Sends a snapshot file to a client in pieces of 32 KiB. The last piece is the SHA-256 checksum at
 * the end of the file. Sends only as fast as the client receives. Confined to the thread that calls
 * {@link #send}; other threads only wake it.
 */
final class SnapshotSender {
  private static final int PIECE_BYTES = 32 << 10;
  private static final int TRAILER_BYTES = 32;

  private final ServerCallStreamObserver<SnapshotResponse> out;

  /** Must be created before the call's handler returns. */
  SnapshotSender(ServerCallStreamObserver<SnapshotResponse> out) {
    this.out = out;
    out.setOnReadyHandler(this::wake);
    out.setOnCancelHandler(this::wake);
  }

  private synchronized void wake() {
    notifyAll();
  }

  /** Sends a file. Returns when everything was sent, or the client has disconnected. */
  void send(Path file, ResponseHeader header) throws IOException, InterruptedException {
    long remaining = Files.size(file) - TRAILER_BYTES;
    try (InputStream in = Files.newInputStream(file)) {
      while (remaining > 0 && awaitReady()) {
        byte[] piece = in.readNBytes((int) Math.min(PIECE_BYTES, remaining));
        remaining -= piece.length;
        out.onNext(response(header, remaining, piece));
      }
      if (awaitReady()) {
        out.onNext(response(header, 0, in.readNBytes(TRAILER_BYTES)));
        out.onCompleted();
      }
    }
  }

  private static SnapshotResponse response(ResponseHeader header, long remaining, byte[] piece) {
    return SnapshotResponse.newBuilder()
        .setHeader(header)
        .setRemainingBytes(remaining)
        .setVersion(ReportedVersion.STORAGE)
        .setBlob(ByteString.copyFrom(piece))
        .build();
  }

  /** Waits until the client accepts more data. Returns false if the client has disconnected. */
  private synchronized boolean awaitReady() throws InterruptedException {
    while (!out.isReady() && !out.isCancelled()) {
      wait();
    }
    return !out.isCancelled();
  }
}
