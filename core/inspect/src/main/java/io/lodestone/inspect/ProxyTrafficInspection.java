package io.lodestone.inspect;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.proxypb.TrafficResponse;
import io.lodestone.api.proxypb.TrafficRow;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reports who does what through running proxies: the busiest clients, methods and prefixes. It
 * reads their counters twice, and adds up what has changed in between.
 */
public final class ProxyTrafficInspection implements Inspection {
  private static final int SHOWN = 10;
  private static final Comparator<TrafficRow> BUSIEST_FIRST =
      Comparator.comparingLong(TrafficRow::getRequests)
          .thenComparingLong(TrafficRow::getSentBytes)
          .thenComparingLong(row -> row.getWatchers() + row.getLeases())
          .reversed()
          .thenComparing(TrafficRow::getName);

  private final ClientOptions proxies;
  private final List<TrafficResponse> before;
  private final Duration length;

  private ProxyTrafficInspection(
      ClientOptions proxies, List<TrafficResponse> before, Duration length) {
    this.proxies = proxies;
    this.before = before;
    this.length = length;
  }

  /** Reads the counters for the first time. Empty unless all endpoints are proxies. */
  public static Optional<Inspection> begin(ClientOptions endpoints, Duration length) {
    return read(endpoints).map(before -> new ProxyTrafficInspection(endpoints, before, length));
  }

  /** Fails for an endpoint that cannot be reached only if another one is a proxy. */
  private static Optional<List<TrafficResponse>> read(ClientOptions endpoints) {
    List<TrafficResponse> all = new ArrayList<>();
    Optional<LodestoneException> unreached = Optional.empty();
    for (Endpoint endpoint : endpoints.endpoints()) {
      try (ProxyAdminClient proxy = new ProxyAdminClient(endpoint, endpoints, Optional.empty())) {
        Optional<TrafficResponse> traffic = proxy.traffic();
        if (traffic.isEmpty()) {
          return Optional.empty();
        }
        all.add(traffic.get());
      } catch (LodestoneException e) {
        unreached = Optional.of(e);
      }
    }
    if (unreached.isPresent() && !all.isEmpty()) {
      throw unreached.get();
    }
    return Optional.of(all).filter(found -> !found.isEmpty());
  }

  @Override
  public String name() {
    return "requests";
  }

  @Override
  public List<InspectionFinding> inspect() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(length.toNanos());
    List<TrafficResponse> after =
        read(proxies)
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "the proxies stopped responding", "check that they are running"));
    List<InspectionFinding> findings = new ArrayList<>();
    TrafficRow total =
        changes(after, TrafficResponse::getMethodsList).stream()
            .reduce(TrafficRow.getDefaultInstance(), ProxyTrafficInspection::sum);
    findings.add(
        InspectionFinding.fine("all, in " + LiveWriteInspection.seconds(length), describe(total)));
    add(findings, "client", changes(after, TrafficResponse::getClientsList));
    add(findings, "method", changes(after, TrafficResponse::getMethodsList));
    add(findings, "prefix", changes(after, TrafficResponse::getPrefixesList));
    add(findings, "calls", changes(after, TrafficResponse::getCombinationsList));
    return findings;
  }

  /** The rows of one table, summed over the proxies, that show any activity. */
  private List<TrafficRow> changes(
      List<TrafficResponse> after, Function<TrafficResponse, List<TrafficRow>> table) {
    Map<String, TrafficRow> sums = new HashMap<>();
    for (int proxy = 0; proxy < after.size(); proxy++) {
      Map<String, TrafficRow> earlier = new HashMap<>();
      table.apply(before.get(proxy)).forEach(row -> earlier.put(row.getName(), row));
      for (TrafficRow row : table.apply(after.get(proxy))) {
        sums.merge(
            row.getName(),
            since(earlier.getOrDefault(row.getName(), TrafficRow.getDefaultInstance()), row),
            ProxyTrafficInspection::sum);
      }
    }
    return sums.values().stream()
        .filter(
            row -> row.getRequests() + row.getSentBytes() + row.getWatchers() + row.getLeases() > 0)
        .sorted(BUSIEST_FIRST)
        .toList();
  }

  /** A counter that has fallen belongs to a proxy that was restarted. */
  private static TrafficRow since(TrafficRow earlier, TrafficRow row) {
    if (row.getRequests() < earlier.getRequests()) {
      return row;
    }
    return row.toBuilder()
        .setRequests(row.getRequests() - earlier.getRequests())
        .setRefused(row.getRefused() - earlier.getRefused())
        .setReceivedBytes(row.getReceivedBytes() - earlier.getReceivedBytes())
        .setSentBytes(row.getSentBytes() - earlier.getSentBytes())
        .build();
  }

  private static TrafficRow sum(TrafficRow one, TrafficRow other) {
    return one.toBuilder()
        .setRequests(one.getRequests() + other.getRequests())
        .setRefused(one.getRefused() + other.getRefused())
        .setReceivedBytes(one.getReceivedBytes() + other.getReceivedBytes())
        .setSentBytes(one.getSentBytes() + other.getSentBytes())
        .setWatchers(one.getWatchers() + other.getWatchers())
        .setLeases(one.getLeases() + other.getLeases())
        .build();
  }

  private static void add(List<InspectionFinding> findings, String kind, List<TrafficRow> rows) {
    for (TrafficRow row : rows.stream().limit(SHOWN).toList()) {
      String subject = kind + " " + KeyText.visible(row.getName());
      findings.add(
          kind.equals("client") && row.getRefused() > 0
              ? InspectionFinding.warning(
                  subject, describe(row), "slow the client down, or raise its limit")
              : InspectionFinding.fine(subject, describe(row)));
    }
  }

  private static String describe(TrafficRow row) {
    return Quantities.count(row.getRequests(), "request")
        + ", "
        + Quantities.bytes(row.getReceivedBytes())
        + " in, "
        + Quantities.bytes(row.getSentBytes())
        + " out"
        + unlessZero(row.getRefused(), "refused", "refused")
        + unlessZero(row.getWatchers(), "watcher", "watchers")
        + unlessZero(row.getLeases(), "lease", "leases");
  }

  private static String unlessZero(long count, String singular, String plural) {
    return count == 0 ? "" : ", " + Quantities.count(count, singular, plural);
  }
}
