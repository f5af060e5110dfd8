package io.lodestone.ctl.admin;

import com.google.common.base.Splitter;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.etcdserverpb.MemberAddResponse;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.api.etcdserverpb.MemberPromoteRequest;
import io.lodestone.api.etcdserverpb.MemberPromoteResponse;
import io.lodestone.api.etcdserverpb.MemberRemoveRequest;
import io.lodestone.api.etcdserverpb.MemberRemoveResponse;
import io.lodestone.api.etcdserverpb.MemberUpdateRequest;
import io.lodestone.api.etcdserverpb.MemberUpdateResponse;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.api.etcdserverpb.MoveLeaderResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlNumbers;
import io.lodestone.ctl.syntax.GoStrings;
import io.lodestone.settings.MemberUrls;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Implements the commands of {@code member}, and {@code move-leader}. */
public final class MemberCommands {
  private static final CtlFlag PEER_URLS =
      CtlFlag.text("peer-urls", "where the other members reach it, by commas");
  private static final CtlFlag LEARNER =
      CtlFlag.toggle("learner", "it has no vote until it is promoted");

  public static final CommandNode GROUP =
      CommandNode.group(
          "member",
          "Lists, adds, changes and removes members.",
          CommandNode.command(
              "add NAME",
              "Announces a new member, and prints the variables to start it with.",
              MemberCommands::add,
              PEER_URLS,
              LEARNER),
          CommandNode.command("remove MEMBER_ID", "Removes a member.", MemberCommands::remove),
          CommandNode.command(
              "update MEMBER_ID",
              "Changes a member's peer URLs.",
              MemberCommands::update,
              PEER_URLS),
          CommandNode.command(
              "list",
              "Prints ID, status, name, peer URLs, client URLs, and whether it is a learner.",
              MemberCommands::list),
          CommandNode.command(
              "promote MEMBER_ID", "Gives a learner a vote.", MemberCommands::promote));

  public static final CommandNode MOVE_LEADER =
      CommandNode.command(
          "move-leader MEMBER_ID",
          "Makes a member the leader. The present one must be among the endpoints.",
          MemberCommands::moveLeader);

  private MemberCommands() {}

  private static void add(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(peerUrls(call))
            .setIsLearner(call.flags().isOn(LEARNER))
            .build();
    MemberAddResponse response =
        call.cluster().write(ClusterGrpc.getMemberAddMethod(), request, call.timeout());
    long id = response.getMember().getID();
    String cluster =
        response.getMembersList().stream()
            .flatMap(
                member ->
                    member.getPeerURLsList().stream()
                        .map(
                            url ->
                                (member.getID() == id ? call.text(0) : member.getName())
                                    + "="
                                    + url))
            .collect(Collectors.joining(","));
    call.print(
        CtlReply.of(response)
            .simple(
                out -> {
                  out.line(change(id, "added to", response.getHeader()));
                  out.line();
                  out.line("ETCD_NAME=", GoStrings.quote(call.text(0)));
                  out.line("ETCD_INITIAL_CLUSTER=", GoStrings.quote(cluster));
                  out.line(
                      "ETCD_INITIAL_ADVERTISE_PEER_URLS=",
                      GoStrings.quote(call.flags().text(PEER_URLS)));
                  out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
                }));
  }

  private static List<String> peerUrls(Invocation call) {
    List<String> urls =
        Splitter.on(',')
            .splitToList(
                call.flags()
                    .nonEmpty(PEER_URLS)
                    .orElseThrow(
                        () -> CtlFailure.badArguments(call.path().name() + " needs " + PEER_URLS)));
    List<URI> unused = MemberUrls.parse(urls, PEER_URLS.name()); // a member would store wrong ones
    return urls;
  }

  private static void remove(Invocation call) throws IOException, InterruptedException {
    long id = id(call);
    MemberRemoveResponse response =
        call.cluster()
            .write(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build(),
                call.timeout());
    call.print(CtlReply.of(response).line(change(id, "removed from", response.getHeader())));
  }

