package io.lodestone.compare;

import com.google.common.collect.Iterables;
import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares the leases of two clusters: their ids and granted TTLs. Which keys they have is part of
 * the keyspace. Thread-safe.
 */
@NullMarked
final class LeaseComparison {
  private static final int MOST = 20;

  private final EtcdConnection source;
  private final EtcdConnection destination;

  LeaseComparison(EtcdConnection source, EtcdConnection destination) {
    this.source = source;
    this.destination = destination;
  }

  /** The first differences, in words. A lease that ends meanwhile is not one. */
  List<String> differences() throws InterruptedException {
    Set<LeaseId> all = new TreeSet<>(source.leases());
    all.addAll(destination.leases());
    List<String> differences = new ArrayList<>();
    for (List<LeaseId> batch : Iterables.partition(all, LeaseReader.BATCH_SIZE)) {
      // The sides are read one after the other, so a difference counts only if it lasts.
      differences.addAll(differing(differing(batch).keySet()).values());
      if (differences.size() >= MOST) {
        return differences.subList(0, MOST);
      }
    }
    return differences;
  }

  private Map<LeaseId, String> differing(Collection<LeaseId> leases) throws InterruptedException {
    Map<LeaseId, Long> theirs = new LeaseReader(source).grantedTtls(leases);
    Map<LeaseId, Long> ours = new LeaseReader(destination).grantedTtls(leases);
    Map<LeaseId, String> differing = new LinkedHashMap<>();
    for (LeaseId lease : leases) {
      if (!Objects.equals(theirs.get(lease), ours.get(lease))) {
        differing.put(
            lease,
            "lease " + lease + ": " + spoken(theirs.get(lease)) + " / " + spoken(ours.get(lease)));
      }
    }
    return differing;
  }

  private static String spoken(@Nullable Long ttlSeconds) {
    return ttlSeconds == null ? "none" : ttlSeconds + " s";
  }
}
