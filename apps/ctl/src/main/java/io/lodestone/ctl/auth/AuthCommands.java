package io.lodestone.ctl.auth;

import io.grpc.MethodDescriptor;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AuthDisableRequest;
import io.lodestone.api.etcdserverpb.AuthEnableRequest;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleAddRequest;
import io.lodestone.api.etcdserverpb.AuthStatusRequest;
import io.lodestone.api.etcdserverpb.AuthStatusResponse;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import java.io.IOException;

/** Implements the commands of {@code auth}. */
public final class AuthCommands {
  public static final CommandNode GROUP =
      CommandNode.group(
          "auth",
          "Switches authentication on and off.",
          CommandNode.command(
              "enable", "Switches authentication on; needs the user root.", AuthCommands::enable),
          CommandNode.command("disable", "Switches authentication off.", AuthCommands::disable),
          CommandNode.command(
              "status", "Prints whether authentication is on.", AuthCommands::status));

  private static final String ROOT = "root";

  /** What etcdctl prints for {@code auth status} at a member of 3.4. Scripts may look for it. */
  private static final String ANSWER_OF_34 =
      "rpc error: code = Unimplemented desc = unknown method AuthStatus for service etcdserverpb.Auth";

  private AuthCommands() {}

  private static void enable(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    try {
      write(call, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    } catch (RpcFailure e) {
      if (!e.is(ErrorCode.ROOT_ROLE_MISSING)) {
        throw e;
      }
      write(
          call, AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(ROOT).build());
      write(
          call,
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
      write(call, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
    call.println("Authentication Enabled");
  }

  private static void disable(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    write(call, AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    call.println("Authentication Disabled");
  }

  private static <Q, A> void write(Invocation call, MethodDescriptor<Q, A> method, Q request)
      throws IOException, InterruptedException {
    A unused = call.cluster().write(method, request, call.timeout());
  }

  private static void status(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    if (!call.cluster().connected(call.timeout()).supportsAuthStatus()) {
      throw new CtlFailure(
          CtlFailure.FAILED,
          ANSWER_OF_34,
          new LodestoneException(
              "the request was not sent, since it can crash this cluster's members of etcd 3.4",
              "run 'user list' without a login, which is refused if authentication is on"));
    }
    AuthStatusResponse status =
        call.cluster()
            .read(
                AuthGrpc.getAuthStatusMethod(),
                AuthStatusRequest.getDefaultInstance(),
                call.timeout());
    call.print(
        CtlReply.of(status)
            .simple(
                out -> {
                  out.line("Authentication Status: ", status.getEnabled());
                  out.line("AuthRevision: ", Long.toUnsignedString(status.getAuthRevision()));
                }));
  }
}
