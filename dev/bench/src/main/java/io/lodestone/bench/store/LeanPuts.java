package io.lodestone.bench.store;

import com.google.common.io.Closer;
import io.lodestone.server.warmup.LeanConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * A closed loop of puts on {@link LeanConnection}s, from the calling thread. It takes a fraction of
 * the processor time of grpc-java's client, which leaves the shared cores to the server.
 */
final class LeanPuts implements Load {
  private static final int BUFFER_BYTES = 1 << 20;

  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

  private final List<Integer> ports;
  private final int clients;
  private final Supplier<byte[]> requests;
  private final Histogram latencies = new Histogram(3);
  private long answered;

  /** Opens a connection to each of {@code ports}, and spreads the clients over them. */
  LeanPuts(List<Integer> ports, int clients, Supplier<byte[]> requests) {
    this.ports = ports;
    this.clients = clients;
    this.requests = requests;
  }

  @Override
  public Rate run(Duration warmUp, Duration window) {
    long from = System.nanoTime() + warmUp.toNanos();
    run(from, () -> System.nanoTime() - from < window.toNanos());
    return Rate.of(latencies, window);
  }

  /** Makes {@code count} puts, and the few that are under way then. */
  Rate run(int count) {
    long from = System.nanoTime();
    run(from, () -> answered < count);
    return Rate.of(latencies, Duration.ofNanos(System.nanoTime() - from));
  }

  private void run(long countedFromNanos, BooleanSupplier goesOn) {
    try (Closer closer = Closer.create()) {
      Selector selector = closer.register(Selector.open());
      List<LeanConnection> connections = new ArrayList<>();
      for (int port : ports) {
        LeanConnection connection =
            new LeanConnection(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                Call.PUT.getFullMethodName(),
                selector,
                BUFFER_BYTES);
        closer.register(connection::close);
        connections.add(connection);
      }
      for (int client = 0; client < clients; client++) {
        connections.get(client % connections.size()).call(requests.get());
      }
      for (LeanConnection connection : connections) {
        connection.flush();
      }
      while (!connections.stream().allMatch(LeanConnection::isIdle)) {
        for (SelectionKey key : ready(selector)) {
          serve((LeanConnection) key.attachment(), countedFromNanos, goesOn);
        }
      }
    } catch (IOException e) {
      throw new IllegalStateException("a put failed", e);
    }
  }

  private static Set<SelectionKey> ready(Selector selector) throws IOException {
    selector.selectedKeys().clear();
    if (selector.select(LONGEST_SILENCE.toMillis()) == 0) {
      throw new IOException("no response in " + LONGEST_SILENCE);
    }
    return selector.selectedKeys();
  }

  private void serve(LeanConnection connection, long countedFromNanos, BooleanSupplier goesOn)
      throws IOException {
    connection.read(
        nanos -> {
          answered++;
          if (goesOn.getAsBoolean()) {
            if (System.nanoTime() - countedFromNanos >= 0) {
              latencies.recordValue(nanos);
            }
            connection.call(requests.get());
          }
        });
    connection.flush();
  }

  @Override
  public long calls() {
    return answered;
  }
}
