package io.lodestone.proxy;

import io.lodestone.api.proxypb.TrafficResponse;
import io.lodestone.api.proxypb.TrafficRow;
import io.lodestone.ports.metrics.MetricList;
import io.lodestone.proxy.admin.WriteHold;
import io.lodestone.proxy.kv.RangeCache;
import io.lodestone.proxy.kv.RangeCoalescer;
import io.lodestone.proxy.lease.KeepAliveMultiplexer;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.UnaryForwarder;
import io.lodestone.proxy.upstream.Upstream;
import io.lodestone.proxy.watch.WatchMultiplexer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The proxy's own metrics, all named {@code lodestone_proxy_*}. Printed on the proxy thread. */
final class ProxyMetrics {
  private static final String PREFIX = "lodestone_proxy_";

  private final MetricList metrics = new MetricList();
  private final TrafficLedger ledger;
  private TrafficResponse traffic = TrafficResponse.getDefaultInstance();

  ProxyMetrics(TrafficLedger ledger) {
    this.ledger = ledger;
    addTraffic("client", TrafficResponse::getClientsList);
    addTraffic("method", TrafficResponse::getMethodsList);
    addTraffic("prefix", TrafficResponse::getPrefixesList);
  }

  private void addTraffic(String label, Function<TrafficResponse, List<TrafficRow>> table) {
    Function<ToLongFunction<TrafficRow>, Supplier<Map<String, Long>>> column =
        value ->
            () ->
                table.apply(traffic).stream()
                    .collect(Collectors.toMap(TrafficRow::getName, value::applyAsLong, Long::sum));
    String name = PREFIX + label;
    metrics.counters(
        name + "_requests_total",
        "Requests, also those on streams.",
        label,
        column.apply(TrafficRow::getRequests));
    metrics.counters(
        name + "_refused_total",
        "Requests refused for a limit.",
        label,
        column.apply(TrafficRow::getRefused));
    metrics.counters(
        name + "_received_bytes_total",
        "Bytes of requests.",
        label,
        column.apply(TrafficRow::getReceivedBytes));
    metrics.counters(
        name + "_sent_bytes_total",
        "Bytes of responses and events.",
        label,
        column.apply(TrafficRow::getSentBytes));
    metrics.gauges(
        name + "_watchers", "Open watches.", label, column.apply(TrafficRow::getWatchers));
    metrics.gauges(
        name + "_leases",
        "Leases granted or renewed here that still live.",
        label,
        column.apply(TrafficRow::getLeases));
  }

  void add(Upstream upstream, UnaryForwarder forwarder) {
    metrics.gauge(
        PREFIX + "upstream_healthy",
        "1 if a member answers linearizable reads.",
        () -> upstream.problem().isEmpty() ? 1 : 0);
    metrics.counter(
        PREFIX + "upstream_requests_total", "Requests sent to the cluster.", forwarder::forwarded);
  }

  void add(WatchMultiplexer watches, KeepAliveMultiplexer keepAlives) {
    metrics.gauge(
        PREFIX + "upstream_watch_streams",
        "Watch streams to the cluster.",
        watches::upstreamStreams);
    metrics.gauge(
        PREFIX + "upstream_watchers", "Watchers in the cluster.", watches::upstreamWatchers);
    metrics.gauge(
        PREFIX + "upstream_keepalive_streams",
        "Keepalive streams to the cluster.",
        keepAlives::upstreamStreams);
    metrics.counter(
        PREFIX + "upstream_keepalives_total",
        "Renewals sent to the cluster.",
        keepAlives::forwarded);
  }

  void add(RangeCache cache, RangeCoalescer coalescer, WriteHold hold) {
    metrics.counter(
        PREFIX + "cache_hits_total", "Serializable reads answered from the cache.", cache::hits);
    metrics.counter(
        PREFIX + "cache_misses_total", "Serializable reads that were not.", cache::misses);
    metrics.gauge(PREFIX + "cache_bytes", "Size of the cache.", cache::sizeBytes);
    metrics.counter(
        PREFIX + "shared_reads_total", "Reads that shared another one's call.", coalescer::shared);
    metrics.gauge(
        PREFIX + "held_writes", "Writes that wait for the end of a hold.", hold::heldWrites);
  }

  String print() {
    traffic = ledger.report();
    return metrics.print();
  }
}
