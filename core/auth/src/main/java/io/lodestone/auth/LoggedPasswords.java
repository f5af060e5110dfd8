package io.lodestone.auth;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import java.util.Base64;
import java.util.function.Supplier;

/**
 * Finds the password hash to store for a user when a request from Raft's log is applied. Since etcd
 * 3.5, the request in the log has a bcrypt hash in base64. Before 3.5, it had the password itself,
 * so every member hashes the password on its own. Confined to the apply thread.
 */
final class LoggedPasswords {
  private final Bcrypt bcrypt;
  private final Supplier<AuthRules> rules;

  LoggedPasswords(Bcrypt bcrypt, Supplier<AuthRules> rules) {
    this.bcrypt = bcrypt;
    this.rules = rules;
  }

  /**
   * The hash to store; empty if the log carries neither password nor hash. Fails with
   * NO_PASSWORD_USER if the hash is not base64.
   */
  ByteString stored(String password, String hashedInBase64) {
    if (hashedInBase64.isEmpty() && (!password.isEmpty() || rules.get().hashesEmptyPasswords())) {
      return bcrypt.hash(password);
    }
    return decode(hashedInBase64.replace("\r", "").replace("\n", ""));
  }

  private static ByteString decode(String base64) {
    if (base64.length() % 4 != 0) {
      throw new StoreException(ErrorCode.NO_PASSWORD_USER);
    }
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new StoreException(
          ErrorCode.NO_PASSWORD_USER, ErrorCode.NO_PASSWORD_USER.text(), "", e);
    }
  }
}
