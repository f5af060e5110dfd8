package io.lodestone.auth;

import com.google.protobuf.ByteString;

/**
 * Stores the rows of an {@link AuthStore}, with keys and values exactly as in etcd's buckets.
 * Called on the apply thread. The rows are written in the same batch as the applied index, so that
 * both always match.
 */
public interface AuthRows {
  /**
   * Stores nothing, for a store whose state is saved by other code, from {@link
   * AuthStore#sideState}.
   */
  AuthRows NONE =
      new AuthRows() {
        @Override
        public void put(Bucket bucket, ByteString key, ByteString value) {}

        @Override
        public void delete(Bucket bucket, ByteString key) {}
      };

  void put(Bucket bucket, ByteString key, ByteString value);

  void delete(Bucket bucket, ByteString key);

  /** etcd's buckets. */
  enum Bucket {
    /** {@code authEnabled}: one byte, 0 or 1; {@code authRevision}: 8 bytes, big endian. */
    AUTH("auth"),
    /** User name to an encoded {@code authpb.User}. */
    USERS("authUsers"),
    /** Role name to an encoded {@code authpb.Role}. */
    ROLES("authRoles");

    private final String bucketName;

    Bucket(String bucketName) {
      this.bucketName = bucketName;
    }

    public String bucketName() {
      return bucketName;
    }
  }
}
