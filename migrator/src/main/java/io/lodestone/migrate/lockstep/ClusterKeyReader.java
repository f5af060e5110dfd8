package io.lodestone.migrate.lockstep;

import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.client.RetryingCalls;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads all keys of the destination cluster at one revision, page by page and without their values.
 * A {@link HistorySynthesisPlan} compares them with a snapshot of the source. Immutable.
 */
final class ClusterKeyReader {
  private final EtcdConnection cluster;
  private final RetryingCalls calls;

  ClusterKeyReader(EtcdConnection cluster, RetryingCalls calls) {
    this.cluster = cluster;
    this.calls = calls;
  }

  /** All keys at {@code revision}, without their values. */
  List<KeyValue> at(long revision) throws InterruptedException {
    List<KeyValue> keys = new ArrayList<>();
    PagedRange pages = new PagedRange(cluster, KeyRange.all(), true);
    while (pages.hasNext()) {
      keys.addAll(calls.insist(() -> pages.next(revision)).getKvsList());
    }
    return keys;
  }
}
