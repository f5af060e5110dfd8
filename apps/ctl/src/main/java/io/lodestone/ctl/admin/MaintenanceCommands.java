package io.lodestone.ctl.admin;

import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.DefragmentRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlNumbers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Implements {@code alarm}, {@code compaction} and {@code defrag}. */
public final class MaintenanceCommands {
  private static final CtlFlag PHYSICAL =
      CtlFlag.toggle("physical", "wait until the old versions are deleted");
  private static final CtlFlag DATA_DIR =
      CtlFlag.text("data-dir", "defragment this data directory of a stopped etcd instead");

  public static final CommandNode ALARM =
      CommandNode.group(
          "alarm",
          "Lists and disarms alarms.",
          CommandNode.command(
              "disarm", "Disarms all alarms, and prints them.", MaintenanceCommands::disarm),
          CommandNode.command("list", "Prints all alarms.", MaintenanceCommands::listAlarms));
  public static final CommandNode COMPACTION =
      CommandNode.command(
          "compaction REVISION",
          "Drops the history before a revision.",
          MaintenanceCommands::compact,
          PHYSICAL);
  public static final CommandNode DEFRAG =
      CommandNode.command(
          "defrag",
          "Gives the free space in each member's database back to its disk.",
          MaintenanceCommands::defragment,
          EndpointCommands.CLUSTER,
          DATA_DIR);

  private MaintenanceCommands() {}

  static AlarmResponse alarms(CtlCluster cluster, Duration timeout) throws InterruptedException {
    return cluster.read(
        MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), timeout);
  }

  private static void listAlarms(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    call.print(reply(alarms(call.cluster(), call.timeout())));
  }

  private static void disarm(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    AlarmResponse.Builder disarmed = AlarmResponse.newBuilder();
    for (AlarmMember alarm : alarms(call.cluster(), call.timeout()).getAlarmsList()) {
      AlarmRequest request =
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build();
      disarmed.addAllAlarms(
          call.cluster()
              .read(MaintenanceGrpc.getAlarmMethod(), request, call.timeout())
              .getAlarmsList());
    }
    call.print(reply(disarmed.build()));
  }

  private static CtlReply reply(AlarmResponse response) {
    return CtlReply.of(response)
        .simple(
            out ->
                response
                    .getAlarmsList()
                    .forEach(
                        alarm ->
                            out.line(
                                alarm.getMemberID() == 0
                                    ? ""
                                    : "memberID:"
                                        + Long.toUnsignedString(alarm.getMemberID())
                                        + " ",
                                "alarm:",
                                alarm.getAlarm(),
                                " ")))
        .fields(
            response.getHeader(),
            out ->
                response
                    .getAlarmsList()
                    .forEach(
                        alarm -> {
                          out.unsignedField("MemberID", alarm.getMemberID());
                          out.field("AlarmType", alarm.getAlarm());
                          out.line();
                        }));
  }

  private static void compact(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    CompactionRequest request =
        CompactionRequest.newBuilder()
            .setRevision(CtlNumbers.decimal(call.text(0), "a revision", CtlFailure.FAILED))
            .setPhysical(call.flags().isOn(PHYSICAL))
            .build();
    CompactionResponse unused =
        call.cluster().write(KVGrpc.getCompactMethod(), request, call.timeout());
    call.println("compacted revision ", request.getRevision());
  }

  private static void defragment(Invocation call) throws IOException, InterruptedException {
    if (call.flags().nonEmpty(DATA_DIR).isPresent()) {
      OfflineDefragmentation.run(call.file(call.flags().text(DATA_DIR)), call::printError);
      return;
    }
    List<RpcFailure> failures =
        EndpointCommands.askEach(
            call,
            MaintenanceGrpc.getDefragmentMethod(),
            DefragmentRequest.getDefaultInstance(),
            endpoint -> "Failed to defragment etcd member[" + endpoint + "]",
            done -> call.println("Finished defragmenting etcd member[", done.endpoint(), "]"));
    if (!failures.isEmpty()) {
      throw CtlFailure.reported();
    }
  }
}
