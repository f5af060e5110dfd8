package io.lodestone.inspect;

import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.KeyspaceUsage.Share;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports which prefixes and which keys of a running cluster hold the most bytes, by a {@link
 * KeyspaceScan}.
 */
public final class LiveKeyspaceInspection implements Inspection {
  private final EtcdConnection cluster;
  private final KeyRange range;
  private final Duration budget;

  /**
   * @param cluster the caller closes it
   */
  public LiveKeyspaceInspection(EtcdConnection cluster, KeyRange range, Duration budget) {
    this.cluster = cluster;
    this.range = range;
    this.budget = budget;
  }

  @Override
  public String name() {
    return "keys";
  }

  @Override
  public List<InspectionFinding> inspect() throws InterruptedException {
    KeyspaceUsage usage = KeyspaceScan.run(cluster, range, budget);
    List<InspectionFinding> seen = new ArrayList<>();
    seen.add(total(usage));
    for (Share prefix : usage.prefixes().stream().limit(KeyspaceInspection.SHOWN).toList()) {
      String subject = KeyNames.describePrefix(prefix.name());
      String size = KeyspaceInspection.format(prefix.keys(), prefix.bytes());
      // The first keys alone do not show whether a prefix has more than half of all.
      seen.add(
          usage.complete()
              ? KeyspaceInspection.prefix(subject, size, prefix.bytes(), usage.bytes())
              : InspectionFinding.fine(subject, size));
    }
    for (Share key : usage.largest().stream().limit(KeyspaceInspection.SHOWN).toList()) {
      seen.add(
          InspectionFinding.fine("key " + KeyText.of(key.name()), Quantities.bytes(key.bytes())));
    }
    return seen;
  }

  private static InspectionFinding total(KeyspaceUsage usage) {
    String size =
        KeyspaceInspection.format(usage.keys(), usage.bytes()) + " at revision " + usage.revision();
    return usage.complete()
        ? InspectionFinding.fine("cluster", size)
        : InspectionFinding.warning(
                "cluster",
                "the scan did not finish, and counted only the first " + size,
                "the time ran out, or the revision was compacted: allow more time")
            .remediedBy(List.of(InspectionRemedy.SCAN_LONGER));
  }
}
