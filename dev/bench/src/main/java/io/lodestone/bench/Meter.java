package io.lodestone.bench;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.math.Quantiles;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.sandbox.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the program, and reports what it costs. Needs Linux. Only one thing may be measured at a
 * time, since the traffic is that of the whole bucket and the whole source cluster.
 *
 * <p>A command is given as its first words in one string, and then one argument for each word.
 */
@NullMarked
final class Meter {
  private static final Duration LIMIT = Duration.ofMinutes(20);
  private static final String ETCD_CALLS = "grpc_server_started_total";
  private static final String ETCD_BYTES = "etcd_network_client_grpc_sent_bytes_total";
  private static final double TICKS_PER_SECOND = 100;

  /** The exit code of a command that has worked, and has found something to report. */
  private static final int FINDINGS = 3;

  /**
   * @param bucketBytes in both directions
   * @param etcdBytes those that the source cluster has sent
   */
  record Cost(
      double cpuSeconds,
      double wallSeconds,
      double peakBytes,
      double bucketRequests,
      double bucketBytes,
      double etcdCalls,
      double etcdBytes) {
    /** What was used since these counters were read. */
    Cost since(Cost before, double cpu, long peak) {
      return new Cost(
          cpu,
          wallSeconds - before.wallSeconds,
          peak,
          bucketRequests - before.bucketRequests,
          bucketBytes - before.bucketBytes,
          etcdCalls - before.etcdCalls,
          etcdBytes - before.etcdBytes);
    }

    static Cost median(List<Cost> runs) {
      return new Cost(
          median(runs, Cost::cpuSeconds),
          median(runs, Cost::wallSeconds),
          median(runs, Cost::peakBytes),
          median(runs, Cost::bucketRequests),
          median(runs, Cost::bucketBytes),
          median(runs, Cost::etcdCalls),
          median(runs, Cost::etcdBytes));
    }

    private static double median(List<Cost> runs, ToDoubleFunction<Cost> figure) {
      return Quantiles.median().compute(runs.stream().mapToDouble(figure).toArray());
    }
  }

  /** Something that the benchmark does or waits for. */
  interface Step {
    void run() throws Exception;
  }

  /** Makes the command line of one round. */
  interface Round {
    List<String> command(int round) throws Exception;
  }

  /** A program that runs until it is closed. */
  final class Running implements AutoCloseable {
    final ChildProcess process;
    private final String invocation;
    private Cost before;
    private double cpuBefore;

    private Running(List<String> command) throws IOException {
      invocation = invocation(command);
      before = counters();
      process = launch(command);
    }

    /** Reports what the program has used from its start until {@code ready}. */
    void until(String label, Callable<Boolean> ready) throws Exception {
      await(ready);
      report.add(label, size, invocation, used());
    }

    /** Reports what it uses during a step. Its memory is the most since its start. */
    void during(String label, String subject, Step step) throws Exception {
      before = counters();
      cpuBefore = cpuSeconds(process);
      step.run();
      report.add(label, size, subject, used());
    }

    void await(Callable<Boolean> ready) throws Exception {
      Stopwatch waited = Stopwatch.createStarted();
      while (!ready.call()) {
        if (process.endsWithin(Duration.ofMillis(100)) || waited.elapsed().compareTo(LIMIT) > 0) {
          throw new IOException(invocation + " did not get ready:\n" + process.output());
        }
      }
    }

    private Cost used() throws IOException {
      long peak = MeasuredProcess.highWaterMark(process.pid());
      return counters().since(before, cpuSeconds(process) - cpuBefore, peak);
    }

    @Override
    public void close() {
      process.close();
    }
  }

  private final BucketSetup setup;
  private final int rounds;
  private final BreadthReport report;
  private final String size;

  Meter(BucketSetup setup, int rounds, BreadthReport report, String size) {
    this.setup = setup;
    this.rounds = rounds;
    this.report = report;
    this.size = size;
  }

  static List<String> lodestone(String words, Object... arguments) {
    List<String> command = new ArrayList<>(List.of("./lodestone"));
    command.addAll(Splitter.on(' ').splitToList(words));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return command;
  }

  /** The same with the settings that {@code init} has written. */
  List<String> configured(String words, Object... arguments) {
    List<String> command = lodestone(words, arguments);
    command.addAll(List.of("--config", setup.folder.resolve("agent.yaml").toString()));
    return command;
  }

