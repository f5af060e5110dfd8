package io.lodestone.etcdfile.wal;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32C;

/**
 * Computes a CRC-32C that can continue from a given value, which {@link CRC32C} alone cannot. etcd
 * chains one checksum through all records of all WAL files. Confined to one thread.
 */
final class ChainedCrc {
  private static final int POLYNOMIAL = 0x82f63b78;

  private final CRC32C crc = new CRC32C();

  /** The JDK uses the processor's instructions only for arrays, which a ByteString hides. */
  private final byte[] piece = new byte[8 << 10];

  ChainedCrc(int start) {
    restart(start);
  }

  void update(ByteString data) {
    for (int at = 0; at < data.size(); at += piece.length) {
      int length = Math.min(piece.length, data.size() - at);
      data.substring(at, at + length).copyTo(piece, 0);
      crc.update(piece, 0, length);
    }
  }

  /** Continues from {@code start}. */
  void restart(int start) {
    crc.reset();
    int word = wordWithChecksum(start);
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      crc.update(word >>> shift);
    }
  }

  /** The four bytes with this checksum, the first one lowest. Runs the 32 steps backwards. */
  private static int wordWithChecksum(int checksum) {
    int register = ~checksum;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      register = register < 0 ? (register ^ POLYNOMIAL) << 1 | 1 : register << 1;
    }
    return ~register;
  }

  int value() {
    return (int) crc.getValue();
  }
}
