package io.lodestone.ctl.admin;

import com.google.common.collect.Iterables;
import io.grpc.MethodDescriptor;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.ConnectionSettings;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlOutput;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Implements the commands of {@code endpoint}, which ask each member by itself. */
public final class EndpointCommands {
  static final CtlFlag CLUSTER =
      CtlFlag.toggle("cluster", "ask all members of the cluster, not only the endpoints");
  private static final CtlFlag REVISION =
      CtlFlag.number("rev", "hash the history up to this revision");

  public static final CommandNode GROUP =
      CommandNode.group(
              "endpoint",
              "Asks each member how it is.",
              CommandNode.command(
                  "health",
                  "Checks that each member answers a linearizable read, and has no alarm.",
                  EndpointHealthCheck::run),
              CommandNode.command(
                  "status",
                  "Prints each member's ID, version, size, role and position in the Raft log.",
                  EndpointCommands::status),
              CommandNode.command(
                  "hashkv",
                  "Prints the hash of each member's history of keys.",
                  EndpointCommands::hash,
                  REVISION))
          .withFlags(List.of(CLUSTER));

  /** One member's response. */
  record Asked<A>(String endpoint, A response) {}

  private EndpointCommands() {}

  /** The settings with the endpoints to ask. */
  static ConnectionSettings targets(Invocation call) throws IOException, InterruptedException {
    if (!call.flags().isOn(CLUSTER)) {
      return call.settings();
    }
    try {
      return call.settings()
          .withEndpoints(
              MemberCommands.members(call).getMembersList().stream()
                  .flatMap(member -> member.getClientURLsList().stream())
                  .toList());
    } catch (RpcFailure e) {
      throw new CtlFailure(
          CtlFailure.FAILED,
          "failed to fetch endpoints from etcd cluster member list: " + e.getMessage(),
          e);
    }
  }

  /**
   * Asks one member after the other, and returns the failures, which it has printed.
   *
   * @param complaint says that the request has failed at an endpoint
   */
  static <Q, A> List<RpcFailure> askEach(
      Invocation call,
      MethodDescriptor<Q, A> method,
      Q request,
      UnaryOperator<String> complaint,
      Consumer<Asked<A>> responses)
      throws IOException, InterruptedException {
    CtlCluster cluster = call.cluster(targets(call));
    List<RpcFailure> failures = new ArrayList<>();
    for (String endpoint : cluster.settings().endpoints()) {
      try {
        responses.accept(
            new Asked<>(endpoint, cluster.ask(endpoint, method, request, call.timeout())));
      } catch (RpcFailure e) {
        call.printCause(e);
        call.printError(complaint.apply(endpoint), " (", e.getMessage(), ")");
        failures.add(e);
      }
    }
    return failures;
  }

  private static void status(Invocation call) throws IOException, InterruptedException {
    List<Asked<StatusResponse>> all = new ArrayList<>();
    List<RpcFailure> failures =
        askEach(
            call,
            MaintenanceGrpc.getStatusMethod(),
            StatusRequest.getDefaultInstance(),
            endpoint -> "Failed to get the status of endpoint " + endpoint,
            all::add);
    List<String> header =
        List.of(
            "endpoint",
            "ID",
            "version",
            "db size",
            "is leader",
            "is learner",
            "raft term",
            "raft index",
            "raft applied index",
            "errors");
    call.print(
        new CtlReply()
            .table(new TextTable(header, all.stream().map(EndpointCommands::row).toList()))
            .json(
                all.stream()
                    .map(one -> GoJson.object("Endpoint", one.endpoint(), "Status", one.response()))
                    .toList())
            .fields(out -> all.forEach(one -> printFields(one, out))));
    if (!failures.isEmpty()) {
      throw CtlFailure.reported();
    }
  }

  private static List<String> row(Asked<StatusResponse> member) {
    StatusResponse status = member.response();
    long id = status.getHeader().getMemberId();
    return Stream.<Object>of(
            member.endpoint(),
            Long.toHexString(id),
            status.getVersion(),
            TextTable.size(status.getDbSize()),
            status.getLeader() == id,
            status.getIsLearner(),
            status.getRaftTerm(),
            status.getRaftIndex(),
            status.getRaftAppliedIndex(),
            String.join(", ", status.getErrorsList()))
        .map(String::valueOf)
        .toList();
  }

  private static void printFields(Asked<StatusResponse> member, CtlOutput out) {
    StatusResponse status = member.response();
    out.headerFields(status.getHeader());
    out.quotedField("Version", status.getVersion());
    out.field("DBSize", status.getDbSize());
    out.unsignedField("Leader", status.getLeader());
    out.field("IsLearner", status.getIsLearner());
    out.field("RaftIndex", status.getRaftIndex());
    out.field("RaftTerm", status.getRaftTerm());
    out.field("RaftAppliedIndex", status.getRaftAppliedIndex());
    out.field("Errors", "[" + String.join(" ", status.getErrorsList()) + "]");
    out.quotedField("Endpoint", member.endpoint());
    if (!status.getStorageVersion().isEmpty()) { // etcd 3.6 has added these
      out.quotedField("StorageVersion", status.getStorageVersion());
      out.field("DBSizeQuota", status.getDbSizeQuota());
      out.quotedField("DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion());
      out.field("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
    }
    out.line();
  }

  private static void hash(Invocation call) throws IOException, InterruptedException {
    List<Asked<HashKVResponse>> all = new ArrayList<>();
    HashKVRequest request =
        HashKVRequest.newBuilder().setRevision(call.flags().number(REVISION)).build();
    List<RpcFailure> failures =
        askEach(
            call,
            MaintenanceGrpc.getHashKVMethod(),
            request,
            endpoint -> "Failed to get the hash of endpoint " + endpoint,
            all::add);
    call.print(
        new CtlReply()
            .table(
                new TextTable(
                    List.of("endpoint", "hash"),
                    all.stream()
                        .map(
                            one ->
                                List.of(
                                    one.endpoint(),
                                    Integer.toUnsignedString(one.response().getHash())))
                        .toList()))
            .json(
                all.stream()
                    .map(one -> GoJson.object("Endpoint", one.endpoint(), "HashKV", one.response()))
                    .toList())
            .fields(
                out ->
                    all.forEach(
                        one -> {
                          out.headerFields(one.response().getHeader());
                          out.quotedField("Endpoint", one.endpoint());
                          out.field("Hash", Integer.toUnsignedString(one.response().getHash()));
                          if (one.response().getHashRevision() != 0) {
                            out.field("HashRevision", one.response().getHashRevision());
                          }
                          out.line();
                        })));
    if (!failures.isEmpty()) {
      throw CtlFailure.failed(Iterables.getLast(failures).getMessage());
    }
  }
}
