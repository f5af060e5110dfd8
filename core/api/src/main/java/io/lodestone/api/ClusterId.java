package io.lodestone.api;

import io.lodestone.api.etcdserverpb.ResponseHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A cluster's identity; prints as etcdctl prints it, in lower-case hex. Immutable. */
@NullMarked
public record ClusterId(long value) {
  /** What a header without an id carries, such as kine's. */
  public static final ClusterId UNKNOWN = new ClusterId(0);

  /** Returns the cluster that has sent an answer. */
  public static ClusterId of(ResponseHeader header) {
    return new ClusterId(header.getClusterId());
  }

  /**
   * Reads what {@link #toString} prints.
   *
   * @throws NumberFormatException for any other text
   */
  public static ClusterId parse(String hex) {
    return new ClusterId(Long.parseUnsignedLong(hex, 16));
  }

  public boolean known() {
    return value != 0;
  }

  /** Whether both ids are known, and name different clusters. */
  public boolean contradicts(ClusterId other) {
    return known() && other.known() && value != other.value;
  }

  // The generated equals and hashCode take a command tens of milliseconds to link.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterId id && value == id.value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
