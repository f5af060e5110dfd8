package io.lodestone.console.page;

import com.google.protobuf.ByteString;

/** The frame for the changes below a prefix, which the browser gets as a stream of events. */
public record WatchPage(ByteString prefix) {
  public static WatchPage load(ConsoleRequest request) {
    return new WatchPage(request.prefix());
  }
}
