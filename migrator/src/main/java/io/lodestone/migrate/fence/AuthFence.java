package io.lodestone.migrate.fence;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.authpb.Permission;
import io.lodestone.api.authpb.Role;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stops writes on a cluster by taking the write permissions from every role. These changes go
 * through Raft's log, so all members refuse the same writes: those that come after them in the log.
 * Only root can still write, and leases still expire. The original roles are saved on disk before
 * the first one is changed.
 */
final class AuthFence implements Fence {
  private static final long DEADLINE_SECONDS = 5;

  private final EtcdConnection cluster;
  private final RolePermissions roles;
  private final String user;
  private final OriginalRoles revoked;

  /**
   * @param user our own user, the only one with the role root
   */
  AuthFence(EtcdConnection cluster, String user, OriginalRoles revoked) {
    this.cluster = cluster;
    this.roles = new RolePermissions(cluster);
    this.user = user;
    this.revoked = revoked;
  }

  @Override
  public void prepare() {
    List<Role> unused = requirePossible();
  }

  @Override
  public long raise() throws IOException {
    requirePossible();
    List<Role> before = revoked.remembered();
    if (before.isEmpty()) {
      before = roles.thatMayWrite();
      revoked.remember(before);
    }
    for (Role role : before) {
      roles.become(role.getName(), withoutWrites(role.getKeyPermissionList()));
    }
    List<Role> left = roles.thatMayWrite();
    if (!left.isEmpty()) {
      throw new LodestoneException(
          "role "
              + KeyText.of(left.get(0).getName())
              + " was granted write permission in the meantime",
          "do not change users or roles while the source is fenced, then try again");
    }
    return cluster.revision();
  }

  @Override
  public void lower() throws IOException {
    for (Role role : revoked.remembered()) {
      if (roles.exists(role.getName())) { // somebody may have removed it after the fence
        roles.become(role.getName(), role.getKeyPermissionList());
      }
    }
    revoked.delete();
  }

  @Override
  public boolean stopsReplay() {
    return false;
  }

  /** The roles that would lose permissions. Fails if some users could still write. */
  List<Role> requirePossible() {
    if (!isAuthenticationOn()) {
      throw new LodestoneException(
              "authentication is disabled on the source: anyone can write, so revoking"
                  + " permissions has no effect",
              "fence the source with an alarm")
          .remediedBy(MigrationRemedy.ALARM_FENCE);
    }
    List<String> others =
        roles.usersWithRoot().stream().filter(name -> !name.equals(user)).toList();
    if (!others.isEmpty()) {
      throw new LodestoneException(
              "writes by "
                  + String.join(", ", others)
                  + " cannot be fenced, because of the root role",
              "fence the source with an alarm, which also stops root")
          .remediedBy(MigrationRemedy.ALARM_FENCE);
    }
    return roles.thatMayWrite();
  }

  private boolean isAuthenticationOn() {
    RangeRequest read =
        RangeRequest.newBuilder().setKey(RolePermissions.ANY_KEY).setCountOnly(true).build();
    try {
      RangeResponse unused =
          KVGrpc.newBlockingStub(cluster.channelWithoutLogin())
              .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
              .range(read);
      return false;
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.INVALID_ARGUMENT || code == Status.Code.PERMISSION_DENIED) {
        return true;
      }
      throw new LodestoneException(
          "cannot tell whether authentication is enabled: " + e.getStatus(),
          "check the source's members, then try again",
          e);
    }
  }

  private static List<Permission> withoutWrites(List<Permission> permissions) {
    return permissions.stream()
        .filter(permission -> permission.getPermType() != Permission.Type.WRITE)
        .map(permission -> permission.toBuilder().setPermType(Permission.Type.READ).build())
        .toList();
  }
}
