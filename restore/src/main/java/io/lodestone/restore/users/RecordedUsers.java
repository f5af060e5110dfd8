package io.lodestone.restore.users;

import com.google.protobuf.ByteString;
import io.lodestone.auth.Bcrypt;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The users that a cluster will have if it is made of a base. Immutable. */
public final class RecordedUsers {
  /** The user that etcd requires before it turns authentication on. */
  public static final String ROOT = "root";

  private final boolean loginRequired;
  private final Map<String, ByteString> passwordHashes;

  private RecordedUsers(boolean loginRequired, Map<String, ByteString> passwordHashes) {
    this.loginRequired = loginRequired;
    this.passwordHashes = passwordHashes;
  }

  /** Reads a stream up to its first row. Users change only with a new base. */
  public static RecordedUsers read(RevisionStream base) throws IOException, InterruptedException {
    boolean enabled = false;
    Map<String, ByteString> hashes = new HashMap<>();
    for (StreamItem item = base.next();
        item instanceof StreamItem.BaseStart || item instanceof StreamItem.SideState;
        item = base.next()) {
      if (item instanceof StreamItem.BaseStart) {
        enabled = false;
        hashes.clear();
      } else if (item instanceof StreamItem.AuthState auth) {
        enabled = auth.enabled();
      } else if (item instanceof StreamItem.UserState state) {
        hashes.put(state.user().getName().toStringUtf8(), state.user().getPassword());
      }
    }
    return new RecordedUsers(enabled, hashes);
  }

  /** Whether authentication is on. */
  public boolean requiresLogin() {
    return loginRequired;
  }

  /** Whether that cluster would turn this login away. Takes tens of milliseconds. */
  public boolean rejects(String user, String password) {
    return loginRequired
        && !Bcrypt.DEFAULT.matches(password, passwordHashes.getOrDefault(user, ByteString.EMPTY));
  }
}
