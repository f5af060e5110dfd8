package io.lodestone.ctl.auth;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.authpb.Permission;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleAddRequest;
import io.lodestone.api.etcdserverpb.AuthRoleAddResponse;
import io.lodestone.api.etcdserverpb.AuthRoleDeleteRequest;
import io.lodestone.api.etcdserverpb.AuthRoleDeleteResponse;
import io.lodestone.api.etcdserverpb.AuthRoleGetRequest;
import io.lodestone.api.etcdserverpb.AuthRoleGetResponse;
import io.lodestone.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.lodestone.api.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.lodestone.api.etcdserverpb.AuthRoleListRequest;
import io.lodestone.api.etcdserverpb.AuthRoleListResponse;
import io.lodestone.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.lodestone.api.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlOutput;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Implements the commands of {@code role}. */
public final class RoleCommands {
  private static final CtlFlag PREFIX =
      CtlFlag.toggle("prefix", "the permission is for all keys that begin with KEY");
  private static final CtlFlag FROM_KEY =
      CtlFlag.toggle("from-key", "the permission is for all keys from KEY on");

  public static final CommandNode GROUP =
      CommandNode.group(
          "role",
          "Adds, shows, changes and deletes roles.",
          CommandNode.command("add ROLE", "Adds a role.", RoleCommands::add),
          CommandNode.command("delete ROLE", "Deletes a role.", RoleCommands::delete),
          CommandNode.command("get ROLE", "Prints the permissions of a role.", RoleCommands::get),
          CommandNode.command("list", "Prints the names of all roles.", RoleCommands::list),
          CommandNode.command(
              "grant-permission ROLE read|write|readwrite KEY [RANGE_END]",
              "Lets a role read or write keys.",
              RoleCommands::grant,
              PREFIX,
              FROM_KEY),
          CommandNode.command(
              "revoke-permission ROLE KEY [RANGE_END]",
              "Takes a permission from a role.",
              RoleCommands::revoke,
              PREFIX,
              FROM_KEY));

  private RoleCommands() {}

  private static void add(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    AuthRoleAddResponse response =
        call.cluster()
            .write(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(call.text(0)).build(),
                call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("Role ", call.operands().get(0), " created")
            .fields(response.getHeader()));
  }

  private static void delete(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    AuthRoleDeleteResponse response =
        call.cluster()
            .write(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(call.text(0)).build(),
                call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("Role ", call.operands().get(0), " deleted")
            .fields(response.getHeader()));
  }

  private static void get(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    print(call, call.text(0));
  }

  static void print(Invocation call, String name) throws IOException, InterruptedException {
    AuthRoleGetResponse role =
        call.cluster()
            .read(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(name).build(),
                call.optionalTimeout());
    call.print(
        CtlReply.of(role)
            .simple(
                out -> {
                  out.line("Role ", ByteString.copyFromUtf8(name));
                  printPermissions(out, "KV Read:", role, Permission.Type.READ);
                  printPermissions(out, "KV Write:", role, Permission.Type.WRITE);
                })
            .fields(
                role.getHeader(),
                out ->
                    role.getPermList()
                        .forEach(
                            permission -> {
                              out.field(
                                  "PermType",
                                  " " + permission.getPermType()); // etcdctl has two blanks here
                              out.quotedField("Key", permission.getKey());
                              out.quotedField("RangeEnd", permission.getRangeEnd());
                            })));
  }

  private static void printPermissions(
      CtlOutput out, String heading, AuthRoleGetResponse role, Permission.Type type) {
    out.line(heading);
    for (Permission permission : role.getPermList()) {
      if (permission.getPermType() != type
          && permission.getPermType() != Permission.Type.READWRITE) {
        continue;
      }
      KeyRange keys = new KeyRange(permission.getKey(), permission.getRangeEnd());
      if (keys.isSingle()) {
        out.line("\t", keys.start());
      } else if (keys.end().equals(KeyRange.prefix(keys.start()).end())) {
        out.line("\t", interval(keys), " (prefix ", keys.start(), ")");
      } else {
        out.line("\t", interval(keys));
      }
    }
  }

