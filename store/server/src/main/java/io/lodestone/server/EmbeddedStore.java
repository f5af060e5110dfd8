package io.lodestone.server;

import io.lodestone.api.LoopbackPorts;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An etcd v3 server inside this process: real port, real files. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedStore store = EmbeddedStore.builder().start()) {
 *   Client client = Client.builder().endpoints(store.endpoint()).build();
 *   ...
 * }
 * }</pre>
 */
public final class EmbeddedStore implements AutoCloseable {
  private final StoreServer server;
  private final Optional<Path> temporary;

  private EmbeddedStore(StoreServer server, Optional<Path> temporary) {
    this.server = server;
    this.temporary = temporary;
  }

  /** A store on a free loopback port, in a temporary directory, unless set otherwise. */
  public static Builder builder() {
    return new Builder();
  }

  /** The settings of a store that is still to be started. Confined to one thread. */
  public static final class Builder {
    private final List<String> flags = new ArrayList<>();
    private Optional<Path> dataDir = Optional.empty();
    private String scheme = "http";
    private int port;

    private Builder() {}

    /** Keeps the data here; existing data is served again. */
    public Builder dataDir(Path directory) {
      dataDir = Optional.of(directory);
      return this;
    }

    public Builder port(int clientPort) {
      port = clientPort;
      return this;
    }

    /** Serves https only; certificates are named by {@link #flags}. */
    public Builder tls() {
      scheme = "https";
      return this;
    }

    /** Adds flags of etcd, for example {@code --max-txn-ops=1000}. */
    public Builder flags(String... more) {
      flags.addAll(List.of(more));
      return this;
    }

    /** Starts the store. When this returns, clients can connect. */
    public EmbeddedStore start() throws IOException {
      Optional<Path> temporary =
          dataDir.isPresent()
              ? Optional.empty()
              : Optional.of(Files.createTempDirectory("lodestone-store"));
      try {
        StoreConfig config =
            config(
                dataDir.or(() -> temporary).orElseThrow(),
                port > 0 ? port : LoopbackPorts.reserve(1).get(0));
        StoreServer server =
            listensToMembers() ? StoreServer.start(config) : StoreServer.startUnreachable(config);
        return new EmbeddedStore(server, temporary);
      } catch (IOException | RuntimeException e) {
        delete(temporary);
        throw e;
      }
    }

    /**
     * Whether the flags name a port for other members. etcd's default port exists only once on this
     * machine, so it is not taken unasked.
     */
    private boolean listensToMembers() {
      return flags.stream().anyMatch(flag -> flag.startsWith("--listen-peer-urls"));
    }

    private StoreConfig config(Path directory, int clientPort) {
      String url = scheme + "://127.0.0.1:" + clientPort;
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "--data-dir=" + directory,
                  "--listen-client-urls=" + url,
                  "--advertise-client-urls=" + url));
      arguments.addAll(flags);
      return StoreConfig.read(arguments, Map.of());
    }
  }

  /** The client URL, for example {@code http://127.0.0.1:34567}. */
  public String endpoint() {
    return url().toString();
  }

  /** The host and port for clients, for example {@code 127.0.0.1:34567}. */
  public String target() {
    return url().host() + ":" + url().port();
  }

  private ListenUrl url() {
    return server.clientUrls().get(0);
  }

  /** Stops serving; deletes the data if the directory is a temporary one. */
  @Override
  public void close() throws IOException {
    server.close();
    delete(temporary);
  }

  private static void delete(Optional<Path> directory) throws IOException {
    if (directory.isPresent()) {
      DurableFiles.deleteTree(directory.get());
    }
  }
}
