package io.lodestone.etcdfile.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The content of one of the two meta pages of a bbolt file. It says where the newest tree begins.
 * Immutable.
 *
 * @param rootPage number of the root page of the tree of buckets
 * @param pages the page count; no page of the database has a higher number
 * @param txid transaction id; of the two meta pages, the one with the higher id counts
 */
record BoltMeta(int version, int pageSize, long rootPage, long pages, long txid) {

  /** The 64 bytes that follow a meta page's header. */
  byte[] encode() {
    byte[] bytes = new byte[BoltLayout.META_BYTES];
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    buffer.putInt(BoltLayout.MAGIC).putInt(version).putInt(pageSize).putInt(0);
    buffer
        .putLong(rootPage)
        .putLong(0)
        .putLong(BoltLayout.NO_FREELIST)
        .putLong(pages)
        .putLong(txid);
    buffer.putLong(BoltLayout.checksum(bytes, 0, BoltLayout.META_CHECKED_BYTES));
    return bytes;
  }

  /** Whether a meta with a right magic number and checksum begins at {@code at}. */
  static boolean isValidAt(byte[] bytes, int at) {
    return at + BoltLayout.META_BYTES <= bytes.length
        && BoltLayout.intAt(bytes, at) == BoltLayout.MAGIC
        && BoltLayout.checksum(bytes, at, BoltLayout.META_CHECKED_BYTES)
            == BoltLayout.longAt(bytes, at + BoltLayout.META_CHECKED_BYTES);
  }

  static BoltMeta decode(byte[] bytes, int at) {
    return new BoltMeta(
        BoltLayout.intAt(bytes, at + 4),
        BoltLayout.intAt(bytes, at + 8),
        BoltLayout.longAt(bytes, at + 16),
        BoltLayout.longAt(bytes, at + 40),
        BoltLayout.longAt(bytes, at + 48));
  }
}
