package io.lodestone.bench.migrate;

import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.server.warmup.LeanConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Puts at one member, on a {@link LeanConnection}. Confined to one thread. */
@NullMarked
final class MemberPuts implements LeanConnection.Listener, AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 20;

  private final InetSocketAddress address;
  private final Selector selector;
  private final Map<Integer, Outcome> waiting = new HashMap<>();
  private Optional<LeanConnection> connection = Optional.empty();

  /** Is told how a put has ended. */
  interface Outcome {
    void acknowledged(long revision);

    void refused();
  }

  /** Does not connect yet. */
  MemberPuts(String endpoint, Selector selector) {
    Endpoint member = Endpoint.parse(endpoint);
    this.address = new InetSocketAddress(member.host(), member.port());
    this.selector = selector;
  }

  /** Connects unless it has already. Returns false if the member does not listen yet. */
  boolean connect() throws IOException {
    if (connection.isEmpty()) {
      String method = KVGrpc.getPutMethod().getFullMethodName();
      try {
        connection = Optional.of(new LeanConnection(address, method, selector, BUFFER_BYTES));
      } catch (ConnectException notListening) {
        return false;
      }
    }
    return true;
  }

  /** Queues a put for the next {@link #flush}. */
  void put(PutRequest request, Outcome outcome) throws IOException {
    if (connect()) {
      waiting.put(connection.orElseThrow().call(request.toByteArray()), outcome);
    } else {
      outcome.refused();
    }
  }

  void flush() throws IOException {
    if (connection.isPresent()) {
      connection.get().flush();
    }
  }

  /** Reads responses if the selector has found some. */
  void read() throws IOException {
    if (connection.filter(LeanConnection::isSelected).isPresent()) {
      connection.get().read(this);
    }
  }

  @Override
  public void answered(int call, ByteBuffer response) throws IOException {
    long revision = PutResponse.parseFrom(response).getHeader().getRevision();
    Objects.requireNonNull(waiting.remove(call)).acknowledged(revision);
  }

  @Override
  public void ended(int call, long latencyNanos) {
    Optional.ofNullable(waiting.remove(call)).ifPresent(Outcome::refused);
  }

  @Override
  public void close() throws IOException {
    if (connection.isPresent()) {
      connection.get().close();
    }
  }
}
