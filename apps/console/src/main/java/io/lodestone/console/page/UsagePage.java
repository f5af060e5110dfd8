package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.KeyspaceScan;
import io.lodestone.inspect.KeyspaceUsage;
import io.lodestone.inspect.WriteSample;
import io.lodestone.inspect.WriteSampler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where a running cluster's bytes and writes are. Measures only what is asked for.
 *
 * @param database that of the member that is nearest to its quota; empty if none reports it
 */
public record UsagePage(
    ByteString prefix,
    Optional<Database> database,
    Optional<KeyspaceUsage> size,
    Optional<Writes> writes) {
  public static final Duration SCAN_BUDGET = Duration.ofSeconds(10);
  public static final Duration WATCH_LENGTH = Duration.ofSeconds(3);

  private enum Measure {
    SIZE,
    WRITES
  }

  /** The writes during a watch, and the keys and prefixes with most of them. */
  public record Writes(
      double seconds,
      long writes,
      List<WriteSample.Count> keys,
      List<WriteSample.Count> prefixes) {}

  /** A member's database file, and the part of it that is not free pages. */
  public record Database(long sizeBytes, long inUseBytes, long quotaBytes) {}

  public static UsagePage load(ConsoleRequest request) throws InterruptedException {
    ByteString prefix = request.prefix();
    Optional<Database> database =
        request
            .cluster()
            .health()
            .fullest()
            .map(
                member ->
                    new Database(member.sizeBytes(), member.inUseBytes(), member.quotaBytes()));
    Optional<Measure> measure = request.parameters().choice("measure", Measure.class);
    if (measure.isEmpty()) {
      return new UsagePage(prefix, database, Optional.empty(), Optional.empty());
    }
    EtcdConnection cluster = request.cluster().connection();
    if (measure.get() == Measure.SIZE) {
      return new UsagePage(
          prefix,
          database,
          Optional.of(KeyspaceScan.run(cluster, KeyRange.prefix(prefix), SCAN_BUDGET)),
          Optional.empty());
    }
    WriteSample sample = WriteSampler.run(cluster, KeyRange.prefix(prefix), WATCH_LENGTH);
    Writes writes =
        new Writes(
            sample.length().toMillis() / 1000.0, sample.writes(), sample.keys(), sample.prefixes());
    return new UsagePage(prefix, database, Optional.empty(), Optional.of(writes));
  }

  /** The bytes of all current keys and values; empty unless all of them were measured. */
  public Optional<Long> currentBytes() {
    return size.filter(usage -> prefix.isEmpty() && usage.complete()).map(KeyspaceUsage::bytes);
  }
}
