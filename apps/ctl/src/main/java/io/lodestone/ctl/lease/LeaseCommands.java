package io.lodestone.ctl.lease;

import io.grpc.MethodDescriptor;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantResponse;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseLeasesResponse;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeResponse;
import io.lodestone.api.etcdserverpb.LeaseStatus;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.LeaseRenewer;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.output.OutputFormat;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlNumbers;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Implements the commands of {@code lease}. The Go client has types of its own for these responses:
 * their JSON has the header's fields at the top, and their protobuf is only the header.
 */
public final class LeaseCommands {
  private static final CtlFlag KEYS =
      CtlFlag.toggle("keys", "also print the keys that are attached to it");
  private static final CtlFlag ONCE = CtlFlag.toggle("once", "renew it once, and end");

  public static final CommandNode GROUP =
      CommandNode.group(
          "lease",
          "Grants, renews, shows and revokes leases.",
          CommandNode.command("grant TTL_SECONDS", "Makes a lease.", LeaseCommands::grant),
          CommandNode.command(
              "revoke LEASE_ID", "Ends a lease, and deletes its keys.", LeaseCommands::revoke),
          CommandNode.command(
              "timetolive LEASE_ID",
              "Prints how long a lease has left.",
              LeaseCommands::timeToLive,
              KEYS),
          CommandNode.command("list", "Prints the IDs of all leases.", LeaseCommands::list),
          CommandNode.command(
              "keep-alive LEASE_ID",
              "Renews a lease again and again.",
              LeaseCommands::keepAlive,
              ONCE));

  private LeaseCommands() {}

  private static void grant(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder()
            .setTTL(
                CtlNumbers.decimal(call.text(0), "a number of seconds", CtlFailure.BAD_ARGUMENTS))
            .build();
    try {
      LeaseGrantResponse lease =
          call.cluster().read(LeaseGrpc.getLeaseGrantMethod(), request, call.timeout());
      call.print(
          reply(lease.getHeader(), lease.getID(), lease.getTTL())
              .line("lease ", hex(lease.getID()), " granted with TTL(", lease.getTTL(), "s)")
              .json(
                  GoJson.extend(
                      lease.getHeader(),
                      "ID",
                      lease.getID(),
                      "TTL",
                      lease.getTTL(),
                      "Error",
                      lease.getError())));
    } catch (RpcFailure e) {
      throw new CtlFailure(CtlFailure.FAILED, "failed to grant lease (" + e.getMessage() + ")", e);
    }
  }

  private static void revoke(Invocation call) throws IOException, InterruptedException {
    long id = id(call);
    try {
      LeaseRevokeResponse response =
          call.cluster()
              .read(
                  LeaseGrpc.getLeaseRevokeMethod(),
                  LeaseRevokeRequest.newBuilder().setID(id).build(),
                  call.timeout());
      call.print(
          CtlReply.of(response).line("lease ", hex(id), " revoked").fields(response.getHeader()));
    } catch (RpcFailure e) {
      throw new CtlFailure(CtlFailure.FAILED, "failed to revoke lease (" + e.getMessage() + ")", e);
    }
  }

  private static void timeToLive(Invocation call) throws IOException, InterruptedException {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder()
            .setID(id(call))
            .setKeys(call.flags().isOn(KEYS))
            .build();
    LeaseTimeToLiveResponse lease = read(call, LeaseGrpc.getLeaseTimeToLiveMethod(), request);
    call.print(
        new CtlReply()
            .line(describe(lease, request).toArray())
            .protobuf(lease.getHeader())
            .json(
                GoJson.extend(
                    lease.getHeader(),
                    "id",
                    lease.getID(),
                    "ttl",
                    lease.getTTL(),
                    "granted-ttl",
                    lease.getGrantedTTL(),
                    "keys",
                    GoJson.nullIfEmpty(lease.getKeysList())))
            .fields(
                lease.getHeader(),
                out -> {
                  out.field("ID", lease.getID());
                  out.field("TTL", lease.getTTL());
                  out.field("GrantedTTL", lease.getGrantedTTL());
                  lease.getKeysList().forEach(key -> out.quotedField("Key", key));
                }));
  }

