package io.lodestone.ports.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the pages {@code /version}, {@code /debug/vars} and {@code /metrics}. Thread-safe. */
public final class InfoPages {
  private final String serverVersion;
  private final String clusterVersion;
  private final Supplier<HttpReply> metrics;

  /** {@code metrics} returns the text of all metrics. */
  public InfoPages(String serverVersion, String clusterVersion, Supplier<HttpReply> metrics) {
    this.serverVersion = serverVersion;
    this.clusterVersion = clusterVersion;
    this.metrics = metrics;
  }

  public Map<String, HttpPage> pages() {
    return Map.of(
        "/version", this::version,
        "/debug/vars", request -> CompletableFuture.completedFuture(variables()),
        "/metrics", request -> CompletableFuture.completedFuture(metrics.get()));
  }

  private CompletableFuture<HttpReply> version(PageRequest request) {
    if (!request.isRead()) {
      return CompletableFuture.completedFuture(HttpReply.methodNotAllowed());
    }
    JsonObject json = new JsonObject();
    json.addProperty("etcdserver", serverVersion);
    json.addProperty("etcdcluster", clusterVersion);
    return CompletableFuture.completedFuture(HttpReply.ok(HttpReply.JSON, json.toString()));
  }

  private static HttpReply variables() {
    JsonObject json = new JsonObject();
    JsonArray arguments = new JsonArray();
    ProcessHandle.current()
        .info()
        .arguments()
        .ifPresent(
            all -> {
              for (String argument : all) {
                arguments.add(argument);
              }
            });
    json.add("cmdline", arguments);
    json.add("memstats", memory());
    return HttpReply.ok("application/json; charset=utf-8", json + "\n");
  }

  private static JsonObject memory() {
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    JsonObject json = new JsonObject();
    json.addProperty("HeapAlloc", heap.getUsed());
    json.addProperty("HeapSys", heap.getCommitted());
    return json;
  }
}
