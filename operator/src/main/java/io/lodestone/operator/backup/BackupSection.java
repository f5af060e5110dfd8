package io.lodestone.operator.backup;

import io.lodestone.backup.config.ClusterSection;
import io.lodestone.backup.config.ClusterSetting;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.References;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.repository.storage.RepositoryReference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An {@code EtcdBackup} as a cluster's section of {@code agent.yaml}. Two are equal unless the
 * backup has to be started again.
 *
 * @param fingerprints change with the secrets whose files the settings name
 */
record BackupSection(ClusterSection settings, List<String> fingerprints) {
  static BackupSection of(EtcdBackupSpec spec, References references) throws IOException {
    Path root = references.secrets().root();
    AccessSettings source =
        references.cluster(references.require(ClusterResource.class, spec.cluster()));
    AccessSettings repository = references.repository(spec.repository());
    List<AccessSettings> used = new ArrayList<>(List.of(source, repository));
    Optional<RepositoryReference> copyTo = Optional.empty();
    if (spec.copyTo().isPresent()) {
      AccessSettings copy = references.repository(spec.copyTo().get());
      used.add(copy);
      copyTo = Optional.of(copy.repository(root));
    }
    Map<ClusterSetting, Object> others = valuesOf(spec);
    if (spec.notifications().isPresent()) {
      AccessSettings receivers = references.notifications(spec.notifications().get());
      used.add(receivers);
      others.put(ClusterSetting.NOTIFY, receivers.section(root));
    }
    List<String> fingerprints = new ArrayList<>();
    for (AccessSettings access : used) {
      fingerprints.add(references.secrets().fingerprint(access));
    }
    return new BackupSection(
        new ClusterSection(source.cluster(root), repository.repository(root), copyTo, others),
        fingerprints);
  }

  /** Returns the fields that refer to no other object. */
  static Map<ClusterSetting, Object> valuesOf(EtcdBackupSpec spec) {
    Map<ClusterSetting, Object> values = new EnumMap<>(ClusterSetting.class);
    spec.prefix().ifPresent(value -> values.put(ClusterSetting.PREFIX, value));
    spec.flushInterval().ifPresent(value -> values.put(ClusterSetting.FLUSH_INTERVAL, value));
    spec.flushSize().ifPresent(value -> values.put(ClusterSetting.FLUSH_SIZE, value));
    spec.idleInterval().ifPresent(value -> values.put(ClusterSetting.IDLE_INTERVAL, value));
    spec.hashInterval().ifPresent(value -> values.put(ClusterSetting.HASH_INTERVAL, value));
    spec.hashMaxSize().ifPresent(value -> values.put(ClusterSetting.HASH_MAX_SIZE, value));
    spec.quotaBytes().ifPresent(value -> values.put(ClusterSetting.QUOTA_BYTES, value));
    spec.uploadRate().ifPresent(value -> values.put(ClusterSetting.UPLOAD_RATE, value));
    spec.baseUploadRate().ifPresent(value -> values.put(ClusterSetting.BASE_UPLOAD_RATE, value));
    spec.compressionLevel().ifPresent(value -> values.put(ClusterSetting.COMPRESSION_LEVEL, value));
    spec.parallelUploads().ifPresent(value -> values.put(ClusterSetting.PARALLEL_UPLOADS, value));
    spec.keep().ifPresent(value -> values.put(ClusterSetting.KEEP, value));
    spec.reclaimAbove().ifPresent(value -> values.put(ClusterSetting.RECLAIM_ABOVE, value));
    spec.compareSnapshots().ifPresent(value -> values.put(ClusterSetting.COMPARE_SNAPSHOTS, value));
    spec.expirePredecessors()
        .ifPresent(value -> values.put(ClusterSetting.EXPIRE_PREDECESSORS, value));
    spec.massDeletions().ifPresent(value -> values.put(ClusterSetting.MASS_DELETIONS, value));
    spec.accept().ifPresent(value -> values.put(ClusterSetting.ACCEPT, value));
    spec.timeZone().ifPresent(value -> values.put(ClusterSetting.TIME_ZONE, value));
    values.put(
        ClusterSetting.SCHEDULES, ResourceJson.mapper().convertValue(spec.schedules(), Map.class));
    return values;
  }
}
