package io.lodestone.bench.store;

import io.grpc.ManagedChannel;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares three members of {@code lodestone store} with three of stock etcd 3.5: puts, reads, how
 * long nobody takes writes when the leader is killed, and how long a member that was down needs to
 * catch up. All run as processes of their own on one machine and disk, fsync on.
 *
 * <p>Arguments: the folder to work in, a divisor of keys and times (default 1), and which of {@code
 * puts}, {@code gets}, {@code failover}, {@code behind} to measure (default all); {@code warm}
 * among them has members do all they do for a while before, {@code steady} for minutes, two of them
 * as leaders.
 */
public final class ClusterBench {
  private static final int MEMBERS = 3;
  private static final int KEYS = 10_000;
  private static final int KILLS = 5;
  private static final int BEHIND = 1_000_000;
  private static final int TIMES_BEHIND = 3;
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  private static final Duration SETTLES = Duration.ofSeconds(40);
  private static final Duration LONE_SETTLES = Duration.ofMinutes(2);
  private static final int WRITERS = 256;
  private static final int STEADY_CLIENTS = 64;
  private static final List<Integer> MANY_CLIENTS = List.of(64, 1000);
  private static final List<Integer> CLIENTS = List.of(1, 64, 1000);

  /** One client calls the first member: it is a follower then, and the leader afterwards. */
  private static final List<Integer> LEADERS = List.of(1, 0);

  private final int divisor;
  private final PrintStream out;
  private final BenchRequests requests = new BenchRequests(KEYS);

  private ClusterBench(int divisor, PrintStream out) {
    this.divisor = divisor;
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(System.getProperty("lodestone.home", ".")).toAbsolutePath().normalize();
    Path folder = Path.of(arguments[0]).toAbsolutePath();
    int divisor = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1;
    List<String> wanted =
        arguments.length > 2
            ? List.of(arguments).subList(2, arguments.length)
            : List.of("puts", "gets", "failover", "behind");
    Files.createDirectories(folder);
    List<String> ours = List.of(home.resolve("lodestone").toString(), "store");
    List<String> etcd = List.of(EtcdRelease.of("3.5").etcd().toString());
    try (Members us = new Members("ours", ours, folder, MEMBERS);
        Members them = new Members("etcd", etcd, folder, MEMBERS)) {
      new ClusterBench(divisor, System.out).run(us, them, wanted);
    }
  }

  private void run(Members us, Members them, List<String> wanted)
      throws IOException, InterruptedException {
    for (Members cluster : List.of(us, them)) {
      cluster.start();
      new Fill(cluster.connections(Integer.MAX_VALUE), KEYS, BenchRequests.VALUE_BYTES, 4).run();
      if (wanted.contains("steady")) {
        for (int leader : LEADERS) {
          cluster.lead(leader);
          settle(List.of(cluster), STEADY_CLIENTS, SETTLES);
        }
      }
      if (wanted.contains("warm")) {
        for (int clients : CLIENTS) {
          warm(cluster, clients);
        }
      }
    }
    out.println(Rivals.HEADER);
    Match<Members> match = new Match<>(us, them, divisor);
    if (wanted.contains("puts")) {
      for (int leader : LEADERS) {
        us.lead(leader);
        them.lead(leader);
        settleForOne(us, them, wanted);
        String what = "1 client of " + (leader == 0 ? "the leader" : "a follower") + ": put";
        out.println(match.play(what, Call.PUT, 1, requests.puts()).row());
      }
      for (int clients : MANY_CLIENTS) {
        out.println(
            match.play(clients + " clients: put", Call.PUT, clients, requests.puts()).row());
      }
    }
    if (wanted.contains("gets")) {
      settleForOne(us, them, wanted);
      for (int clients : CLIENTS) {
        String what = clients + " clients: linearizable get";
        out.println(match.play(what, Call.GET, clients, requests.gets(false)).row());
      }
    }
    if (wanted.contains("failover")) {
      failover(us);
      failover(them);
    }
    if (wanted.contains("behind")) {
      behind(List.of(us, them));
    }
  }

  /**
   * Right before it is measured: a JVM compiles anew where a member begins to lead, or no longer
   * does, and a lone client gives it little to compile by.
   */
  private void settleForOne(Members us, Members them, List<String> wanted)
      throws InterruptedException {
    if (wanted.contains("steady")) {
      settle(List.of(us, them), 1, LONE_SETTLES);
    }
  }

  /** In turns, as they are measured afterwards: each gets {@code time}, whatever the divisor. */
  private void settle(List<Members> clusters, int clients, Duration time)
      throws InterruptedException {
    long rounds = time.dividedBy(WARM_UP.dividedBy(divisor));
    for (long i = 0; i < rounds; i++) {
      for (Members cluster : clusters) {
        warm(cluster, clients);
      }
    }
  }

  private void warm(Members cluster, int clients) throws InterruptedException {
    List<ManagedChannel> connections = cluster.connections(clients);
    Duration time = WARM_UP.dividedBy(divisor);
    var puts = new ClosedLoop(connections, Call.PUT, clients, requests.puts());
    var gets = new ClosedLoop(connections, Call.GET, clients, requests.gets(false));
    out.printf(
        Locale.ROOT,
        "%s warms up, %d clients: %,.0f puts and %,.0f gets per second%n",
        cluster.name(),
        clients,
        puts.run(Duration.ZERO, time).perSecond(),
        gets.run(Duration.ZERO, time.dividedBy(2)).perSecond());
  }

  private void failover(Members cluster) throws IOException, InterruptedException {
    List<Double> seconds = new ArrayList<>();
    for (int i = 0; i < Math.max(1, KILLS / divisor); i++) {
      seconds.add(cluster.failover().toMillis() / 1e3);
    }
    out.printf(
        Locale.ROOT,
        "%s: leader killed, first write acknowledged after %s%n",
        cluster.name(),
        inSeconds(seconds));
  }

  /** In turns, since the state grows with each time. */
  private void behind(List<Members> clusters) throws IOException, InterruptedException {
    Map<Members, List<Double>> seconds = new LinkedHashMap<>();
    for (int i = 0; i < TIMES_BEHIND; i++) {
      for (Members cluster : clusters) {
        seconds.computeIfAbsent(cluster, c -> new ArrayList<>()).add(secondsBehind(cluster));
      }
    }
    seconds.forEach(
        (cluster, took) ->
            out.printf(
                Locale.ROOT,
                "%s: a member %,d puts behind has them after %s%n",
                cluster.name(),
                BEHIND / divisor,
                inSeconds(took)));
  }

  /** From the start of a member until it has what it missed. */
  private double secondsBehind(Members cluster) throws IOException, InterruptedException {
    Contender late = cluster.another(cluster.leader());
    late.stop();
    var others = cluster.connectionsBut(late);
    new Puts(others, Call.PUT, requests.puts(), BEHIND / divisor, WRITERS).run();
    return cluster.catchUp(late).toMillis() / 1e3;
  }

  /** The one in the middle, and the shortest and the longest. */
  private static String inSeconds(List<Double> times) {
    List<Double> sorted = times.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "%.2f s (%.2f to %.2f)",
        sorted.get(sorted.size() / 2),
        sorted.get(0),
        sorted.get(sorted.size() - 1));
  }
}
