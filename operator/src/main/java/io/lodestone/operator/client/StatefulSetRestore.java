package io.lodestone.operator.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the {@code EtcdRestore} for a StatefulSet's volumes or keys, and what it refers to. Used
 * once.
 */
public final class StatefulSetRestore {
  private static final DateTimeFormatter NAME_TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(2);
  private static final String MAY_BE_IN_USE = "it has no EtcdBackup, and may be in use";

  private final StatefulSetClient client;
  private final Source source;
  private final Optional<BackupResource> backup;
  private final String name = "restore-" + NAME_TIME.format(Instant.now());

  /**
   * What to restore.
   *
   * @param repository empty for that of the StatefulSet's backup
   */
  public record Source(
      Optional<RepositoryAccess> repository, Optional<String> lineage, RecoveryTarget point) {}

  /** How the members' data are replaced. */
  public record Volumes(
      boolean replaceRunning, boolean dropLeasedKeys, boolean resetRootPassword, Consent consent) {}

  private StatefulSetRestore(
      StatefulSetClient client, Source source, Optional<BackupResource> backup) {
    this.client = client;
    this.source = source;
    this.backup = backup;
  }

  /** Fails unless there is a StatefulSet and a repository. Changes nothing. */
  public static StatefulSetRestore of(StatefulSetClient client, Source source) {
    StatefulSet unused = client.statefulSet();
    Optional<BackupResource> backup = client.backup();
    if (backup.isEmpty() && source.repository().isEmpty()) {
      throw new InvalidConfigException(
              client.name() + " has no EtcdBackup",
              "if its namespace was lost, export the bucket's credentials, and name the repository and your copy of the keyset")
          .remediedBy(StatefulSetRemedy.NAME_REPOSITORY);
    }
    return new StatefulSetRestore(client, source, backup);
  }

  public boolean hasBackup() {
    return backup.isPresent();
  }

  /**
   * Returns the harm of a plan that may be about to replace another cluster than the backup's.
   * kubectl's context alone has chosen the StatefulSet, and its namesakes elsewhere even have the
   * same cluster id. So it must have this backup as its own, or else serve no data.
   */
  Optional<Harm> otherCluster(RestoreResource plan) {
    String lineage = plan.getStatus().point.orElseThrow().lineage();
    if (readsOwnBackup()
        || backup.flatMap(own -> own.getStatus().lineage).equals(Optional.of(lineage))) {
      return Optional.empty();
    }
    return otherBackup()
        .or(
            () ->
                Conditions.unmet(plan).stream()
                    .filter(one -> one.getType().equals(EtcdRestoreStatus.MEMBERS_ARE_EMPTY))
                    .map(Condition::getMessage)
                    .findFirst())
        .or(() -> Optional.of(MAY_BE_IN_USE).filter(any -> isReplacedUnseen(plan)))
        .map(sign -> lostKeys("all keys of " + where() + " would be replaced", sign));
  }

  /** Returns the same harm for a restore of keys, whose cluster is always in use. */
  public Optional<Harm> otherClusterForKeys() {
    return readsOwnBackup()
        ? Optional.empty()
        : Optional.of(
            lostKeys(
                "the keys would be written to " + where(), otherBackup().orElse(MAY_BE_IN_USE)));
  }

  /** Whether the repository is that of the StatefulSet's backup, or its copy. */
  private boolean readsOwnBackup() {
    return backup.stream()
        .map(BackupResource::getSpec)
        .flatMap(spec -> Stream.concat(Stream.of(spec.repository()), spec.copyTo().stream()))
        .anyMatch(own -> own.address().equals(repositoryAddress()));
  }

  private Optional<String> otherBackup() {
    return backup.map(own -> "it is backed up to " + own.getSpec().repository().address());
  }

  private String where() {
    return client.name() + " at " + client.server();
  }

  private static Harm lostKeys(String effect, String sign) {
    return new Harm(
        Harm.Kind.LOST_KEYS,
        effect + ", but it may be another cluster than the backup's: " + sign,
        "check kubectl's current context");
  }