  private static List<Object> describe(
      LeaseTimeToLiveResponse lease, LeaseTimeToLiveRequest request) {
    if (lease.getGrantedTTL() == 0 && lease.getTTL() == -1) {
      return List.of("lease " + hex(lease.getID()) + " already expired");
    }
    List<Object> parts = new ArrayList<>();
    parts.add(
        "lease "
            + hex(lease.getID())
            + " granted with TTL("
            + lease.getGrantedTTL()
            + "s), remaining("
            + lease.getTTL()
            + "s)");
    if (request.getKeys()) {
      parts.add(", attached keys([");
      for (int i = 0; i < lease.getKeysCount(); i++) {
        parts.addAll(List.of(i == 0 ? "" : " ", lease.getKeys(i)));
      }
      parts.add("])");
    }
    return parts;
  }

  private static void list(Invocation call) throws IOException, InterruptedException {
    LeaseLeasesResponse response =
        read(call, LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
    List<Long> ids = response.getLeasesList().stream().map(LeaseStatus::getID).toList();
    call.print(
        new CtlReply()
            .protobuf(response.getHeader())
            .simple(
                out -> {
                  out.line("found ", ids.size(), " leases");
                  ids.forEach(id -> out.line(hex(id)));
                })
            .json(
                GoJson.extend(
                    response.getHeader(),
                    "leases",
                    ids.stream().map(id -> GoJson.object("id", id)).toList()))
            .fields(response.getHeader(), out -> ids.forEach(id -> out.field("ID", id))));
  }

  /** etcdctl takes any failure of these calls for one of the connection. */
  private static <Q, A> A read(Invocation call, MethodDescriptor<Q, A> method, Q request)
      throws IOException, InterruptedException {
    try {
      return call.cluster().read(method, request, call.optionalTimeout());
    } catch (RpcFailure e) {
      throw e.endingWith(CtlFailure.NO_CONNECTION);
    }
  }

  private static void keepAlive(Invocation call) throws IOException, InterruptedException {
    long id = id(call);
    LeaseRenewer renewer = new LeaseRenewer(call.cluster(), id);
    if (call.flags().isOn(ONCE)) {
      call.print(reply(renewOnce(renewer, call.optionalTimeout())));
      return;
    }
    renewer.untilExpired(response -> call.print(reply(response)));
    if (call.format() == OutputFormat.SIMPLE) {
      call.println("lease ", hex(id), " expired or revoked.");
    }
  }

  private static LeaseKeepAliveResponse renewOnce(LeaseRenewer renewer, Duration timeout)
      throws InterruptedException {
    try {
      LeaseKeepAliveResponse response = renewer.once(timeout);
      if (response.getTTL() <= 0) {
        throw new CtlFailure(CtlFailure.NO_CONNECTION, ErrorCode.LEASE_NOT_FOUND.text());
      }
      return response;
    } catch (RpcFailure e) {
      throw e.endingWith(CtlFailure.NO_CONNECTION);
    }
  }

  private static CtlReply reply(LeaseKeepAliveResponse lease) {
    return reply(lease.getHeader(), lease.getID(), lease.getTTL())
        .line("lease ", hex(lease.getID()), " keepalived with TTL(", lease.getTTL(), ")")
        .json(GoJson.extend(lease.getHeader(), "ID", lease.getID(), "TTL", lease.getTTL()));
  }

  private static CtlReply reply(ResponseHeader header, long id, long ttlSeconds) {
    return new CtlReply()
        .protobuf(header)
        .fields(
            header,
            out -> {
              out.field("ID", id);
              out.field("TTL", ttlSeconds);
            });
  }

  private static long id(Invocation call) {
    call.requireOperands(1);
    return CtlNumbers.leaseId(call.text(0));
  }

  /** Sixteen characters, of which a sign is one. */
  private static String hex(long id) {
    return String.format(Locale.ROOT, "%016x", BigInteger.valueOf(id));
  }
}
