package io.lodestone.inspect;

import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeysWithoutLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds keys that never expire because their lease does not exist, as a faulty restore leaves them.
 */
@NullMarked
public final class LeaseInspection implements Inspection {
  private static final int KEYS_IN_SUMMARY = 5;

  private final EtcdConnection cluster;
  private final KeyRange range;
  private final Duration budget;
  private final boolean detailed;

  /**
   * @param cluster the caller closes it
   * @param detailed whether the user asked for this inspection. It then lists all keys, and a
   *     refused scan is a problem
   */
  public LeaseInspection(
      EtcdConnection cluster, KeyRange range, Duration budget, boolean detailed) {
    this.cluster = cluster;
    this.range = range;
    this.budget = budget;
    this.detailed = detailed;
  }

  @Override
  public String name() {
    return "leases";
  }

  @Override
  public List<InspectionFinding> inspect() throws InterruptedException {
    try {
      return cluster.isKine()
          ? List.of(InspectionFinding.fine("cluster", "kine expires keys without leases"))
          : describe(KeysWithoutLease.find(cluster, range, budget));
    } catch (LodestoneException e) {
      if (detailed) {
        throw e;
      }
      return List.of(
          InspectionFinding.warning(
                  "cluster", "could not be inspected: " + e.getMessage(), e.hint())
              .remediedBy(e.remedies()));
    }
  }

  private List<InspectionFinding> describe(KeysWithoutLease found) {
    List<InspectionFinding> findings = new ArrayList<>();
    if (found.count() > 0) {
      findings.add(
          InspectionFinding.problem(
              "cluster",
              Quantities.count(found.count(), "key") + " will never expire, for lack of a lease",
              "delete them; a client that still needs its key writes it again with a new lease"));
      found.first().stream()
          .limit(detailed ? Long.MAX_VALUE : KEYS_IN_SUMMARY)
          .forEach(
              key ->
                  findings.add(
                      InspectionFinding.problem(
                          "key " + KeyText.of(key), "its lease does not exist", "")));
    }
    if (!found.complete()) {
      // Whoever has asked for just this check must not take an unfinished one for a pass.
      InspectionFinding.Verdict verdict =
          detailed ? InspectionFinding.Verdict.PROBLEM : InspectionFinding.Verdict.WARNING;
      findings.add(
          new InspectionFinding(verdict, "cluster", "the scan did not finish", "allow more time")
              .remediedBy(List.of(InspectionRemedy.SCAN_LONGER)));
    }
    return findings.isEmpty()
        ? List.of(InspectionFinding.fine("cluster", "every leased key has its lease"))
        : findings;
  }
}