  /** The operator does not ask members that are to be replaced in any case. */
  private boolean isReplacedUnseen(RestoreResource plan) {
    return plan.getSpec()
            .volumes()
            .orElseThrow()
            .replace()
            .equals(Optional.of(EtcdRestoreSpec.ReplacePolicy.ALWAYS))
        && client.statefulSet().getSpec().getReplicas() > 0;
  }

  public String repositoryAddress() {
    return source
        .repository()
        .map(one -> one.bucket().address())
        .orElseGet(() -> backup.orElseThrow().getSpec().repository().address());
  }

  /** Returns the resources for a restore of the volumes, without Secrets. Changes nothing. */
  public List<ObjectNode> manifests(Volumes volumes) throws IOException {
    return describe(intoVolumes(volumes));
  }

  /** Returns the resources for a restore of keys, without Secrets. Changes nothing. */
  public List<ObjectNode> manifests(EtcdRestoreSpec.IntoKeys keys) throws IOException {
    return describe(intoKeys(keys));
  }

  /**
   * Creates a restore that waits for a confirmation, or returns the one that is already replacing
   * the volumes.
   */
  public SubmittedRestore submit(Volumes volumes, Duration patience)
      throws IOException, InterruptedException {
    List<String> clusters = client.clusterNames();
    Optional<RestoreResource> running =
        client
            .list(RestoreResource.class)
            .filter(
                one ->
                    clusters.contains(one.getSpec().cluster()) && SubmittedRestore.isReplacing(one))
            .findFirst();
    if (running.isPresent()) {
      requireSamePoint(running.get());
      client.say(
          "following the EtcdRestore "
              + running.get().name()
              + ", which has begun already; to give it up, delete it");
      return new SubmittedRestore(client, running.get().name(), patience);
    }
    ObjectNode manifest = intoVolumes(volumes);
    Manifests.spec(manifest).put("planOnly", true);
    return create(manifest, patience);
  }

  /** Creates a restore of keys, which runs at once unless it is a dry run. */
  public SubmittedRestore submit(EtcdRestoreSpec.IntoKeys keys)
      throws IOException, InterruptedException {
    return create(intoKeys(keys), SubmittedRestore.DEFAULT_PATIENCE);
  }

  /**
   * Creates the backup if there is none, and returns whether it has stored the restored cluster in
   * time.
   */
  public boolean resumeBackup(RestoreResource restored) throws InterruptedException {
    if (backup.isEmpty()) {
      client.create(
          Manifests.backup(
              client.name(),
              restored.getSpec().cluster(),
              restored.getSpec().repository().orElseThrow()));
      client.commit();
    }
    client.say("waiting for the backup of the restored cluster");
    long revision = restored.getStatus().reachedRevision.orElseThrow();
    return new ResourcePoller<>(
            client,
            BackupResource.class,
            backup.map(BackupResource::name).orElse(client.name().name()))
        .within(
            BACKUP_TIMEOUT,
            now ->
                Conditions.isReady(now) && now.getStatus().durableRevision.orElse(0L) >= revision)
        .isPresent();
  }

  private void requireSamePoint(RestoreResource running) {
    EtcdRestoreSpec spec = running.getSpec();
    boolean samePoint =
        source.point().equals(RecoveryTarget.NEWEST)
            || (spec.toRevision().equals(toRevision()) && spec.toTime().equals(toTime()));
    if (!samePoint || (source.lineage().isPresent() && !source.lineage().equals(spec.lineage()))) {
      throw new LodestoneException(
          "the EtcdRestore "
              + running.name()
              + " is already restoring revision "
              + running.getStatus().point.orElseThrow().revision(),
          "run this again without a point to follow it, or delete it first");
    }
  }

  private Optional<Long> toRevision() {
    return source.point().undo().isPresent()
        ? Optional.empty()
        : source.point().revision().stream().boxed().findFirst();
  }

