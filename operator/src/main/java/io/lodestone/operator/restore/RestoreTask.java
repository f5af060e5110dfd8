package io.lodestone.operator.restore;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.swap.DataReplacement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What one worker restores. Immutable.
 *
 * @param cluster the running target; empty for a volume
 * @param keys the keys to put into it; empty for all revisions
 * @param search what the keys' point was found for, if that was not a revision or a time
 * @param accept the harms to accept for a new, running cluster
 */
record RestoreTask(
    AccessSettings repository,
    EtcdRestoreStatus.RestorePoint point,
    Optional<AccessSettings> cluster,
    Optional<EtcdRestoreSpec.IntoKeys> keys,
    Optional<MemberVolume> volume,
    Optional<Search> search,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> accept) {
  /** An unknown name accepts nothing. */
  Consent consent() {
    return new Consent(
        accept.stream()
            .flatMap(label -> Harm.Kind.labeled(label).stream())
            .collect(Collectors.toSet()));
  }

  /**
   * A point at which keys may be taken from before their deletion.
   *
   * @param phrase as {@code toTime} has it; empty for the newest state
   */
  record Search(Optional<String> phrase) {
    static Optional<Search> of(RecoveryTarget asked) {
      if (asked.equals(RecoveryTarget.NEWEST)) {
        return Optional.of(new Search(Optional.empty()));
      }
      return DeletionChoice.of(asked).map(any -> new Search(asked.phrase()));
    }

    RecoveryTarget target() {
      return phrase
          .map(text -> RecoveryTarget.parse(text, Instant::parse))
          .orElse(RecoveryTarget.NEWEST);
    }
  }

  /**
   * The data directory of one member.
   *
   * @param dataDir its path in the worker's pod
   * @param bitnamiScripts whether they start the member, and need their marker files
   */
  record MemberVolume(
      String dataDir,
      Optional<SeparateWal> wal,
      EtcdRestoreSpec.DataFormat format,
      String member,
      ClusterSpec cluster,
      long bumpRevisions,
      boolean dropLeasedKeys,
      Optional<Replacement> replacement,
      boolean bitnamiScripts,
      Optional<RootPassword> rootPassword) {}

  /**
   * A member's {@code --wal-dir}. Two directories cannot be filled in one step, so even empty ones
   * get their data by a {@link DataReplacement}.
   *
   * @param directory its path in the worker's pod
   * @param replacement the name of that replacement
   */
  record SeparateWal(String directory, String replacement) {}

  /**
   * The password that root gets instead of the backup's.
   *
   * @param salt the same for all volumes, so that the members store the same hash
   */
  record RootPassword(SecretEntry entry, String salt) {}

  /**
   * How data that are in the volume are put aside.
   *
   * @param name that of a {@link DataReplacement}
   * @param leavesEmpty whether nothing is restored, since the member will join the others
   * @param permit empty until every volume has the restored data ready
   */
  record Replacement(String name, boolean leavesEmpty, Optional<SwapPermit> permit) {}
}
