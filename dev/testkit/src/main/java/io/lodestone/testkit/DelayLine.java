package io.lodestone.testkit;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Delivers the data of one direction of a connection in order, each piece after its delay. Pieces
 * travel at the same time, so a delay does not limit throughput until the window is full. One
 * thread sends, and another delivers.
 */
@NullMarked
final class DelayLine {
  private static final int WINDOW_PIECES = 512;

  private final BlockingQueue<Piece> inFlight = new LinkedBlockingQueue<>();
  private final Semaphore window = new Semaphore(WINDOW_PIECES);

  /** Empty data mark the end. */
  private record Piece(ByteString data, long dueNanos, int windowShare) {}

  /** Waits if the window is full. Without a delay, the window holds a single piece. */
  void send(ByteString data, Duration delay) throws InterruptedException {
    int share = delay.isZero() ? WINDOW_PIECES : 1;
    window.acquire(share);
    inFlight.add(new Piece(data, System.nanoTime() + delay.toNanos(), share));
  }

  void end() {
    inFlight.add(new Piece(ByteString.EMPTY, System.nanoTime(), 0));
  }

  /** Hands each piece to {@code receiver} when it is due, and returns after the last. */
  void deliver(Consumer<ByteString> receiver) throws InterruptedException {
    for (Piece piece = inFlight.take(); !piece.data.isEmpty(); piece = inFlight.take()) {
      TimeUnit.NANOSECONDS.sleep(piece.dueNanos - System.nanoTime());
      receiver.accept(piece.data);
      window.release(piece.windowShare);
    }
  }
}
