package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;

/**
 * The writes that a watch has seen. Each put and each deleted key is one write. If more than 4,096
 * different keys or prefixes were written, each of their counts may be too low by up to one in
 * 2,000 of all writes. Immutable.
 *
 * @param length how long the watch was open
 * @param keys the 20 keys with most writes, most first
 * @param prefixes the same for prefixes. A key counts for one prefix: its bytes up to and including
 *     the last slash, empty if it has none
 */
public record WriteSample(Duration length, long writes, List<Count> keys, List<Count> prefixes) {
  public WriteSample {
    keys = List.copyOf(keys);
    prefixes = List.copyOf(prefixes);
  }

  /**
   * The writes of one key or one prefix.
   *
   * @param name cut to 1 KiB
   */
  public record Count(ByteString name, long writes) {}
}
