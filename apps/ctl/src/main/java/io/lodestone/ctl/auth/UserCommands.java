package io.lodestone.ctl.auth;

import com.google.protobuf.ByteString;
import io.lodestone.api.authpb.UserAddOptions;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserAddResponse;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordResponse;
import io.lodestone.api.etcdserverpb.AuthUserDeleteRequest;
import io.lodestone.api.etcdserverpb.AuthUserDeleteResponse;
import io.lodestone.api.etcdserverpb.AuthUserGetRequest;
import io.lodestone.api.etcdserverpb.AuthUserGetResponse;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleResponse;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.api.etcdserverpb.AuthUserListResponse;
import io.lodestone.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.lodestone.api.etcdserverpb.AuthUserRevokeRoleResponse;
import io.lodestone.client.Credentials;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;

/** Implements the commands of {@code user}. */
public final class UserCommands {
  private static final CtlFlag INTERACTIVE =
      CtlFlag.toggle(
              "interactive",
              "false: read the password from standard input, once and without a prompt")
          .withDefault("true");
  private static final CtlFlag PASSWORD =
      CtlFlag.secret("new-user-password", "the new user's password");
  private static final CtlFlag NO_PASSWORD =
      CtlFlag.toggle("no-password", "the user has none, and is known by a certificate");
  private static final CtlFlag DETAIL =
      CtlFlag.toggle("detail", "also print the permissions of the roles");

  public static final CommandNode GROUP =
      CommandNode.group(
          "user",
          "Adds, shows, changes and deletes users.",
          CommandNode.command(
              "add USER[:PASSWORD]",
              "Adds a user.",
              UserCommands::add,
              INTERACTIVE,
              PASSWORD,
              NO_PASSWORD),
          CommandNode.command("delete USER", "Deletes a user.", UserCommands::delete),
          CommandNode.command("get USER", "Prints the roles of a user.", UserCommands::get, DETAIL),
          CommandNode.command("list", "Prints the names of all users.", UserCommands::list),
          CommandNode.command(
              "passwd USER",
              "Changes a user's password.",
              UserCommands::changePassword,
              INTERACTIVE),
          CommandNode.command(
              "grant-role USER ROLE", "Gives a user a role.", UserCommands::grantRole),
          CommandNode.command(
              "revoke-role USER ROLE", "Takes a role from a user.", UserCommands::revokeRole));

  private UserCommands() {}

  private static void add(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    Credentials user = newUser(call);
    AuthUserAddRequest request =
        AuthUserAddRequest.newBuilder()
            .setName(user.user())
            .setPassword(user.password())
            .setOptions(UserAddOptions.newBuilder().setNoPassword(call.flags().isOn(NO_PASSWORD)))
            .build();
    AuthUserAddResponse response =
        call.cluster().write(AuthGrpc.getUserAddMethod(), request, call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("User ", request.getNameBytes(), " created")
            .fields(response.getHeader()));
  }

  private static Credentials newUser(Invocation call) throws IOException {
    String typed = call.text(0);
    if (call.flags().isOn(NO_PASSWORD)) {
      return new Credentials(typed, "");
    }
    Optional<Credentials> given = Credentials.of(typed, call.flags().nonEmpty(PASSWORD));
    if (given.filter(user -> user.user().isEmpty() && !typed.isEmpty()).isPresent()) {
      throw CtlFailure.badArguments("the user has no name before the colon");
    }
    return given.isPresent() ? given.get() : new Credentials(typed, readPassword(call));
  }

  private static String readPassword(Invocation call) throws IOException {
    if (!call.flags().isOn(INTERACTIVE) && !call.style().isForPeople()) {
      // The first word only, as etcdctl reads it.
      return call.host()
          .readLine()
          .orElse(ByteString.EMPTY)
          .toStringUtf8()
          .strip()
          .split("\\s", 2)[0];
    }
    String password = call.host().readPassword("Password of " + call.text(0) + ": ");
    if (password.isEmpty()) {
      throw CtlFailure.badArguments("the password is empty");
    }
    if (!password.equals(
        call.host()
            .readPassword("Type password of " + call.text(0) + " again for confirmation: "))) {
      throw CtlFailure.badArguments("the two passwords differ");
    }
    return password;
  }

  private static void delete(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    AuthUserDeleteResponse response =
        call.cluster()
            .write(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(call.text(0)).build(),
                call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("User ", call.operands().get(0), " deleted")
            .fields(response.getHeader()));
  }

  private static void get(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    AuthUserGetResponse user =
        call.cluster()
            .read(
                AuthGrpc.getUserGetMethod(),
                AuthUserGetRequest.newBuilder().setName(call.text(0)).build(),
                call.optionalTimeout());
    if (call.flags().isOn(DETAIL)) {
      call.println("User: ", call.operands().get(0));
      for (String role : user.getRolesList()) {
        call.println();
        RoleCommands.print(call, role);
      }
      return;
    }
    ByteString roles =
        ByteString.copyFromUtf8(
            user.getRolesList().stream().map(role -> " " + role).collect(Collectors.joining()));
    call.print(
        CtlReply.of(user)
            .simple(
                out -> {
                  out.line("User: ", call.operands().get(0));
                  out.line("Roles:", roles);
                }));
  }

  private static void list(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    AuthUserListResponse response =
        call.cluster()
            .read(
                AuthGrpc.getUserListMethod(),
                AuthUserListRequest.getDefaultInstance(),
                call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .simple(out -> response.getUsersList().asByteStringList().forEach(out::line)));
  }

  private static void changePassword(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    AuthUserChangePasswordRequest request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(call.text(0))
            .setPassword(readPassword(call))
            .build();
    AuthUserChangePasswordResponse response =
        call.cluster()
            .write(AuthGrpc.getUserChangePasswordMethod(), request, call.optionalTimeout());
    call.print(CtlReply.of(response).line("Password updated").fields(response.getHeader()));
  }

  private static void grantRole(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(2);
    AuthUserGrantRoleRequest request =
        AuthUserGrantRoleRequest.newBuilder().setUser(call.text(0)).setRole(call.text(1)).build();
    AuthUserGrantRoleResponse response =
        call.cluster().write(AuthGrpc.getUserGrantRoleMethod(), request, call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("Role ", request.getRoleBytes(), " is granted to user ", request.getUserBytes())
            .fields(response.getHeader()));
  }

  private static void revokeRole(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(2);
    AuthUserRevokeRoleRequest request =
        AuthUserRevokeRoleRequest.newBuilder().setName(call.text(0)).setRole(call.text(1)).build();
    AuthUserRevokeRoleResponse response =
        call.cluster().write(AuthGrpc.getUserRevokeRoleMethod(), request, call.optionalTimeout());
    call.print(
        CtlReply.of(response)
            .line("Role ", request.getRoleBytes(), " is revoked from user ", request.getNameBytes())
            .fields(response.getHeader()));
  }
}
