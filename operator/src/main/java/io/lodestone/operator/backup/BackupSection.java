package io.lodestone.operator.backup;

import com.google.common.base.CaseFormat;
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
import java.util.EnumSet;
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

  /** Returns the fields that have the name of a setting, and refer to no other object. */
  static Map<ClusterSetting, Object> valuesOf(EtcdBackupSpec spec) {
    Map<?, ?> fields = ResourceJson.mapper().convertValue(spec, Map.class);
    Map<ClusterSetting, Object> values = new EnumMap<>(ClusterSetting.class);
    for (ClusterSetting setting : EnumSet.complementOf(EnumSet.of(ClusterSetting.NOTIFY))) {
      Object value =
          fields.get(CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, setting.name()));
      if (value != null) {
        values.put(setting, value);
      }
    }
    return values;
  }
}
