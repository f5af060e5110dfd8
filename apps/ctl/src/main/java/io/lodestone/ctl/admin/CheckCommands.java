package io.lodestone.ctl.admin;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.DefragmentRequest;
import io.lodestone.api.etcdserverpb.DefragmentResponse;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.MetricsScraper;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Implements the commands of {@code check}, with etcdctl's loads and thresholds. They delete their
 * keys again, also after a signal.
 */
public final class CheckCommands {
  static final Duration SLOW_CALL = Duration.ofSeconds(30);

  private static final CtlFlag LOAD = CtlFlag.text("load", "s, m, l or xl").withDefault("s");
  private static final CtlFlag PERF_PREFIX =
      CtlFlag.text("prefix", "what the keys of the check begin with")
          .withDefault("/etcdctl-check-perf/");
  private static final CtlFlag SCALE_PREFIX = PERF_PREFIX.withDefault("/etcdctl-check-datascale/");
  private static final CtlFlag COMPACT =
      CtlFlag.toggle("auto-compact", "afterwards, drop all of the cluster's history");
  private static final CtlFlag DEFRAGMENT =
      CtlFlag.toggle("auto-defrag", "afterwards, defragment the members");
  private static final String MEMORY = "process_resident_memory_bytes";

  private record Load(int writesPerSecond, int keys, int clients) {
    static Load of(Invocation call) {
      return switch (call.flags().text(LOAD)) {
        case "s", "small" -> new Load(150, 10_000, 50);
        case "m", "medium" -> new Load(1000, 100_000, 200);
        case "l", "large" -> new Load(8000, 1_000_000, 500);
        case "xl", "xLarge" -> new Load(15_000, 3_000_000, 1000);
        default -> throw new CtlFailure(CtlFailure.UNSUPPORTED, LOAD + " takes " + LOAD.help());
      };
    }
  }

  private CheckCommands() {}

  /**
   * Defines the commands.
   *
   * @param perfDuration how long {@code check perf} writes
   */
  public static CommandNode group(Duration perfDuration) {
    return CommandNode.group(
        "check",
        "Puts a cluster under load, and judges it.",
        CommandNode.command(
            "perf",
            "Writes at a fixed rate for a minute, and judges throughput and latency.",
            call -> perf(call, perfDuration),
            LOAD,
            PERF_PREFIX,
            COMPACT,
            DEFRAGMENT),
        CommandNode.command(
            "datascale",
            "Writes many keys, and prints how much memory they take in the first member.",
            CheckCommands::dataScale,
            LOAD,
            SCALE_PREFIX,
            COMPACT,
            DEFRAGMENT));
  }

  private static void perf(Invocation call, Duration duration)
      throws IOException, InterruptedException {
    Load load = Load.of(call);
    ByteString prefix = call.flags().bytes(PERF_PREFIX);
    WriteLoad writes = new WriteLoad(prepare(call, prefix), prefix, 256, 1024, load.clients());
    WriteLoad.Measurement measured;
    try {
      measured = writes.atRate(load.writesPerSecond(), duration);
    } finally {
      cleanUp(call, prefix);
    }
    printErrors(call, measured);
    boolean fast = measured.writesPerSecond() > 0.9 * load.writesPerSecond();
    boolean prompt = measured.slowestSeconds() <= 0.5;
    boolean steady = measured.deviationSeconds() <= 0.1;
    call.println(
        fast ? "PASS: Throughput is " : "FAIL: Throughput too low: ",
        (long) measured.writesPerSecond() + 1,
        " writes/s");
    call.println(
        prompt ? "PASS: Slowest request took " : "Slowest request took too long: ",
        seconds(measured.slowestSeconds()));
    call.println(
        steady ? "PASS: Stddev is " : "Stddev too high: ", seconds(measured.deviationSeconds()));
    boolean passed = measured.errors().isEmpty() && fast && prompt && steady;
    call.println(passed ? "PASS" : "FAIL");
    if (!passed) {
      throw CtlFailure.reported();
    }
  }

