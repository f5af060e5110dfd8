package io.lodestone.client.tree;

import com.google.protobuf.ByteString;

/**
 * Names one page of a level.
 *
 * @param from the page's first possible entry; empty for the first page
 */
record PageStart(ByteString prefix, ByteString from) {
  static PageStart first(ByteString prefix) {
    return new PageStart(prefix, ByteString.EMPTY);
  }
}
