package io.lodestone.operator.client;

import io.fabric8.kubernetes.api.model.Condition;
import io.lodestone.api.Consent;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Follows an {@code EtcdRestore} through its plan, its confirmation and its end. */
public final class SubmittedRestore {
  /** How long a restore may show no progress. */
  public static final Duration DEFAULT_PATIENCE = Duration.ofMinutes(30);

  private static final Duration USUAL_START = Duration.ofSeconds(90);
  private static final Set<String> UNDER_WAY =
      Set.of("Planning", EtcdRestoreStatus.PLANNED, "Restoring");

  private final StatefulSetClient client;
  private final String name;
  private final Duration patience;
  private long startingNanos = System.nanoTime();

  SubmittedRestore(StatefulSetClient client, String name, Duration patience) {
    this.client = client;
    this.name = name;
    this.patience = patience;
  }

  /** Whether a restore has stopped the members, or is about to, and has not ended. */
  static boolean isReplacing(RestoreResource restore) {
    return restore.getStatus().stopsMembers.isPresent() && !hasEnded(restore);
  }

  /** Returns what a person should know before confirming a plan. */
  public static List<String> warnings(RestoreResource plan) {
    return Conditions.unmet(plan).stream().map(Condition::getMessage).toList();
  }

  /** Waits until a restore of volumes has passed its checks. Fails if it is refused. */
  public RestoreResource awaitPlan() throws InterruptedException {
    return await(
        now -> isReplacing(now) || Conditions.reason(now).equals(EtcdRestoreStatus.PLANNED));
  }

  /** Lets a planned restore proceed. From here on, it continues without this process. */
  public void confirm(RestoreResource plan) {
    client.commit();
    client.patch(
        RestoreResource.class,
        name,
        Map.of(
            "spec",
            plan.getSpec().keys().isPresent()
                ? Map.of("keys", Map.of("dryRun", false))
                : Map.of("planOnly", false)));
  }

  /** Waits until the restore, or its dry run, is complete. */
  public RestoreResource awaitEnd() throws InterruptedException {
    RestoreResource ended = await(any -> false);
    if (!ended.getStatus().dryRun.orElse(false)) {
      client.commit();
    }
    return ended;
  }

  private RestoreResource await(Predicate<RestoreResource> reached) throws InterruptedException {
    RestoreResource restore =
        new ResourcePoller<>(client, RestoreResource.class, name)
            .follow(
                patience,
                this::progress,
                now -> reached.test(now) || hasEnded(now) || isRefused(now));
    if (reached.test(restore) || Conditions.isReady(restore) || isIncomplete(restore)) {
      return restore;
    }
    if (isRefused(restore) && !restore.getSpec().planOnly()) {
      withdraw(restore);
    }
    Consent.NONE.require(harms(restore));
    throw failure(restore);
  }

  /** Returns what a restore of keys that has ended has left undone. */
  public static List<Shortfall> shortfalls(RestoreResource ended) {
    BackupStatus.Remark remark = Conditions.remark(Conditions.message(ended));
    return isIncomplete(ended) ? List.of(new Shortfall(remark.text(), remark.hint())) : List.of();
  }

  static boolean isIncomplete(RestoreResource restore) {
    return Conditions.reason(restore).equals(EtcdRestoreStatus.INCOMPLETE);
  }

  private static List<Harm> harms(RestoreResource ended) {
    String text = Conditions.remark(Conditions.message(ended)).text();
    return switch (Conditions.reason(ended)) {
      case EtcdRestoreStatus.MEMBER_IS_AHEAD ->
          List.of(
              new Harm(
                  Harm.Kind.LOST_WRITES,
                  text,
                  "to keep those writes, bring a quorum back, or copy that member's data first"));
      case EtcdRestoreStatus.AUTHENTICATION_IS_LOST ->
          List.of(
              new Harm(
                  Harm.Kind.LOST_AUTHENTICATION, text, "choose a point after it was turned on"));
      default -> List.of();
    };
  }

  /** Whether the restore has found that the backup's own cluster still runs elsewhere. */
  public static boolean isCopy(RestoreResource restore) {
    return Conditions.unmet(restore).stream()
        .anyMatch(condition -> condition.getType().equals(EtcdRestoreStatus.ORIGINAL_IS_GONE));
  }

  /** A refused restore would otherwise run by itself on the day that the cause goes away. */
  private void withdraw(RestoreResource restore) {
    if (restore.getSpec().keys().isPresent()) {
      client.resource(RestoreResource.class, name).delete();
    } else {
      // Fails if the operator has meanwhile begun to stop the members.
      client
          .resource(RestoreResource.class, name)
          .lockResourceVersion(restore.getMetadata().getResourceVersion())
          .delete();
    }
  }

  private static boolean hasEnded(RestoreResource restore) {
    return restore.getStatus().phase.isOver();
  }

  private static boolean isRefused(RestoreResource restore) {
    String reason = Conditions.reason(restore);
    return restore.getStatus().stopsMembers.isEmpty()
        && (reason.equals("RestoreFailed")
            || reason.equals(Assessment.RETRYING)
            || (restore.getStatus().phase == RestorePhase.PENDING && !UNDER_WAY.contains(reason)));
  }

  /** Members that have just started cannot answer yet, so the reasons are held back at first. */
  private String progress(RestoreResource restore) {
    EtcdRestoreStatus status = restore.getStatus();
    if (status.phase != RestorePhase.STARTING) {
      startingNanos = System.nanoTime();
    } else if (Conditions.reason(restore).equals("Starting")
        && System.nanoTime() - startingNanos < USUAL_START.toNanos()) {
      return "the volumes are restored; the members are starting";
    }
    return Conditions.message(restore)
        + (status.phase == RestorePhase.RESTORING && status.percent > 0
            ? ": " + status.percent + "%"
            : "");
  }

  private static LodestoneException failure(RestoreResource restore) {
    String message = Conditions.message(restore);
    BackupStatus.Remark remark = Conditions.remark(message);
    return switch (Conditions.reason(restore)) {
      case "HashDiffers" -> new CorruptDataException(remark.text(), remark.hint());
      case "ClusterHasQuorum" ->
          new LodestoneException(
                  remark.text(),
                  "nothing was changed. Restore only the missing keys, or roll the whole cluster back")
              .remediedBy(RecoveryRemedy.REPLACE_RUNNING);
      case "MembersUnreachable" ->
          Conditions.failure(message).remediedBy(RecoveryRemedy.REPLACE_RUNNING);
      case "LineageNeeded" -> Conditions.failure(message).remediedBy(RepositoryRemedy.NAME_LINEAGE);
      case "LoginDiffers" ->
          Conditions.failure(message).remediedBy(StatefulSetRemedy.RESET_ROOT_PASSWORD);
      default -> Conditions.failure(message);
    };
  }
}
