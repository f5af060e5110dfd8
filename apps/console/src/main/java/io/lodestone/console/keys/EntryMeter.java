package io.lodestone.console.keys;

import com.google.common.base.Stopwatch;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.console.keys.EntryDetails.Precision;
import io.lodestone.console.monitor.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Measures the keys and folders of one page of the tree, for two seconds at most. Entries that it
 * has no time for are left out. Thread-safe.
 */
final class EntryMeter {
  private static final Duration BUDGET = Duration.ofSeconds(2);

  /** Of a folder that the source has counted, no more than about this is read. */
  private static final int SAMPLE_KEYS = 2000;

  private static final int SAMPLE_BYTES = 4 << 20;

  /** A folder that has to be counted key by key is counted this far. */
  private static final int MOST_COUNTED = 100_000;

  /** etcd accepts no writes while it counts, so folders of this size are counted seldom. */
  private static final int LARGE_FOLDER = 20_000;

  private final Cache<Folder, EntryDetails> largeFolders =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(10)).build();

  private record Folder(String cluster, Optional<Moment> moment, ByteString path) {}

  List<EntryDetails> measure(
      Cluster cluster, Optional<Moment> moment, KeySource source, List<TreeEntry> entries)
      throws IOException, InterruptedException {
    Stopwatch running = Stopwatch.createStarted();
    BooleanSupplier hasTime = () -> running.elapsed().compareTo(BUDGET) < 0;
    ValueFormatter formatter = new ValueFormatter(cluster.config().kubernetes());
    List<EntryDetails> details = new ArrayList<>();
    int next = 0;
    while (next < entries.size() && hasTime.getAsBoolean()) {
      TreeEntry first = entries.get(next++);
      if (first.folder()) {
        details.add(folder(new Folder(cluster.name(), moment, first.path()), source, hasTime));
        continue;
      }
      while (next < entries.size() && !entries.get(next).folder()) {
        next++;
      }
      KeySource.Pages keys =
          source.open(new KeyRange(first.path(), entries.get(next - 1).next()), false);
      while (keys.hasNext() && hasTime.getAsBoolean() && details.size() < 2 * entries.size()) {
        keys.next().rows().forEach(row -> details.add(key(row, formatter)));
      }
    }
    return details;
  }

  private static EntryDetails key(KeySource.Row row, ValueFormatter formatter) {
    return new EntryDetails(
        row.key(), 1, row.valueBytes(), Precision.EXACT, formatter.preview(row.stored()));
  }

  private EntryDetails folder(Folder folder, KeySource source, BooleanSupplier hasTime)
      throws IOException, InterruptedException {
    EntryDetails known = largeFolders.getIfPresent(folder);
    if (known != null) {
      return known;
    }
    EntryDetails measured = sum(folder.path(), source, hasTime);
    if (measured.keys() >= LARGE_FOLDER) {
      largeFolders.put(folder, measured);
    }
    return measured;
  }

  private static EntryDetails sum(ByteString path, KeySource source, BooleanSupplier hasTime)
      throws IOException, InterruptedException {
    KeySource.Pages pages = source.open(KeyRange.prefix(path), false);
    long total = 0;
    long keys = 0;
    long bytes = 0;
    List<Long> sample = new ArrayList<>();
    boolean enough = false;
    while (pages.hasNext() && !enough) {
      KeySource.Page page = pages.next();
      total = page.total().orElse(total);
      keys += page.rows().size();
      bytes += page.rows().stream().mapToLong(KeySource.Row::valueBytes).sum();
      if (total > 0) {
        page.rows().forEach(row -> sample.add(row.valueBytes()));
      }
      enough =
          !hasTime.getAsBoolean()
              || (total > 0 ? keys >= SAMPLE_KEYS || bytes >= SAMPLE_BYTES : keys >= MOST_COUNTED);
    }
    if (!pages.hasNext() || (total > 0 && keys >= total)) {
      return new EntryDetails(path, keys, bytes, Precision.EXACT, "");
    }
    if (total == 0) {
      return new EntryDetails(path, keys, bytes, Precision.AT_LEAST, "");
    }
    if (keys < SAMPLE_KEYS) {
      return new EntryDetails(path, total, bytes, Precision.PARTIAL, "");
    }
    // A few large values say nothing about the keys that were not read, so the median counts.
    long rest = Math.round(Quantiles.median().compute(sample) * (total - keys));
    return new EntryDetails(path, total, bytes + rest, Precision.ESTIMATED, "");
  }
}
