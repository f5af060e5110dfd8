package io.lodestone.auth;

import com.google.protobuf.ByteString;

/**
 * Finds the keys that are attached to a lease: whoever uses a lease must be allowed to write all of
 * them.
 */
@FunctionalInterface
public interface AttachedKeys {
  /** The keys of a lease; empty for an unknown one. Never called with 0, which is no lease. */
  Iterable<ByteString> ofLease(long lease);
}
