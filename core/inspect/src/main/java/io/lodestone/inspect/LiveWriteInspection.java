package io.lodestone.inspect;

import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.WriteSample.Count;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports which keys and prefixes of a running cluster are written most, by a {@link WriteSampler}.
 */
public final class LiveWriteInspection implements Inspection {
  private final EtcdConnection cluster;
  private final KeyRange range;
  private final Duration length;

  /**
   * @param cluster the caller closes it
   * @param length how long to watch
   */
  public LiveWriteInspection(EtcdConnection cluster, KeyRange range, Duration length) {
    this.cluster = cluster;
    this.range = range;
    this.length = length;
  }

  @Override
  public String name() {
    return "requests";
  }

  @Override
  public List<InspectionFinding> inspect() throws InterruptedException {
    WriteSample sample = WriteSampler.run(cluster, range, length);

    List<InspectionFinding> seen = new ArrayList<>();
    seen.add(
        InspectionFinding.fine(
            "cluster", Quantities.count(sample.writes(), "write") + " in " + seconds(length)));
    for (Count key : sample.keys().stream().limit(WriteInspection.SHOWN).toList()) {
      String subject = "key " + KeyText.of(key.name());
      seen.add(
          WriteInspection.key(
              subject, Quantities.count(key.writes(), "write"), key.writes(), sample.writes()));
    }
    for (Count prefix : sample.prefixes().stream().limit(WriteInspection.SHOWN).toList()) {
      seen.add(
          InspectionFinding.fine(
              KeyNames.describePrefix(prefix.name()), Quantities.count(prefix.writes(), "write")));
    }
    return seen;
  }

  static String seconds(Duration length) {
    return BigDecimal.valueOf(length.toMillis(), 3).stripTrailingZeros().toPlainString() + " s";
  }
}