  private static ByteString interval(KeyRange keys) {
    ByteString end =
        keys.isFromKey()
            ? ByteString.copyFromUtf8("<open ended>")
            : keys.end().concat(ByteString.copyFromUtf8(")"));
    return ByteString.copyFrom(
        List.of(ByteString.copyFromUtf8("["), keys.start(), ByteString.copyFromUtf8(", "), end));
  }

  private static void list(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    AuthRoleListResponse response =
        call.cluster()
            .read(
                AuthGrpc.getRoleListMethod(),
                AuthRoleListRequest.getDefaultInstance(),
                call.optionalTimeout());
    String quoted =
        response.getRolesList().stream()
            .map(role -> " " + GoStrings.quote(role))
            .collect(Collectors.joining());
    call.print(
        CtlReply.of(response)
            .simple(out -> response.getRolesList().asByteStringList().forEach(out::line))
            .fields(response.getHeader(), out -> out.line("\"Roles\" :", quoted)));
  }

  private static void grant(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(3, Integer.MAX_VALUE);
    Permission.Type type =
        switch (call.text(1).toLowerCase(Locale.ROOT)) {
          case "read" -> Permission.Type.READ;
          case "write" -> Permission.Type.WRITE;
          case "readwrite" -> Permission.Type.READWRITE;
          default -> throw call.wrongUsage();
        };
    KeyRange keys = keys(call, 2);
    AuthRoleGrantPermissionRequest request =
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(call.text(0))
            .setPerm(
                Permission.newBuilder()
                    .setPermType(type)
                    .setKey(keys.start())
                    .setRangeEnd(keys.end()))
            .build();
    AuthRoleGrantPermissionResponse response =
        call.cluster()
            .write(AuthGrpc.getRoleGrantPermissionMethod(), request, call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("Role ", call.operands().get(0), " updated")
            .fields(response.getHeader()));
  }

  private static void revoke(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(2, Integer.MAX_VALUE);
    KeyRange keys = keys(call, 1);
    AuthRoleRevokePermissionRequest request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(call.text(0))
            .setKey(keys.start())
            .setRangeEnd(keys.end())
            .build();
    AuthRoleRevokePermissionResponse response =
        call.cluster()
            .write(AuthGrpc.getRoleRevokePermissionMethod(), request, call.optionalTimeout());
    KeyRange typed = new KeyRange(call.operands().get(1), keys.end());
    call.print(
        CtlReply.of(response)
            .fields(response.getHeader())
            .line(
                "Permission of ",
                keys.isSingle() ? "key " : "range ",
                keys.isSingle() ? typed.start() : interval(typed),
                " is revoked from role ",
                call.operands().get(0)));
  }

  /**
   * The keys that the operands from {@code first} on name. The empty key stands for the lowest one.
   */
  private static KeyRange keys(Invocation call, int first) {
    call.requireAtMostOne(PREFIX, FROM_KEY);
    ByteString key = call.operands().get(first);
    boolean open = call.flags().isOn(PREFIX) || call.flags().isOn(FROM_KEY);
    if (key.isEmpty()) {
      return open ? KeyRange.all() : KeyRange.single(KeyRange.all().start());
    }
    if (call.operands().size() > first + 1) {
      if (open) {
        throw CtlFailure.badArguments(
            "with " + PREFIX + " or " + FROM_KEY + ", name one key and no end of a range");
      }
      return new KeyRange(key, call.operands().get(first + 1));
    }
    if (call.flags().isOn(PREFIX)) {
      return KeyRange.prefix(key);
    }
    return open ? new KeyRange(key, KeyRange.all().end()) : KeyRange.single(key);
  }
}
