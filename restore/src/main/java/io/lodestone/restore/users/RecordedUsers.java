package io.lodestone.restore.users;

import com.google.common.collect.Sets;
import io.lodestone.api.authpb.Role;
import io.lodestone.api.authpb.User;
import io.lodestone.auth.Bcrypt;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The users that a cluster will have if it is made of a base. Immutable. */
public final class RecordedUsers {
  /** The user that etcd requires before it turns authentication on. */
  public static final String ROOT = "root";

  private boolean loginRequired;
  private Instant recordedAt = Instant.EPOCH;
  private final Map<String, User> users = new HashMap<>();
  private final Map<String, Role> roles = new HashMap<>();

  private RecordedUsers() {}

  /** Reads a stream up to its first row. Users change only with a new base. */
  public static RecordedUsers read(RevisionStream base) throws IOException, InterruptedException {
    RecordedUsers found = new RecordedUsers();
    for (StreamItem item = base.next();
        item instanceof StreamItem.BaseStart || item instanceof StreamItem.SideState;
        item = base.next()) {
      if (item instanceof StreamItem.BaseStart start) {
        found = new RecordedUsers();
        found.recordedAt = start.capturedAt();
      } else if (item instanceof StreamItem.AuthState auth) {
        found.loginRequired = auth.enabled();
      } else if (item instanceof StreamItem.UserState state) {
        found.users.put(state.user().getName().toStringUtf8(), state.user());
      } else if (item instanceof StreamItem.RoleState state) {
        found.roles.put(state.role().getName().toStringUtf8(), state.role());
      }
    }
    return found;
  }

  Instant recordedAt() {
    return recordedAt;
  }

  Map<String, User> users() {
    return Collections.unmodifiableMap(users);
  }

  /** Returns the roles that only one side has, or that have other permissions. */
  List<String> rolesThatDifferIn(RecordedUsers other) {
    return Sets.union(roles.keySet(), other.roles.keySet()).stream()
        .filter(name -> !Objects.equals(roles.get(name), other.roles.get(name)))
        .toList();
  }

  /** Whether authentication is on. */
  public boolean requiresLogin() {
    return loginRequired;
  }

  /** Whether that cluster would turn this login away. Takes tens of milliseconds. */
  public boolean rejects(String user, String password) {
    return loginRequired
        && !Bcrypt.DEFAULT.matches(
            password, users.getOrDefault(user, User.getDefaultInstance()).getPassword());
  }
}
