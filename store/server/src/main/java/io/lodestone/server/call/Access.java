package io.lodestone.server.call;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.auth.AttachedKeys;
import io.lodestone.auth.AuthView;
import io.lodestone.auth.Authenticator;
import io.lodestone.auth.Identity;
import io.lodestone.auth.Permissions;
import io.lodestone.ports.call.Caller;
import java.util.function.Supplier;

/**
 * Identifies the user of the current call and checks permissions. If a check fails, it throws a
 * {@link StoreException} with etcd's text. While authentication is off, everything is allowed.
 * Thread-safe; never blocks.
 */
public final class Access {
  private final Supplier<AuthView> auth;
  private final Authenticator logins;
  private final AttachedKeys leaseKeys;

  public Access(Supplier<AuthView> auth, Authenticator logins, AttachedKeys leaseKeys) {
    this.auth = auth;
    this.logins = logins;
    this.leaseKeys = leaseKeys;
  }

  /**
   * The user of the current call: nobody if authentication is off or the call names no user. Fails
   * with INVALID_AUTH_TOKEN for a token that is not valid.
   */
  public Identity user() {
    return user(Caller.current());
  }

  /** The same for another call, or for this one on another thread. */
  public Identity user(Caller caller) {
    AuthView now = auth.get();
    if (!now.enabled()) {
      return Identity.NOBODY;
    }
    if (caller.token().isPresent()) {
      return logins.identify(caller.token());
    }
    return caller
        .certificateName()
        .map(name -> new Identity(name, now.revision()))
        .orElse(Identity.NOBODY);
  }

  public void checkRange(Identity user, ByteString key, ByteString rangeEnd) {
    AuthView now = auth.get();
    if (now.enabled()) {
      now.checkRange(user, new KeyRange(key, rangeEnd));
    }
  }

  /** Checks the permissions for a transaction that cannot write. */
  public void checkTxn(Identity user, TxnRequest txn) {
    permissionsOf(user).check(txn);
  }

  /** Fails if users or roles have changed since {@code user} was identified. */
  public void checkStillValid(Identity user) {
    if (user.authRevision() != 0 && user.authRevision() != auth.get().revision()) {
      throw new StoreException(ErrorCode.OLD_AUTH_REVISION);
    }
  }

  /** Fails unless the current call comes from a user with the root role. */
  public void requireAdmin() {
    if (auth.get().enabled()) {
      auth.get().checkAdmin(user());
    }
  }

  /** Fails unless the current call names a user. */
  public void requireUser() {
    if (auth.get().enabled()) {
      auth.get().checkLogin(user());
    }
  }

  /**
   * Fails unless the current call may renew {@code lease}, which requires permission to write all
   * its keys.
   */
  public void checkRenewal(LeaseId lease) {
    AuthView now = auth.get();
    if (now.enabled()) {
      Identity user = user();
      now.checkLogin(user);
      permissionsOf(user).checkLeaseWritable(lease.value());
    }
  }

  /**
   * Fails unless the current call may see which keys {@code lease} has, which requires permission
   * to read them all.
   */
  public void checkKeysOf(LeaseId lease) {
    AuthView now = auth.get();
    if (now.enabled()) {
      Identity user = user();
      now.checkLogin(user);
      permissionsOf(user).checkLeaseReadable(lease.value());
    }
  }

  private Permissions permissionsOf(Identity user) {
    return new Permissions(auth.get(), user, leaseKeys);
  }
}
