package io.lodestone.operator.backup;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.CaseFormat;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.References;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.ResourceJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An {@code EtcdBackup} as a cluster's section of {@code agent.yaml}. Two are equal unless the
 * backup has to be started again.
 *
 * @param fingerprints change with the secrets whose files the settings name
 */
record BackupSection(Map<String, Object> settings, List<String> fingerprints) {
  private static final ObjectMapper JSON = ResourceJson.mapper();

  static BackupSection of(EtcdBackupSpec spec, References references) throws IOException {
    Map<String, Object> settings = new TreeMap<>();
    JSON.convertValue(spec, new TypeReference<Map<String, Object>>() {})
        .forEach(
            (name, value) ->
                settings.put(CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, name), value));
    settings.remove("cluster");
    settings.remove("request");

    Map<String, AccessSettings> groups = new TreeMap<>();
    groups.put(
        "source", references.cluster(references.require(ClusterResource.class, spec.cluster())));
    groups.put("repository", references.repository(spec.repository()));
    if (spec.copyTo().isPresent()) {
      groups.put("copy-to", references.repository(spec.copyTo().get()));
    }
    if (spec.notifications().isPresent()) {
      groups.put("notify", references.notifications(spec.notifications().get()));
    }
    List<String> fingerprints = new ArrayList<>();
    for (Map.Entry<String, AccessSettings> group : groups.entrySet()) {
      settings.put(group.getKey(), group.getValue().section(references.secrets().root()));
      fingerprints.add(references.secrets().fingerprint(group.getValue()));
    }
    return new BackupSection(settings, fingerprints);
  }
}
