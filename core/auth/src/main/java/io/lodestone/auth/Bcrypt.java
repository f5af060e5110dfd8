package io.lodestone.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Hashes and checks passwords as etcd does, with bcrypt in the format {@code $2a$}. Takes tens of
 * milliseconds. Thread-safe.
 */
public final class Bcrypt {
  private static final int MIN_COST = 4;
  private static final int MAX_COST = 31;
  private static final int DEFAULT_COST = 10;
  private static final int MAX_PASSWORD_BYTES = 72;

  private static final int SALT_BYTES = 16;

  /** Has etcd's default cost. */
  public static final Bcrypt DEFAULT = new Bcrypt(DEFAULT_COST);

  private final int cost;

  /**
   * @param cost 4 to 31; any other means etcd's default of 10
   */
  public Bcrypt(int cost) {
    this.cost = cost < MIN_COST || cost > MAX_COST ? DEFAULT_COST : cost;
  }

  /** Hashes a password; fails with PASSWORD_TOO_LONG above 72 bytes. */
  public ByteString hash(String password) {
    return ByteString.copyFrom(
        BCrypt.with(BCrypt.Version.VERSION_2A).hash(cost, bytesOf(password)));
  }

  /** The same with a salt that is derived from {@code seed}, for processes that must agree. */
  public ByteString hash(String password, String seed) {
    byte[] salt =
        Arrays.copyOf(
            Hashing.sha256().hashString(seed, StandardCharsets.UTF_8).asBytes(), SALT_BYTES);
    return ByteString.copyFrom(
        BCrypt.with(BCrypt.Version.VERSION_2A).hash(cost, salt, bytesOf(password)));
  }

  private static byte[] bytesOf(String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_PASSWORD_BYTES) {
      throw new StoreException(ErrorCode.PASSWORD_TOO_LONG);
    }
    return bytes;
  }

  /**
   * Whether the password has this hash; false if the hash is invalid. Only the first 72 bytes of a
   * password count.
   */
  public boolean matches(String password, ByteString hash) {
    if (hash.isEmpty()) {
      return false;
    }
    return BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
        .verify(password.getBytes(StandardCharsets.UTF_8), hash.toByteArray())
        .verified;
  }
}
