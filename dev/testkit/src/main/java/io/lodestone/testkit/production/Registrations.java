package io.lodestone.testkit.production;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.lodestone.api.mvccpb.KeyValue;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Services that register under leases of their own, and either renew or abandon them. Thread-safe.
 */
final class Registrations {
  private static final String LIVE = "live/";
  private static final String ABANDONED = "abandoned/";
  private static final Duration ABANDONED_TTL = Duration.ofSeconds(2);

  private final AppClient client;
  private final Consumer<String> violations;

  /** The revision at which each live service registered, by its lease. */
  private final Map<Long, Long> live = new ConcurrentHashMap<>();

  private final Map<Long, Duration> ttls = new ConcurrentHashMap<>();
  private final Map<Long, Long> dueNanos = new ConcurrentHashMap<>();

  Registrations(AppClient client, Consumer<String> violations) {
    this.client = client;
    this.violations = violations;
  }

  void registerLive(Duration ttl) {
    long lease = client.grant(ttl);
    ttls.put(lease, ttl);
    live.put(lease, client.put(LIVE + lease, lease));
  }

  /** Takes over the services that had registered up to a revision. */
  void copyFrom(Registrations other, long revision) {
    live.putAll(Maps.filterValues(other.live, registered -> registered <= revision));
    ttls.putAll(other.ttls);
  }

  void registerAndAbandon() {
    long lease = client.grant(ABANDONED_TTL);
    client.put(ABANDONED + lease, lease);
  }

  /** Renews each lease about four times in its TTL. */
  void renewDue() {
    long now = System.nanoTime();
    renew(
        live.keySet().stream()
            .filter(lease -> now - dueNanos.getOrDefault(lease, now) >= 0)
            .toList());
  }

  private Duration ttl(long lease) {
    return Objects.requireNonNull(ttls.get(lease));
  }

  private void renew(List<Long> leases) {
    long sent = System.nanoTime();
    // Services are independent, so short leases do not share a stream with long ones.
    client.renew(
        leases.stream().sorted(Comparator.comparing(this::ttl)).toList(),
        answer -> {
          if (answer.getTTL() <= 0) {
            violations.accept("a lease was lost although its client renewed it");
          }
          dueNanos.put(
              answer.getID(),
              sent
                  + (long)
                      (ttl(answer.getID()).toNanos()
                          * ThreadLocalRandom.current().nextDouble(0.15, 0.3)));
        });
  }

  /** Checks that every live service has its key, and that every leased key has its lease. */
  void check() {
    Lists.partition(List.copyOf(live.keySet()), 200).forEach(this::renew);
    Set<Long> missing = new HashSet<>(live.keySet());
    Set<KeyValue> withoutLease = new HashSet<>();
    for (KeyValue key : client.list("").getKvsList()) {
      missing.remove(key.getLease());
      if (key.getLease() != 0
          && !live.containsKey(key.getLease())
          && !client.hasLease(key.getLease())) {
        withoutLease.add(key);
      }
    }
    // A lease that expired since the first read has taken its key along.
    withoutLease.retainAll(Set.copyOf(client.list("").getKvsList()));
    if (!missing.isEmpty()) {
      violations.accept(missing.size() + " live services have lost their keys");
    }
    if (!withoutLease.isEmpty()) {
      violations.accept(withoutLease.size() + " keys have no lease that could expire");
    }
  }

  boolean hasAbandonedKeys() {
    return client.list(ABANDONED).getCount() > 0;
  }
}
