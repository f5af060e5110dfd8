package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * What a range of keys held at one revision. Bytes are those of keys and values, without history.
 * Immutable.
 *
 * @param complete false if the scan ended early; the numbers then cover the first keys only
 * @param prefixes the 20 prefixes with most bytes, largest first. A key counts for one prefix: its
 *     bytes up to and including the last slash, empty if it has none
 * @param largest the 20 keys with most bytes, largest first
 */
public record KeyspaceUsage(
    long revision,
    long keys,
    long bytes,
    boolean complete,
    List<Share> prefixes,
    List<Share> largest) {

  public KeyspaceUsage {
    prefixes = List.copyOf(prefixes);
    largest = List.copyOf(largest);
  }

  /**
   * The part of the keyspace that one prefix or one key takes.
   *
   * @param name cut to 1 KiB
   */
  public record Share(ByteString name, long keys, long bytes) {}
}
