package io.lodestone.console.page;

import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.authpb.Permission;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleGetRequest;
import io.lodestone.api.etcdserverpb.AuthRoleGetResponse;
import io.lodestone.api.etcdserverpb.AuthRoleListRequest;
import io.lodestone.api.etcdserverpb.AuthUserGetRequest;
import io.lodestone.api.etcdserverpb.AuthUserGetResponse;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.client.AuthProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.text.Formats;
import java.util.List;

/**
 * The users and roles of a cluster.
 *
 * @param truncated whether there are more than {@value #MOST} of either
 * @param authentication whether it is on; if not, the permissions have no effect
 */
public record UsersPage(
    List<User> users, List<RoleGrants> roles, boolean truncated, boolean authentication) {
  /** Each costs etcd a request through Raft. */
  private static final int MOST = 200;

  /** A user of the cluster. */
  public record User(String name, List<String> roles) {}

  /** A role, and who has it. */
  public record RoleGrants(String name, List<Grant> permissions, List<String> users) {}

  /**
   * One permission.
   *
   * @param keys one key, a prefix with a star, or a range {@code [from, to)}
   */
  public record Grant(String access, String keys) {}

  public static UsersPage load(ConsoleRequest request) {
    EtcdConnection cluster = request.cluster().connection();
    List<String> userNames =
        cluster
            .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
            .getUsersList();
    List<String> roleNames =
        cluster
            .read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
            .getRolesList();
    List<User> users = userNames.stream().limit(MOST).map(name -> user(cluster, name)).toList();
    List<RoleGrants> roles =
        roleNames.stream().limit(MOST).map(name -> role(cluster, name, users)).toList();
    return new UsersPage(
        users,
        roles,
        userNames.size() > MOST || roleNames.size() > MOST,
        new AuthProbe(cluster).read().state().enabled());
  }

  private static User user(EtcdConnection cluster, String name) {
    AuthUserGetResponse user =
        cluster.read(
            AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name).build());
    return new User(
        KeyText.visible(name), user.getRolesList().stream().map(KeyText::visible).toList());
  }

  private static RoleGrants role(EtcdConnection cluster, String name, List<User> users) {
    AuthRoleGetResponse role =
        cluster.read(
            AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(name).build());
    String shown = KeyText.visible(name);
    return new RoleGrants(
        shown,
        name.equals("root")
            ? List.of(new Grant("readwrite", "*"))
            : role.getPermList().stream().map(UsersPage::grant).toList(),
        users.stream().filter(user -> user.roles().contains(shown)).map(User::name).toList());
  }

  private static Grant grant(Permission permission) {
    KeyRange range = new KeyRange(permission.getKey(), permission.getRangeEnd());
    return new Grant(Formats.words(permission.getPermType()), keys(range));
  }

  private static String keys(KeyRange range) {
    String start = Formats.key(range.start());
    if (range.isSingle()) {
      return start;
    }
    if (range.equals(KeyRange.all()) || range.equals(KeyRange.prefix(range.start()))) {
      return range.equals(KeyRange.all()) ? "*" : start + "*";
    }
    return "[" + start + ", " + (range.isFromKey() ? "…" : Formats.key(range.end())) + ")";
  }
}
