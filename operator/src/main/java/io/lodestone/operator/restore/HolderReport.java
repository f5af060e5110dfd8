package io.lodestone.operator.restore;

import com.google.common.base.Ascii;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus.ChangedHolder;
import io.lodestone.operator.crd.EtcdRestoreStatus.ChangedHolders;
import io.lodestone.operator.crd.EtcdRestoreStatus.KeyNames;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.revisions.leases.HolderChanges;
import java.util.List;
import java.util.Optional;

/**
 * Carries {@link HolderChanges} from a worker into the status of its restore. Immutable.
 *
 * @param summary a sentence that names the first keys
 */
record HolderReport(ChangedHolders holders, String summary) {
  private static final String CONDITION = "LeaseHoldersUnchanged";

  /** Leaves room for the effect in a condition's message. */
  private static final int MAX_SUMMARY_CHARS = 700;

  static HolderReport of(HolderChanges changes) {
    List<ChangedHolder> keys =
        changes.listed().stream()
            .limit(KeyNames.MAX)
            .map(one -> new ChangedHolder(KeyNameSample.name(one.key()), one.kind().label()))
            .toList();
    return new HolderReport(
        new ChangedHolders(changes.count(), keys),
        Ascii.truncate(changes.describe(), MAX_SUMMARY_CHARS, "..."));
  }

  /** Shows what the workers have found, or that they have ended without finding out. */
  static void show(RestoreResource resource, List<RestoreProgress> reports) {
    Optional<HolderReport> found =
        reports.stream().flatMap(report -> report.holders.stream()).findFirst();
    if (found.isPresent()) {
      found.get().showIn(resource);
    } else if (isOpenQuestion(resource) && reports.stream().allMatch(report -> report.complete)) {
      resource.setCondition(
          CONDITION,
          Assessment.no(
              "HoldersUnknown",
              "the backup after this point cannot be read, so " + HolderChanges.EFFECT_IF_UNKNOWN));
    }
  }

  void showIn(RestoreResource resource) {
    resource.getStatus().changedLeaseHolders = Optional.of(holders);
    resource.setCondition(CONDITION, assess());
  }

  private static boolean isOpenQuestion(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    return resource.getStatus().point.orElseThrow().leftOutRevisions() > 0
        && spec.keys().isEmpty()
        && spec.volumes().filter(EtcdRestoreSpec.IntoVolumes::dropLeasedKeys).isEmpty();
  }

  private Assessment assess() {
    return holders.count() == 0
        ? Assessment.yes("SameHolders", "no leased key changed its holder after this point")
        : Assessment.no("HoldersChanged", summary + "; " + HolderChanges.EFFECT);
  }
}
