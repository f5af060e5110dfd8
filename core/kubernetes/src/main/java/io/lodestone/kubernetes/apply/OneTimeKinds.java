package io.lodestone.kubernetes.apply;

import java.util.Map;
import java.util.Set;

/**
 * Knows the custom kinds whose objects are orders: a controller carries each out once, when it is
 * created. To create one again repeats the order, and a repeated restore destroys newer data.
 */
final class OneTimeKinds {
  /** Operators of databases and backup tools end the names of such kinds like this. */
  private static final String RESTORE = "Restore";

  private static final Map<String, Set<String>> OTHERS_BY_GROUP =
      Map.of(
          "lodestone.io", Set.of("EtcdMigration"),
          "velero.io",
              Set.of(
                  "Backup",
                  "DataDownload",
                  "DataUpload",
                  "DeleteBackupRequest",
                  "DownloadRequest",
                  "PodVolumeBackup",
                  "ServerStatusRequest"),
          "snapshot.storage.k8s.io", Set.of("VolumeSnapshot"),
          "tekton.dev", Set.of("PipelineRun", "TaskRun"),
          "argoproj.io", Set.of("Workflow"));

  private OneTimeKinds() {}

  static boolean contains(String apiVersion, String kind) {
    String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    return kind.endsWith(RESTORE) || OTHERS_BY_GROUP.getOrDefault(group, Set.of()).contains(kind);
  }
}
