package io.lodestone.proxy;

import io.grpc.Status;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.ports.http.HealthPages;
import io.lodestone.ports.http.HttpPage;
import io.lodestone.ports.http.HttpPages;
import io.lodestone.ports.http.HttpReply;
import io.lodestone.ports.http.PageRequest;
import io.lodestone.ports.metrics.MetricList;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.upstream.Upstream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxy's HTTP pages. As in etcd's proxy, {@code /metrics} has the current member's metrics and
 * {@code /proxy/metrics} those of this process. Both have the proxy's own. Thread-safe.
 */
final class ProxyPages {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyPages.class);

  private final ProxyThread thread;
  private final Executor blocking;
  private final Upstream upstream;
  private final MetricsScraper members;
  private final ProxyMetrics own;
  private final MetricList process;

  /**
   * @param blocking fetches the member's pages
   */
  ProxyPages(
      ProxyThread thread,
      Executor blocking,
      Upstream upstream,
      MetricsScraper members,
      ProxyMetrics own,
      MetricList process) {
    this.thread = thread;
    this.blocking = blocking;
    this.upstream = upstream;
    this.members = members;
    this.own = own;
    this.process = process;
  }

  HttpPages pages() {
    Map<String, HttpPage> pages =
        new HashMap<>(new HealthPages(new UpstreamHealth(thread, upstream)).pages());
    pages.put("/proxy/health", pages.get("/health"));
    pages.put("/version", this::version);
    pages.put(
        "/metrics",
        request -> withOwn(ofMember("/metrics").exceptionally(ProxyPages::withoutMember)));
    pages.put(
        "/proxy/metrics", request -> withOwn(CompletableFuture.completedFuture(process.print())));
    return new HttpPages(pages);
  }

  private CompletableFuture<HttpReply> version(PageRequest request) {
    return request.isRead()
        ? ofMember("/version").thenApply(page -> HttpReply.ok(HttpReply.JSON, page))
        : CompletableFuture.completedFuture(HttpReply.methodNotAllowed());
  }

  private CompletableFuture<String> ofMember(String path) {
    return thread.supply(upstream::member).thenApplyAsync(member -> fetch(member, path), blocking);
  }

  private String fetch(Endpoint member, String path) {
    try {
      return members.page(member, path);
    } catch (IOException e) {
      throw Status.UNAVAILABLE
          .withDescription("cannot read " + member + path + ": " + e.getMessage())
          .asRuntimeException();
    }
  }

  private static String withoutMember(Throwable failure) {
    LOG.atDebug().setCause(failure).log("serving the proxy's metrics without the member's");
    return "";
  }

  private CompletableFuture<HttpReply> withOwn(CompletableFuture<String> others) {
    return others.thenApplyAsync(
        text -> HttpReply.ok(MetricList.CONTENT_TYPE, withoutOwnNames(text) + own.print()), thread);
  }

  /** The member may be a proxy too, and a page must have each name once. */
  private static String withoutOwnNames(String page) {
    return page.lines()
        .filter(line -> !line.contains("lodestone_proxy_"))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }
}