  /** A time is written in UTC, since the operator does not know the user's zone. */
  private Optional<String> toTime() {
    return source.point().time().map(Instant::toString).or(source.point()::phrase);
  }

  private ObjectNode withPoint() {
    ObjectNode manifest = Manifests.of(RestoreResource.class, client.name().namespace(), name);
    ObjectNode spec = Manifests.spec(manifest).put("cluster", client.clusterName());
    if (source.repository().isEmpty()) {
      spec.put("backup", backup.orElseThrow().name());
    }
    source.lineage().ifPresent(lineage -> spec.put("lineage", lineage));
    toRevision().ifPresent(revision -> spec.put("toRevision", revision));
    toTime().ifPresent(time -> spec.put("toTime", time));
    return manifest;
  }

  private ObjectNode intoVolumes(Volumes options) {
    ObjectNode manifest = withPoint();
    Manifests.spec(manifest)
        .putObject("volumes")
        .put("members", members())
        .put("replace", options.replaceRunning() ? "always" : "ifLost")
        .put("bumpRevision", true)
        .put("dropLeasedKeys", options.dropLeasedKeys())
        .put("resetRootPassword", options.resetRootPassword());
    Stream.of(Harm.Kind.LOST_WRITES, Harm.Kind.LOST_AUTHENTICATION)
        .filter(options.consent()::covers)
        .forEach(
            kind ->
                Manifests.spec(manifest)
                    .withObjectProperty("volumes")
                    .withArrayProperty("accept")
                    .add(kind.label()));
    return manifest;
  }

  /** A stopped StatefulSet has as many members as claims. */
  private long members() {
    StatefulSet set = client.statefulSet();
    if (set.getSpec().getReplicas() > 0) {
      return set.getSpec().getReplicas();
    }
    long claims =
        set.getSpec().getVolumeClaimTemplates().stream()
            .limit(1)
            .map(
                template -> template.getMetadata().getName() + "-" + client.name().name() + "-\\d+")
            .flatMap(
                pattern ->
                    client
                        .list(PersistentVolumeClaim.class)
                        .filter(claim -> claim.getMetadata().getName().matches(pattern)))
            .count();
    if (claims == 0) {
      throw new LodestoneException(
          client.name() + " has neither pods nor claims, so its size is unknown",
          "scale it to its number of members, and run this again");
    }
    return claims;
  }

  private ObjectNode intoKeys(EtcdRestoreSpec.IntoKeys keys) {
    ObjectNode manifest = withPoint();
    ObjectNode fields = Manifests.spec(manifest).putObject("keys");
    // The CRD refuses empty lists.
    Manifests.tree(keys).properties().stream()
        .filter(field -> field.getValue().isValueNode() || !field.getValue().isEmpty())
        .forEach(field -> fields.set(field.getKey(), field.getValue()));
    return manifest;
  }

  private List<ObjectNode> describe(ObjectNode manifest) throws IOException {
    if (source.repository().isPresent()) {
      Manifests.spec(manifest)
          .set("repository", Manifests.tree(secrets().describe(keyset().isPresent())));
    }
    return Stream.concat(client.missingCluster().stream(), Stream.of(manifest)).toList();
  }

  private SubmittedRestore create(ObjectNode manifest, Duration patience)
      throws IOException, InterruptedException {
    client.ensureCluster();
    if (source.repository().isPresent()) {
      Manifests.spec(manifest).set("repository", Manifests.tree(secrets().create(keyset())));
    }
    client.create(manifest);
    return new SubmittedRestore(client, name, patience);
  }

  /** A running backup keeps its own Secrets, since it may use another bucket. */
  private RepositorySecrets secrets() {
    return new RepositorySecrets(
        client,
        backup.isPresent() ? name : client.name().name(),
        source.repository().orElseThrow().bucket());
  }

  private Optional<String> keyset() throws IOException {
    return source.repository().orElseThrow().keyset().read().or(secrets()::storedKeyset);
  }
}
