package io.lodestone.client;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.authpb.Permission;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleGetRequest;
import io.lodestone.api.etcdserverpb.AuthRoleListRequest;
import io.lodestone.api.etcdserverpb.AuthUserGetRequest;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The roles of each user and the permissions of each role. They are compared to find out whether a
 * cluster has changed its users or roles. This is for etcd 3.4, which does not report its auth
 * revision. {@link AuthProbe} adds passwords, and whether authentication is on.
 */
public record UserGrants(Map<String, List<String>> users, Map<String, List<Permission>> roles) {
  /**
   * The root role, whose permissions cannot be changed. etcd lists permissions that were never
   * granted.
   */
  private static final String ROOT = "root";

  /** A listed user or role may have been deleted before it is read. */
  private static final Set<ErrorCode> GONE =
      Set.of(ErrorCode.USER_NOT_FOUND, ErrorCode.ROLE_NOT_FOUND);

  /**
   * Whether users, roles, permissions or authentication of a cluster are no longer those of a copy;
   * false if the cluster denies access.
   */
  public static boolean haveChanged(EtcdConnection cluster, List<SideState> copy) {
    try {
      return new AuthProbe(cluster).read().hasChangedSince(AuthProbe.Reading.of(copy));
    } catch (StoreException e) {
      if (UnavailableException.isAbsence(e)) {
        throw e;
      }
      // The stream makes the same requests from now on, and logs the missing permission.
      return false;
    }
  }

  /** Reads the grants of a running cluster; needs the root role if authentication is on. */
  public static UserGrants of(EtcdConnection cluster) {
    while (true) {
      try {
        return read(cluster);
      } catch (StoreException e) {
        if (!GONE.contains(e.code())) {
          throw e;
        }
      }
    }
  }

  private static UserGrants read(EtcdConnection cluster) {
    UserGrants grants = new UserGrants(new TreeMap<>(), new TreeMap<>());
    for (String user :
        cluster
            .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
            .getUsersList()) {
      AuthUserGetRequest request = AuthUserGetRequest.newBuilder().setName(user).build();
      grants.users.put(
          user,
          cluster.read(AuthGrpc.getUserGetMethod(), request).getRolesList().stream().toList());
    }
    for (String role :
        cluster
            .read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
            .getRolesList()) {
      AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(role).build();
      grants.add(role, cluster.read(AuthGrpc.getRoleGetMethod(), request).getPermList());
    }
    return grants;
  }

  /** The grants in a copy of a cluster. */
  public static UserGrants of(List<SideState> copy) {
    UserGrants grants = new UserGrants(new TreeMap<>(), new TreeMap<>());
    for (SideState state : copy) {
      if (state instanceof UserState known) {
        grants.users.put(
            known.user().getName().toStringUtf8(), List.copyOf(known.user().getRolesList()));
      } else if (state instanceof RoleState known) {
        grants.add(known.role().getName().toStringUtf8(), known.role().getKeyPermissionList());
      }
    }
    return grants;
  }

  private void add(String role, List<Permission> permissions) {
    roles.put(role, role.equals(ROOT) ? List.of() : List.copyOf(permissions));
  }
}
