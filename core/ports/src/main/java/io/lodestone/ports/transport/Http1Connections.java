package io.lodestone.ports.transport;

import io.netty.channel.ChannelPipeline;

/**
 * Adds the handlers for HTTP/1.1 to a connection, once it is clear that the client does not speak
 * HTTP/2. Thread-safe.
 */
@FunctionalInterface
public interface Http1Connections {
  /** Adds handlers for HTTP/1.1 to the end of {@code pipeline}; they then receive the bytes. */
  void install(ChannelPipeline pipeline);
}
