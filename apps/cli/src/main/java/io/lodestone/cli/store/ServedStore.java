package io.lodestone.cli.store;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs a store for the acts of {@code Demo}. The store runs in this process, on a free loopback
 * port. Also holds a gRPC channel to it. Thread-safe.
 */
public final class ServedStore implements AutoCloseable {
  private final EmbeddedStore store;
  private final ManagedChannel channel;

  private ServedStore(EmbeddedStore store, ManagedChannel channel) {
    this.store = store;
    this.channel = channel;
  }

  /** Serves the store in {@code dataDir}, or creates one there. */
  public static ServedStore start(Path dataDir, String... flags) throws IOException {
    EmbeddedStore store = EmbeddedStore.builder().dataDir(dataDir).flags(flags).start();
    return new ServedStore(store, channel(store.target()));
  }

  /** Opens a channel to a store at {@code host:port}. The caller shuts it down. */
  public static ManagedChannel channel(String endpoint) {
    return Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /** The store's address, for example {@code 127.0.0.1:34567}. */
  public String endpoint() {
    return store.target();
  }

  public ManagedChannel channel() {
    return channel;
  }

  @Override
  public void close() throws IOException {
    channel.shutdownNow();
    store.close();
  }
}
