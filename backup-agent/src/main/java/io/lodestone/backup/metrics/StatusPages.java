package io.lodestone.backup.metrics;

import com.sun.net.httpserver.HttpExchange;
import io.lodestone.metrics.MetricsServer;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An agent's pages {@code /metrics} and {@code /health}. The health page has one line for each
 * cluster. Its HTTP status is 503 while the backup of any cluster fails or stalls, or its verdict
 * has a problem, else 200. With {@code ?verbose}, each line ends with the verdict. A 503 is no
 * reason to restart the agent, since the agent retries by itself.
 */
public final class StatusPages {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  private StatusPages() {}

  /** Serves the pages until the caller closes the server. */
  public static MetricsServer serve(InetSocketAddress address, AgentMetrics metrics) {
    return MetricsServer.open(
        address,
        "'listen' in the settings",
        "agent-status",
        metrics.registry(),
        Map.of("/health", exchange -> health(exchange, metrics)));
  }

  private static void health(HttpExchange exchange, AgentMetrics metrics) throws IOException {
    boolean failing =
        metrics.clusters().values().stream()
            .anyMatch(
                one ->
                    one.state() == ClusterState.FAILING
                        || one.problem().or(one::stall).isPresent());
    boolean verbose =
        Objects.toString(exchange.getRequestURI().getQuery(), "").startsWith("verbose");
    String lines =
        metrics.clusters().entrySet().stream()
            .map(entry -> line(entry.getKey(), entry.getValue(), verbose))
            .collect(Collectors.joining());
    byte[] body = lines.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
    exchange.sendResponseHeaders(failing ? UNAVAILABLE : OK, body.length == 0 ? -1 : body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  private static String line(String name, ClusterMetrics cluster, boolean verbose) {
    Optional<String> problem =
        cluster.problem().or(cluster::stall).filter(any -> cluster.state() != ClusterState.FAILING);
    List<String> details = new ArrayList<>();
    problem
        .or(() -> Optional.of(cluster.reason()).filter(reason -> !reason.isEmpty()))
        .or(
            () ->
                cluster
                    .verdict()
                    .flatMap(last -> last.findings().stream().findFirst())
                    .map(BackupVerdict.Finding::text))
        .ifPresent(details::add);
    cluster
        .verdict()
        .filter(last -> verbose || problem.isPresent())
        .ifPresent(last -> details.add(last.summary()));
    String state = problem.isPresent() ? "problem" : cluster.state().label();
    return name + " " + state + (details.isEmpty() ? "" : ": " + String.join("; ", details)) + "\n";
  }
}
