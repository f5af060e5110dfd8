package io.lodestone.conformance;

import java.io.IOException;

/**
 * A running server that the conformance tests compare with another one. It has one member, and the
 * tests know only its client endpoint. Confined to one thread; {@link #close} stops it, twice is
 * harmless.
 */
public interface Contestant extends AutoCloseable {

  /** The server's name for reports, for example {@code etcd 3.5.30}. */
  String name();

  /** {@code host:port} of the client port, which serves gRPC and HTTP without TLS. */
  String endpoint();

  /** Ends the server without giving it a chance to finish anything. */
  void kill();

  /**
   * Starts the server again on the same data directory and ports, after {@link #kill} or while it
   * runs; returns when it responds.
   */
  void restart() throws IOException, InterruptedException;

  @Override
  void close();
}