  private static void update(Invocation call) throws IOException, InterruptedException {
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder().setID(id(call)).addAllPeerURLs(peerUrls(call)).build();
    MemberUpdateResponse response =
        call.cluster().read(ClusterGrpc.getMemberUpdateMethod(), request, call.timeout());
    call.print(
        CtlReply.of(response).line(change(request.getID(), "updated in", response.getHeader())));
  }

  private static void promote(Invocation call) throws IOException, InterruptedException {
    long id = id(call);
    MemberPromoteResponse response =
        call.cluster()
            .write(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(id).build(),
                call.timeout());
    call.print(CtlReply.of(response).line(change(id, "promoted in", response.getHeader())));
  }

  private static String change(long id, String verb, ResponseHeader header) {
    return String.format(
        Locale.ROOT, "Member %16x %s cluster %16x", id, verb, header.getClusterId());
  }

  static MemberListResponse members(Invocation call) throws IOException, InterruptedException {
    return call.cluster()
        .read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build(),
            call.timeout());
  }

  private static void list(Invocation call) throws IOException, InterruptedException {
    MemberListResponse response = members(call);
    List<Member> members = response.getMembersList();
    call.print(
        CtlReply.of(response)
            .json(call.flags().isOn(GlobalFlags.HEX) ? withHexIds(response) : response)
            .table(
                new TextTable(
                    List.of("ID", "status", "name", "peer addrs", "client addrs", "is learner"),
                    members.stream().map(MemberCommands::row).toList()))
            .fields(
                response.getHeader(),
                out ->
                    members.forEach(
                        member -> {
                          out.unsignedField("ID", member.getID());
                          out.quotedField("Name", member.getName());
                          member.getPeerURLsList().forEach(url -> out.quotedField("PeerURL", url));
                          member
                              .getClientURLsList()
                              .forEach(url -> out.quotedField("ClientURL", url));
                          out.field("IsLearner", member.getIsLearner());
                          out.line();
                        })));
  }

  private static List<String> row(Member member) {
    return List.of(
        Long.toHexString(member.getID()),
        member.getName().isEmpty() ? "unstarted" : "started",
        member.getName(),
        String.join(",", member.getPeerURLsList()),
        String.join(",", member.getClientURLsList()),
        Boolean.toString(member.getIsLearner()));
  }

  /** The spelling {@code clientURLS} is that of etcdctl 3.5. */
  private static Map<String, Object> withHexIds(MemberListResponse response) {
    ResponseHeader header = response.getHeader();
    return GoJson.object(
        "header",
            GoJson.object(
                "cluster_id",
                Long.toHexString(header.getClusterId()),
                "member_id",
                Long.toHexString(header.getMemberId()),
                "raft_term",
                header.getRaftTerm()),
        "members",
            response.getMembersList().stream()
                .map(
                    member ->
                        GoJson.object(
                            "ID",
                            Long.toHexString(member.getID()),
                            "name",
                            member.getName(),
                            "peerURLs",
                            GoJson.nullIfEmpty(member.getPeerURLsList()),
                            "clientURLS",
                            GoJson.nullIfEmpty(member.getClientURLsList())))
                .toList());
  }

  private static void moveLeader(Invocation call) throws IOException, InterruptedException {
    long target = id(call);
    CtlCluster cluster = call.cluster();
    for (String endpoint : cluster.settings().endpoints()) {
      StatusResponse status =
          cluster.ask(
              endpoint,
              MaintenanceGrpc.getStatusMethod(),
              StatusRequest.getDefaultInstance(),
              call.timeout());
      if (status.getLeader() == status.getHeader().getMemberId()) {
        MoveLeaderResponse response =
            cluster.ask(
                endpoint,
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(target).build(),
                call.timeout());
        call.print(
            CtlReply.of(response)
                .line(
                    "Leadership transferred from ",
                    Long.toHexString(status.getLeader()),
                    " to ",
                    Long.toHexString(target)));
        return;
      }
    }
    throw CtlFailure.badArguments(
        "no leader endpoint given at [" + String.join(" ", cluster.settings().endpoints()) + "]");
  }

  private static long id(Invocation call) {
    call.requireOperands(1);
    return CtlNumbers.memberId(call.text(0));
  }
}
