package io.lodestone.operator.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.operator.access.PodRestart;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sets up the backup of a StatefulSet, and waits for its first drill. If there is a backup already,
 * changes only what is requested.
 */
public final class StatefulSetSetup {
  /** A first base or drill reports no progress. */
  private static final Duration PATIENCE = Duration.ofHours(2);

  private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(30);
  private static final Set<String> UNDER_WAY =
      Set.of("Starting", "Standby", "Writing", "NoBase", "Behind", "Stopped");

  private static final Set<String> RETRIED = Set.of("Failing", Assessment.RETRYING);

  /** How long a failure that is retried may last. */
  private static final Duration OUTAGE = Duration.ofSeconds(20);

  private static final int MAX_OUTAGES = 5;

  private final StatefulSetClient client;
  private final Options options;
  private final Optional<BackupResource> existing;

  /**
   * What to set up.
   *
   * @param repository may be empty if there is a backup
   * @param receivers the URLs for notifications, by {@code webhook}, {@code slack} or {@code ping}
   */
  public record Options(
      Optional<RepositoryAccess> repository,
      boolean encrypts,
      Optional<RetentionPolicy> keep,
      Map<String, String> receivers,
      boolean autoRepair) {}

  private StatefulSetSetup(
      StatefulSetClient client, Options options, Optional<BackupResource> existing) {
    this.client = client;
    this.options = options;
    this.existing = existing;
  }

  /** Checks the options against what exists. Changes nothing. */
  public static StatefulSetSetup of(StatefulSetClient client, Options options) {
    StatefulSet unused = client.statefulSet();
    Optional<BackupResource> existing = client.backup();
    if (existing.isEmpty() && options.repository().isEmpty()) {
      throw new InvalidConfigException(
          client.name() + " has no backup yet", "specify the repository for the backups");
    }
    existing.ifPresent(backup -> requireSameRepository(backup, options));
    return new StatefulSetSetup(client, options, existing);
  }

  private static void requireSameRepository(BackupResource backup, Options options) {
    RepositorySpec used = backup.getSpec().repository();
    if (options
            .repository()
            .filter(given -> !given.bucket().address().equals(used.address()))
            .isPresent()
        || (!options.encrypts() && used.keysetSecret().isPresent())) {
      throw new InvalidConfigException(
          "the EtcdBackup "
              + backup.name()
              + " already writes to "
              + used.address()
              + used.keysetSecret().map(any -> ", encrypted").orElse(""),
          "omit the repository to keep that. To start over, delete the EtcdBackup, which deletes no backups");
    }
  }

  /** Whether the setup creates the backup and its Secrets. */
  public boolean isNew() {
    return existing.isEmpty();
  }

  /**
   * Returns what the plan must say about the restart that adds automatic repair. Fails with a hint
   * if that restart would do harm. Changes nothing.
   */
  public List<String> restartWarnings() {
    return options.autoRepair()
        ? new RepairInstaller(client).consequences(plannedRepository())
        : List.of();
  }

  /**
   * Returns the resources without their Secrets, and changes nothing. The StatefulSet is a patch.
   */
  public List<ObjectNode> manifests() {
    List<ObjectNode> manifests = new ArrayList<>();
    client.missingCluster().ifPresent(manifests::add);
    RepositorySpec repository = plannedRepository();
    manifests.add(backup(repository));
    if (!options.receivers().isEmpty()) {
      client.say(
          "create the Secret "
              + receiversSecret()
              + " with the URLs as "
              + String.join(" and ", options.receivers().keySet()));
    }
    if (options.autoRepair()) {
      manifests.add(new RepairInstaller(client).patch(repository));
      client.say(
          "applying the patch restarts the pods one by one, so apply it only while all are ready");
      new PodRestart(ServingPods.read(client).members())
          .warnings()
          .forEach(warning -> client.say("warning: " + warning));
    }
    return manifests;
  }

  /** Returns the backup once it stores changes and, if it has drills, has passed one. */
  public BackupResource run() throws IOException, InterruptedException {
    requireHealthy(client.ensureCluster());
    RepositorySpec repository =
        existing.isPresent() ? existing.get().getSpec().repository() : createSecrets();
    RepairInstaller installer = new RepairInstaller(client);
    if (options.autoRepair()) {
      PodSpec unused = installer.plan(repository);
    }
    if (!options.receivers().isEmpty()) {
      client.putSecret(receiversSecret(), options.receivers());
    }
    if (existing.isPresent()) {
      client.say(
          "the EtcdBackup "
              + backupName()
              + " exists; its repository, credentials and keyset stay as they are");
      client.commit();
      client.patch(BackupResource.class, backupName(), backup(repository));
    } else {
      client.create(backup(repository));
    }
    BackupResource backup = awaitProof();
    if (options.autoRepair()) {
      installer.install(repository);
    }
    return backup;
  }