  /** Times a command with the settings in every round. */
  void ask(String label, String words, Object... arguments) throws Exception {
    repeat(label, round -> configured(words, arguments));
  }

  void repeat(String label, Round round) throws Exception {
    time(label, rounds, round);
  }

  /** Times a command that cannot be repeated, without the settings. */
  void once(String label, String words, Object... arguments) throws Exception {
    once(label, lodestone(words, arguments));
  }

  void once(String label, List<String> command) throws Exception {
    time(label, 1, round -> command);
  }

  /** Times a step of a server, with a new process in every round, so that no cache helps. */
  void repeatServed(String label, String subject, List<String> command, Served step)
      throws Exception {
    List<Cost> runs = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      try (Running server = start(command)) {
        Step measured = step.prepare(server);
        server.before = counters();
        server.cpuBefore = cpuSeconds(server.process);
        measured.run();
        runs.add(server.used());
      }
    }
    report.add(label, size, subject, Cost.median(runs));
  }

  /** Prepares the step that is timed. */
  interface Served {
    Step prepare(Running server) throws Exception;
  }

  Running start(List<String> command) throws IOException {
    return new Running(command);
  }

  /** Runs a command that is not timed. */
  void prepare(List<String> command) throws IOException, InterruptedException {
    MeasuredProcess.of(setup.folder, setup.environment(), command);
  }

  private void time(String label, int times, Round round) throws Exception {
    List<Cost> runs = new ArrayList<>();
    List<String> command = List.of();
    for (int i = 0; i < times; i++) {
      command = round.command(i);
      Cost before = counters();
      double cpu = 0;
      long peak = 0;
      Stopwatch waited = Stopwatch.createStarted();
      try (ChildProcess process = launch(command)) {
        while (!process.endsWithin(Duration.ofMillis(10))
            && waited.elapsed().compareTo(LIMIT) < 0) {
          peak = Math.max(peak, MeasuredProcess.highWaterMark(process.pid()));
          cpu = Math.max(cpu, cpuSeconds(process));
        }
        int code = process.waitFor(1);
        runs.add(counters().since(before, cpu, peak));
        if (code != 0 && !(code == FINDINGS && reportsFindings(command))) {
          String output = process.output();
          String end = output.substring(Math.max(0, output.length() - 600));
          report.failed(label + " with " + size + " keys exited with " + code + ":\n" + end);
          return;
        }
      }
    }
    report.add(label, size, invocation(command), Cost.median(runs));
  }

  /** No agent runs for most of the time, which these commands rightly point out. */
  private static boolean reportsFindings(List<String> command) {
    return Stream.of("status", "inspect", "backup describe")
        .anyMatch(invocation(command)::startsWith);
  }

  private static String invocation(List<String> command) {
    return String.join(" ", command.subList(1, command.size()));
  }

  private ChildProcess launch(List<String> command) throws IOException {
    return ChildProcess.start(
        command, setup.environment(), Files.createTempFile(setup.folder, "run", ".log"));
  }

  private Cost counters() throws IOException {
    double calls = 0;
    double bytes = 0;
    for (String member : setup.etcd.endpoints()) {
      Map<String, Double> sums =
          new MetricsScraper(ClientOptions.of(member))
              .sums(Endpoint.parse(member), Set.of(ETCD_CALLS, ETCD_BYTES));
      calls += sums.getOrDefault(ETCD_CALLS, 0.0);
      bytes += sums.getOrDefault(ETCD_BYTES, 0.0);
    }
    long requests = setup.line.httpRequests().values().stream().mapToLong(count -> count).sum();
    return new Cost(
        0,
        System.nanoTime() / 1e9,
        0,
        (double) requests,
        (double) setup.line.passedBytes(),
        calls,
        bytes);
  }

  /** The processor time of a process and of its ended children; 0 once it has ended itself. */
  private static double cpuSeconds(ChildProcess process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      List<String> fromThird =
          Splitter.on(' ').splitToList(stat.substring(stat.lastIndexOf(')') + 2));
      // These are the fields 14 to 17 of proc(5).
      return fromThird.subList(11, 15).stream().mapToLong(Long::parseLong).sum() / TICKS_PER_SECOND;
    } catch (IOException e) {
      return 0; // The process has ended between two looks.
    }
  }
}