  private static String seconds(double seconds) {
    return String.format(Locale.ROOT, "%fs", seconds);
  }

  private static void dataScale(Invocation call) throws IOException, InterruptedException {
    Load load = Load.of(call);
    ByteString prefix = call.flags().bytes(SCALE_PREFIX);
    WriteLoad writes = new WriteLoad(prepare(call, prefix), prefix, 512, 512, load.clients());
    double before = residentBytes(call, "before");
    call.println(
        "Start data scale check for work load [",
        load.keys(),
        " key-value pairs, 1024 bytes per key-value, ",
        load.clients(),
        " concurrent clients].");
    WriteLoad.Measurement measured;
    double after;
    try {
      measured = writes.ofKeys(load.keys());
      after = residentBytes(call, "after");
    } finally {
      cleanUp(call, prefix);
    }
    printErrors(call, measured);
    if (!measured.errors().isEmpty()) {
      throw CtlFailure.reported();
    }
    call.println(
        String.format(
            Locale.ROOT,
            "PASS: Approximate system memory used : %.2f MB.",
            (after - before) / (1 << 20)));
  }

  private static double residentBytes(Invocation call, String when) throws IOException {
    ClientOptions options = call.settings().toClientOptions();
    try {
      return Optional.ofNullable(
              new MetricsScraper(options)
                  .sums(options.endpoints().get(0), Set.of(MEMORY))
                  .get(MEMORY))
          .orElseThrow(() -> new IOException("the member has no metric " + MEMORY));
    } catch (IOException e) {
      call.println("FAIL: Could not read ", MEMORY, " ", when, " the put operations.");
      throw e;
    }
  }

  /** Checks that no key has the prefix, and returns the channels to write through. */
  private static List<Channel> prepare(Invocation call, ByteString prefix)
      throws IOException, InterruptedException {
    KeyRange keys = KeyRange.prefix(prefix);
    RangeRequest any =
        RangeRequest.newBuilder().setKey(keys.start()).setRangeEnd(keys.end()).setLimit(1).build();
    if (call.cluster().read(KVGrpc.getRangeMethod(), any, SLOW_CALL).getKvsCount() > 0) {
      throw new CtlFailure(
          CtlFailure.BAD_INPUT,
          "keys begin with "
              + GoStrings.quote(prefix)
              + " already; delete them, or choose another --prefix");
    }
    List<Channel> members = new ArrayList<>();
    while (members.size() < call.settings().endpoints().size()) {
      members.add(call.cluster().nextChannel(SLOW_CALL));
    }
    call.host().interruptOnSignal();
    return members;
  }

  private static void cleanUp(Invocation call, ByteString prefix)
      throws IOException, InterruptedException {
    CtlCluster cluster = call.cluster();
    KeyRange keys = KeyRange.prefix(prefix);
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder().setKey(keys.start()).setRangeEnd(keys.end()).build();
    long revision =
        cluster.read(KVGrpc.getDeleteRangeMethod(), all, SLOW_CALL).getHeader().getRevision();
    if (call.flags().isOn(COMPACT)) {
      call.println("Compacting with revision ", revision);
      CompactionResponse unused =
          cluster.write(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
              SLOW_CALL);
      call.println("Compacted with revision ", revision);
    }
    if (call.flags().isOn(DEFRAGMENT)) {
      for (String endpoint : cluster.settings().endpoints()) {
        call.println("Defragmenting ", GoStrings.quote(endpoint));
        DefragmentResponse unused =
            cluster.ask(
                endpoint,
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance(),
                SLOW_CALL);
        call.println("Defragmented ", GoStrings.quote(endpoint));
      }
    }
  }

  private static void printErrors(Invocation call, WriteLoad.Measurement measured) {
    if (!measured.errors().isEmpty()) {
      call.println("FAIL: too many errors");
    }
    measured
        .errors()
        .forEach((error, count) -> call.println("FAIL: ERROR(", error, ") -> ", count));
  }
}