  private void requireHealthy(ClusterResource cluster) throws InterruptedException {
    if (new ResourcePoller<>(client, ClusterResource.class, cluster.name())
        .within(
            CLUSTER_TIMEOUT,
            now ->
                options.autoRepair()
                    ? ServingPods.takesWrites(now)
                    : now.getStatus().leader.isPresent())
        .isEmpty()) {
      throw Conditions.failure(
          Conditions.message(client.resource(ClusterResource.class, cluster.name()).require()));
    }
  }

  private RepositorySpec plannedRepository() {
    return existing
        .map(one -> one.getSpec().repository())
        .orElseGet(() -> secrets().describe(options.encrypts()));
  }

  private RepositorySecrets secrets() {
    return new RepositorySecrets(
        client, client.name().name(), options.repository().orElseThrow().bucket());
  }

  private RepositorySpec createSecrets() throws IOException {
    if (!options.encrypts()) {
      return secrets().create(Optional.empty());
    }
    LocalKeyset keyset = options.repository().orElseThrow().keyset();
    String content = keyset.readOrCreate(secrets().storedKeyset());
    client.say("the key is in " + keyset.address());
    return secrets().create(Optional.of(content));
  }

  private String backupName() {
    return existing.map(BackupResource::name).orElse(client.name().name());
  }

  private String receiversSecret() {
    return existing
        .flatMap(one -> one.getSpec().notifications())
        .map(EtcdBackupSpec.Notifications::secret)
        .orElse(backupName() + "-notify");
  }

  private ObjectNode backup(RepositorySpec repository) {
    ObjectNode manifest;
    if (existing.isPresent()) {
      manifest = Manifests.of(BackupResource.class, client.name().namespace(), backupName());
      manifest.set("spec", Manifests.tree(existing.get().getSpec()));
    } else {
      manifest = Manifests.backup(client.name(), client.clusterName(), repository);
      Manifests.spec(manifest).put("keep", BackupSetup.DEFAULT_KEEP);
    }
    ObjectNode spec = Manifests.spec(manifest);
    options.keep().ifPresent(policy -> spec.put("keep", policy.text()));
    if (!options.receivers().isEmpty()) {
      spec.withObjectProperty("notify").put("secret", receiversSecret());
    }
    return manifest;
  }

  private BackupResource awaitProof() throws InterruptedException {
    BackupResource backup = awaitProofOrObstacle();
    for (int outages = 0; outages < MAX_OUTAGES && recovers(backup); outages++) {
      backup = awaitProofOrObstacle();
    }
    if (backup.getStatus().durableRevision.isPresent()) {
      client.commit();
    }
    if (!isProved(backup)) {
      throw Conditions.failure(obstacle(backup).orElseThrow());
    }
    Conditions.unmet(backup).forEach(one -> client.say("warning: " + one.getMessage()));
    return backup;
  }

  private BackupResource awaitProofOrObstacle() throws InterruptedException {
    return new ResourcePoller<>(client, BackupResource.class, backupName())
        .follow(
            PATIENCE,
            now -> Conditions.isReady(now) ? "testing a restore" : Conditions.message(now),
            now -> isProved(now) || obstacle(now).isPresent());
  }

  /** Whether the backup has a failure that the operator retries, and that soon passes. */
  private boolean recovers(BackupResource backup) throws InterruptedException {
    if (!RETRIED.contains(Conditions.reason(backup))) {
      return false;
    }
    client.say("retrying: " + Conditions.remark(Conditions.message(backup)).text());
    return new ResourcePoller<>(client, BackupResource.class, backupName())
        .within(OUTAGE, now -> obstacle(now).isEmpty())
        .isPresent();
  }

  private static boolean isProved(BackupResource backup) {
    boolean drills =
        backup.getSpec().schedules().drill().filter(when -> !when.equals("never")).isPresent();
    return Conditions.isReady(backup)
        && backup.getStatus().durableRevision.isPresent()
        && (!drills || backup.getStatus().lastProof.isPresent());
  }

  private static Optional<String> obstacle(BackupResource backup) {
    return UNDER_WAY.contains(Conditions.reason(backup))
        ? Conditions.unmet(backup).stream()
            .filter(one -> one.getType().equals(EtcdBackupStatus.TASKS))
            .map(Condition::getMessage)
            .findFirst()
        : Optional.of(Conditions.message(backup));
  }
}
