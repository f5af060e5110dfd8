package io.lodestone.bench.store;

import com.google.common.base.Stopwatch;
import io.lodestone.bench.MeasuredProcess;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Starts a cluster, and sends puts to its leader without a pause: from its first write on, after a
 * time of load, at a new leader, and at a member that was restarted. Then it restarts all members,
 * and leaves them idle before the same puts. Confined to one thread.
 */
@NullMarked
final class NewClusterRound {
  private static final int KEYS = 10_000;
  private static final int CONNECTIONS = 8;
  private static final List<Integer> CLIENTS = List.of(1, 64, 1_000);
  private static final Duration WINDOW = Duration.ofSeconds(4);

  private final Members members;
  private final BenchRequests requests = new BenchRequests(KEYS);
  private final Map<String, Double> figures = new LinkedHashMap<>();

  NewClusterRound(Members members) {
    this.members = members;
  }

  /** Returns a figure for each row, in the order of measurement. */
  Map<String, Double> run(int loadSeconds) throws IOException, InterruptedException {
    ProgramRunner.run(List.of("sync"));
    Stopwatch start = Stopwatch.createStarted();
    members.start();
    figures.put("seconds until the first write", start.elapsed().toMillis() / 1e3);
    Contender first = members.leader();
    measureFirstPuts("new cluster", first);
    measureAfterLoad(first, Duration.ofSeconds(loadSeconds));

    Contender second = members.another(first);
    members.lead(second);
    measureFirstPuts("new leader", second);

    first.stop();
    figures.put("seconds for a restart", members.catchUp(first).toMillis() / 1e3);
    members.lead(first);
    measureFirstPuts("restarted member as leader", first);
    figures.put("seconds without writes after a kill", members.failover().toMillis() / 1e3);

    members.close();
    members.start();
    TimeUnit.SECONDS.sleep(loadSeconds / 2);
    measureFirstPuts("all restarted, then idle for half the load's time", members.leader());
    return figures;
  }

  private void measureFirstPuts(String situation, Contender leader) {
    figures.put(
        situation + ": first 500 puts, 1 client, a second", puts(leader, 1).run(500).perSecond());
    figures.put(situation + ": next 10,000, 64 clients", puts(leader, 64).run(10_000).perSecond());
  }

  private void measureAfterLoad(Contender leader, Duration load) throws IOException {
    for (int clients : CLIENTS) {
      Rate unused = puts(leader, clients).run(Duration.ZERO, load.dividedBy(CLIENTS.size()));
    }
    for (int clients : CLIENTS) {
      Rate rate = puts(leader, clients).run(Duration.ZERO, WINDOW);
      figures.put("after the load: " + clients + " at once", rate.perSecond());
      figures.put("  p99, ms, with " + clients, rate.p99Micros() / 1e3);
    }
    long peakBytes = members.pids().stream().mapToLong(MeasuredProcess::highWaterMark).sum();
    figures.put("peak memory of all three, MiB", (double) (peakBytes >> 20));
    figures.put(
        "memory at the end, shared pages counted once, MiB", (double) members.proportionalMib());
  }

  private LeanPuts puts(Contender member, int clients) {
    List<Integer> ports = Collections.nCopies(Math.min(clients, CONNECTIONS), member.port());
    return new LeanPuts(ports, clients, requests.puts());
  }
}
