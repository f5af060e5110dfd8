package io.lodestone.ports.http;

import com.google.gson.JsonObject;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.ports.call.CallStatus;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the pages {@code /health}, {@code /livez} and {@code /readyz}, in etcd's words.
 * Thread-safe.
 */
public final class HealthPages {
  private final StoreHealth store;

  public HealthPages(StoreHealth store) {
    this.store = store;
  }

  public Map<String, HttpPage> pages() {
    Map<String, Check> alive = new LinkedHashMap<>();
    alive.put("serializable_read", () -> read(true));
    Map<String, Check> ready = new LinkedHashMap<>();
    ready.put("data_corruption", this::corruption);
    ready.put("serializable_read", () -> read(true));
    ready.put("linearizable_read", () -> read(false));
    ready.put("non_learner", this::voter);
    Map<String, HttpPage> pages = new LinkedHashMap<>();
    pages.put("/health", this::health);
    addChecks(pages, "/livez", alive);
    addChecks(pages, "/readyz", ready);
    return pages;
  }

  private static void addChecks(
      Map<String, HttpPage> pages, String path, Map<String, Check> checks) {
    pages.put(path, request -> answer(request, checks));
    checks.forEach(
        (name, check) ->
            pages.put(path + "/" + name, request -> answer(request, Map.of(name, check))));
  }

  /** One check. Completes with the reason why it failed; empty if it passed. */
  private interface Check {
    CompletableFuture<Optional<String>> run();
  }

  private static CompletableFuture<Optional<String>> passed() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  private CompletableFuture<Optional<String>> corruption() {
    boolean corrupt =
        store.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    return corrupt
        ? CompletableFuture.completedFuture(Optional.of("alarm activated: CORRUPT"))
        : passed();
  }

  private CompletableFuture<Optional<String>> voter() {
    return store.learns()
        ? CompletableFuture.completedFuture(Optional.of("not supported for learner"))
        : passed();
  }

  private CompletableFuture<Optional<String>> read(boolean serializable) {
    return store
        .read(serializable)
        .handle(
            (done, failure) ->
                failure == null
                    ? Optional.empty()
                    : Optional.of("range error: " + CallStatus.of(failure).getDescription()));
  }

  private static CompletableFuture<HttpReply> answer(
      PageRequest request, Map<String, Check> checks) {
    if (!request.isRead()) {
      return CompletableFuture.completedFuture(HttpReply.methodNotAllowed());
    }
    List<CompletableFuture<CheckResult>> running = new ArrayList<>();
    checks.forEach(
        (name, check) -> {
          if (!request.all("exclude").contains(name)) {
            running.add(check.run().thenApply(why -> new CheckResult(name, why)));
          }
        });
    return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
        .thenApply(
            done ->
                reply(
                    request.has("verbose"),
                    running.stream().map(CompletableFuture::join).toList()));
  }

  private record CheckResult(String name, Optional<String> failure) {
    String line() {
      return failure
          .map(why -> "[-]" + name + " failed: " + why + "\n")
          .orElse("[+]" + name + " ok\n");
    }
  }

  /** The reply for the results of all checks. Failures always have details. */
  private static HttpReply reply(boolean verbose, List<CheckResult> outcomes) {
    StringBuilder lines = new StringBuilder();
    outcomes.forEach(outcome -> lines.append(outcome.line()));
    if (outcomes.stream().anyMatch(outcome -> outcome.failure().isPresent())) {
      return HttpReply.plain(HttpResponseStatus.SERVICE_UNAVAILABLE, lines + "\n");
    }
    return HttpReply.plain(HttpResponseStatus.OK, (verbose ? lines : "") + "ok\n");
  }

  private CompletableFuture<HttpReply> health(PageRequest request) {
    if (!request.isRead()) {
      return CompletableFuture.completedFuture(HttpReply.methodNotAllowed());
    }
    boolean serializable = request.isTrue("serializable");
    Optional<AlarmMember> alarm =
        store.alarms().stream()
            .filter(raised -> !request.all("exclude").contains(raised.getAlarm().name()))
            .findFirst();
    if (alarm.isPresent()) {
      return unhealthy("ALARM " + alarm.get().getAlarm().name());
    }
    if (store.diskFull()) {
      return unhealthy("DISK FULL");
    }
    if (store.fault().isPresent()) {
      return unhealthy(store.fault().get());
    }
    if (!serializable && !store.hasLeader()) {
      return unhealthy("RAFT NO LEADER");
    }
    return read(serializable)
        .thenCompose(
            why ->
                why.isEmpty()
                    ? healthy()
                    : unhealthy(why.get().replaceFirst("range error: ", "RANGE ERROR:")));
  }

  private CompletableFuture<HttpReply> healthy() {
    store.checked(true);
    return CompletableFuture.completedFuture(HttpReply.ok(HttpReply.PLAIN, health("true", "")));
  }

  private CompletableFuture<HttpReply> unhealthy(String reason) {
    store.checked(false);
    return CompletableFuture.completedFuture(
        HttpReply.plain(HttpResponseStatus.SERVICE_UNAVAILABLE, health("false", reason) + "\n"));
  }

  private static String health(String healthy, String reason) {
    JsonObject json = new JsonObject();
    json.addProperty("health", healthy);
    json.addProperty("reason", reason);
    return json.toString();
  }
}
