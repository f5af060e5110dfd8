package io.lodestone.migrate.follow;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lodestone.api.authpb.Permission;
import io.lodestone.api.authpb.Role;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.AuthDisableRequest;
import io.lodestone.api.etcdserverpb.AuthEnableRequest;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleAddRequest;
import io.lodestone.api.etcdserverpb.AuthRoleDeleteRequest;
import io.lodestone.api.etcdserverpb.AuthRoleGetRequest;
import io.lodestone.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.lodestone.api.etcdserverpb.AuthRoleListRequest;
import io.lodestone.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.api.etcdserverpb.AuthUserDeleteRequest;
import io.lodestone.api.etcdserverpb.AuthUserGetRequest;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.run.EtcdVersion;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Gives a running destination the users, roles and passwords of the source, through its API. Only a
 * snapshot of the source has the password hashes, and etcd takes one in place of a password from
 * 3.5 on. Every step may be repeated. Confined to the migration's thread.
 */
public final class UserCopy {
  private static final String ROOT = "root";

  private final RevisionSource snapshots;
  private final EtcdConnection destination;
  private final MigrationStateTracker tracker;

  /** The user whose password stays as it is. */
  private final Optional<String> ownLogin;

  private record Users(AuthState auth, Map<String, User> users, Map<String, Role> roles) {}

  UserCopy(
      RevisionSource snapshots,
      EtcdConnection destination,
      MigrationStateTracker tracker,
      Optional<String> ownLogin) {
    this.ownLogin = ownLogin;
    this.snapshots = snapshots;
    this.destination = destination;
    this.tracker = tracker;
  }

  /** Whether every member of {@code cluster} takes password hashes. */
  public static boolean isPossible(EtcdConnection cluster) {
    return cluster.endpoints().stream()
        .map(cluster::status)
        .map(EtcdVersion::of)
        .allMatch(EtcdVersion::takesPasswordHashes);
  }

  /** Whether {@code cluster} has neither users nor roles. */
  public static boolean replacesNothing(EtcdConnection cluster) {
    return cluster
                .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                .getUsersCount()
            == 0
        && cluster
                .read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                .getRolesCount()
            == 0;
  }

  void run() throws IOException, InterruptedException {
    Users wanted = read();
    if (!wanted.auth().enabled()) {
      call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    }
    List<String> roles =
        call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()).getRolesList();
    List<String> users =
        call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()).getUsersList();
    wanted.roles().forEach((name, role) -> copy(role, roles.contains(name)));
    wanted.users().forEach((name, user) -> copy(user, users.contains(name)));
    for (String user : Sets.difference(Set.copyOf(users), wanted.users().keySet())) {
      call(
          AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(user).build());
    }
    for (String role : Sets.difference(Set.copyOf(roles), wanted.roles().keySet())) {
      call(
          AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    }
    if (wanted.auth().enabled()) {
      call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
    tracker
        .journal()
        .record(
            Event.USERS_COPIED,
            Map.of("authRevision", Long.toString(wanted.auth().authRevision())));
  }

  private Users read() throws IOException, InterruptedException {
    AuthState auth = new AuthState(false, 0);
    Map<String, User> users = new TreeMap<>();
    Map<String, Role> roles = new TreeMap<>();
    try (RevisionStream stream = snapshots.openAtBase(Reason.AUTH_CHANGED)) {
      Optional<StreamItem> item = Optional.empty();
      while (item.filter(one -> one instanceof RevisionRecord || one instanceof Complete)
          .isEmpty()) {
        tracker.checkRequests();
        item = stream.poll(Duration.ofMillis(100));
        if (item.orElse(null) instanceof AuthState found) {
          auth = found;
        } else if (item.orElse(null) instanceof UserState found) {
          users.put(found.user().getName().toStringUtf8(), found.user());
        } else if (item.orElse(null) instanceof RoleState found) {
          roles.put(found.role().getName().toStringUtf8(), found.role());
        }
      }
    }
    return new Users(auth, users, roles);
  }

  private void copy(Role role, boolean exists) {
    String name = role.getName().toStringUtf8();
    if (!exists) {
      call(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
    }
    // etcd answers for the role root with a permission that it does not store.
    List<Permission> present =
        name.equals(ROOT)
            ? List.of()
            : call(
                    AuthGrpc.getRoleGetMethod(),
                    AuthRoleGetRequest.newBuilder().setRole(name).build())
                .getPermList();
    if (present.equals(role.getKeyPermissionList())) {
      return;
    }
    present.stream()
        .map(
            one ->
                AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(name)
                    .setKey(one.getKey())
                    .setRangeEnd(one.getRangeEnd())
                    .build())
        .distinct()
        .forEach(request -> call(AuthGrpc.getRoleRevokePermissionMethod(), request));
    for (Permission permission : role.getKeyPermissionList()) {
      call(
          AuthGrpc.getRoleGrantPermissionMethod(),
          AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build());
    }
  }

  private void copy(User user, boolean exists) {
    String name = user.getName().toStringUtf8();
    boolean withoutPassword = user.getOptions().getNoPassword();
    // Only adding a user sets whether it has a password. Our own login must stay.
    boolean addedAgain = exists && !user.getRolesList().contains(ROOT) && !name.equals(ROOT);
    if (addedAgain) {
      call(
          AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(name).build());
    }
    if (!exists || addedAgain) {
      call(
          AuthGrpc.getUserAddMethod(),
          AuthUserAddRequest.newBuilder()
              .setName(name)
              .setPassword(withoutPassword ? "" : UUID.randomUUID().toString())
              .setOptions(user.getOptions())
              .build());
    }
    copyRoles(name, user.getRolesList());
    if (!withoutPassword && (addedAgain || !ownLogin.equals(Optional.of(name)))) {
      String hash = Base64.getEncoder().encodeToString(user.getPassword().toByteArray());
      call(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder().setName(name).setHashedPassword(hash).build());
    }
  }

  private void copyRoles(String user, List<String> wanted) {
    List<String> present =
        call(AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(user).build())
            .getRolesList();
    for (String role : Sets.difference(Set.copyOf(wanted), Set.copyOf(present))) {
      call(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    }
    for (String role : Sets.difference(Set.copyOf(present), Set.copyOf(wanted))) {
      call(
          AuthGrpc.getUserRevokeRoleMethod(),
          AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
    }
  }

  @CanIgnoreReturnValue
  private <Q extends Message, A extends Message> A call(MethodDescriptor<Q, A> method, Q request) {
    return destination.write(method, request);
  }
}
