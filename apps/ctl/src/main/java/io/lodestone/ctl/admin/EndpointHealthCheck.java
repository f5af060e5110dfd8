package io.lodestone.ctl.admin;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.ConnectionSettings;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.output.OutputFormat;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.ctl.syntax.GoDurations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Implements {@code endpoint health}, which checks all members at once, each on a thread and with a
 * login of its own.
 */
final class EndpointHealthCheck {
  private static final RangeRequest PROBE =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

  /**
   * @param took how long the read took; empty if the login has failed
   * @param error empty for a healthy member
   */
  private record Health(String endpoint, String took, String error) {
    boolean isHealthy() {
      return error.isEmpty();
    }

    Map<String, Object> json() {
      Map<String, Object> json =
          GoJson.object("endpoint", endpoint, "health", isHealthy(), "took", took);
      if (!isHealthy()) {
        json.put("error", error);
      }
      return json;
    }
  }

  private EndpointHealthCheck() {}

  static void run(Invocation call) throws IOException, InterruptedException {
    List<Health> all = checkAll(call, EndpointCommands.targets(call));
    CtlReply reply =
        new CtlReply()
            .table(
                new TextTable(
                    List.of("endpoint", "health", "took", "error"),
                    all.stream()
                        .map(
                            one ->
                                List.of(
                                    one.endpoint(),
                                    Boolean.toString(one.isHealthy()),
                                    one.took(),
                                    one.error()))
                        .toList()))
            .simple(
                out ->
                    all.stream()
                        .filter(Health::isHealthy)
                        .forEach(
                            one ->
                                out.line(
                                    one.endpoint(),
                                    " is healthy: successfully committed proposal: took = ",
                                    one.took())))
            .json(all.stream().map(Health::json).toList())
            .fields(
                out ->
                    all.forEach(
                        one -> {
                          out.quotedField("Endpoint", one.endpoint());
                          out.field("Health", one.isHealthy());
                          out.field("Took", one.took());
                          out.field("Error", one.error());
                          out.line();
                        }));
    call.print(reply);
    List<Health> unhealthy = all.stream().filter(one -> !one.isHealthy()).toList();
    if (call.format(reply) == OutputFormat.SIMPLE) {
      unhealthy.forEach(
          one ->
              call.printError(
                  one.endpoint(), " is unhealthy: failed to commit proposal: ", one.error()));
    }
    if (!unhealthy.isEmpty()) {
      throw CtlFailure.failed("unhealthy cluster");
    }
  }

  private static List<Health> checkAll(Invocation call, ConnectionSettings targets)
      throws InterruptedException {
    List<Callable<Health>> checks =
        targets.endpoints().stream()
            .<Callable<Health>>map(endpoint -> () -> check(call, targets, endpoint))
            .toList();
    ExecutorService threads = Executors.newCachedThreadPool(Threads.numberedDaemons("ctl-health"));
    try {
      return threads.invokeAll(checks).stream().map(Futures::getUnchecked).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  private static Health check(Invocation call, ConnectionSettings targets, String endpoint)
      throws InterruptedException {
    CtlCluster member;
    try {
      member = call.cluster(targets.withEndpoints(List.of(endpoint)));
    } catch (CtlFailure | LodestoneException e) {
      call.printCause(RpcFailure.of(e));
      return new Health(endpoint, "", e.getMessage());
    }
    long start = System.nanoTime();
    try {
      // The first call of a process takes as long as the JVM needs for its classes, so it is not
      // the one that is timed.
      probe(member, call.timeout());
      start = System.nanoTime();
      probe(member, call.timeout());
    } catch (RpcFailure e) {
      call.printCause(e);
      return new Health(endpoint, since(start), e.getMessage());
    }
    return new Health(endpoint, since(start), alarms(member, call.timeout()));
  }

  /** A member that refuses the read for lack of permission has been through consensus as well. */
  private static void probe(CtlCluster member, Duration timeout) throws InterruptedException {
    try {
      RangeResponse unused = member.read(KVGrpc.getRangeMethod(), PROBE, timeout);
    } catch (RpcFailure e) {
      if (!e.is(ErrorCode.PERMISSION_DENIED)) {
        throw e;
      }
    }
  }

  private static String alarms(CtlCluster member, Duration timeout) throws InterruptedException {
    try {
      List<AlarmMember> alarms = MaintenanceCommands.alarms(member, timeout).getAlarmsList();
      return alarms.isEmpty()
          ? ""
          : alarms.stream()
              .map(alarm -> alarm.getAlarm() + " ")
              .collect(Collectors.joining("", "Active Alarm(s): ", ""));
    } catch (RpcFailure e) {
      return "Unable to fetch the alarm list: " + e.getMessage();
    }
  }

  private static String since(long start) {
    return GoDurations.format(Duration.ofNanos(System.nanoTime() - start));
  }
}
