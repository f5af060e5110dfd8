package io.lodestone.ports.http;

import io.netty.buffer.ByteBuf;

/**
 * Reads the body of one HTTP request and answers the request. Confined to its connection's event
 * loop.
 */
interface HttpRequestExchange {
  /** Handles a piece of the request's body, which the caller releases. */
  void body(ByteBuf piece);

  /** Called when the request is complete. */
  void end();

  /** Called when the rest of the body is not valid HTTP. */
  default void unreadable() {}

  /** Called when the connection accepts more bytes. */
  default void writable() {}

  /** Called when the connection was closed. */
  default void connectionClosed() {}
}
