package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the writes of a running cluster by key and by prefix, with one watch on one member. Memory
 * does not grow with the number of keys.
 */
public final class WriteSampler {
  private static final int KEPT = 20;
  private static final long FROM_NOW = 0;
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONGEST_POLL = Duration.ofMinutes(1);

  private final HeavyHitters keys = new HeavyHitters();
  private final HeavyHitters prefixes = new HeavyHitters();
  private long writes;

  private WriteSampler() {}

  /**
   * Watches {@code range} from now on, for {@code length}. Fails with a hint if no member accepts
   * the watch, or if the watch breaks.
   */
  public static WriteSample run(EtcdConnection cluster, KeyRange range, Duration length)
      throws InterruptedException {
    // Unlike a watch, a read renews an expired login.
    long unused = cluster.revision(range);
    WriteSampler sampler = new WriteSampler();
    try (KeyspaceWatch watch = watchAnyMember(cluster, range)) {
      long began = System.nanoTime();
      Duration left = length;
      while (left.compareTo(Duration.ZERO) > 0) {
        watch.poll(left.compareTo(LONGEST_POLL) < 0 ? left : LONGEST_POLL).ifPresent(sampler::add);
        left = length.minusNanos(System.nanoTime() - began);
      }
    }
    return new WriteSample(
        length, sampler.writes, sampler.keys.top(KEPT), sampler.prefixes.top(KEPT));
  }

  private static KeyspaceWatch watchAnyMember(EtcdConnection cluster, KeyRange range)
      throws InterruptedException {
    List<LodestoneException> failures = new ArrayList<>();
    for (Endpoint member : cluster.endpoints()) {
      try {
        return KeyspaceWatch.open(cluster, member, range, FROM_NOW, OPEN_TIMEOUT);
      } catch (LodestoneException e) {
        failures.add(e);
      }
    }
    LodestoneException first = failures.remove(0);
    failures.forEach(first::addSuppressed);
    throw first;
  }

  private void add(WatchResponse response) {
    if (response.getCanceled()) {
      throw new LodestoneException(
          "the watch fell behind, and the cluster compacted revision "
              + response.getCompactRevision(),
          "try again, or watch one prefix only");
    }
    for (Event event : response.getEventsList()) {
      ByteString key = event.getKv().getKey();
      writes++;
      keys.add(KeyNames.head(key, key.size()));
      prefixes.add(KeyNames.head(key, KeyNames.prefixLength(key)));
    }
  }
}
