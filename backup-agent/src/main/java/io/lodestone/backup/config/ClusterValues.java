package io.lodestone.backup.config;

import com.google.protobuf.ByteString;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.verdict.VerdictLimits;
import io.lodestone.restore.settings.AgentSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Reads single settings of a cluster as the agent does, so that mistakes in the others do not
 * matter. Only the methods that take the agent's variables read secrets. Stateless.
 */
@NullMarked
public final class ClusterValues {
  private ClusterValues() {}

  /** Reads how to connect to the cluster. */
  public static ClientOptions source(AgentSettings.Cluster cluster, Map<String, String> variables) {
    return cluster
        .read(new ClusterSettingsReader(new SecretReader(variables))::sourceOf)
        .orElseThrow();
  }

  /** Reads the repository's address, credentials and keys. */
  public static RepositorySettings repository(
      AgentSettings.Cluster cluster, Map<String, String> variables) {
    return cluster
        .read(new ClusterSettingsReader(new SecretReader(variables))::repositoryOf)
        .orElseThrow();
  }

  /** Reads who is told about the cluster. */
  public static NotifySettings notifications(
      AgentSettings.Cluster cluster, Map<String, String> variables) {
    AlarmSettingsReader reader = new AlarmSettingsReader(new SecretReader(variables));
    return cluster.read(
        group -> reader.notifications(group, ClusterSettingsReader.flushPolicy(group)));
  }

  /** The prefix of the keys that are backed up. */
  public static Optional<ByteString> prefix(AgentSettings.Cluster cluster) {
    return cluster.read(ClusterSettingsReader::prefix);
  }

  /** The stock etcd for drills. */
  public static Optional<Path> etcdBinary(AgentSettings.Cluster cluster) {
    return cluster.read(ClusterSettingsReader::etcdBinary);
  }

  /** The entries of the kept files, as they are written. */
  public static List<String> keptFiles(AgentSettings.Cluster cluster) {
    return cluster.read(group -> group.list(ClusterSetting.KEEP_FILES.key(), Function.identity()));
  }

  /** The folders and programs that the backup needs on its machine. */
  public static List<Path> localPaths(AgentSettings.Cluster cluster) {
    return cluster.read(ClusterSettingsReader::localPaths);
  }

  /** The retention policy; empty if nothing expires. */
  public static Optional<RetentionPolicy> keep(AgentSettings.Cluster cluster) {
    return cluster.read(KeepSetting::read).policy();
  }

  /** Why nothing expires, if the retention policy has an unsafe rule. */
  public static Optional<KeepSetting.Suspension> keepSuspension(AgentSettings.Cluster cluster) {
    return cluster.read(KeepSetting::read).suspension();
  }

  public static boolean expiresPredecessors(AgentSettings.Cluster cluster) {
    return cluster.read(ClusterSettingsReader::expiresPredecessors);
  }

  /** From which ages the backup counts as late or untested. */
  public static VerdictLimits limits(ClusterSettings settings) {
    return VerdictLimits.of(settings.flush().idleInterval(), settings.notifications().after());
  }

  /** From which ages the cluster's backup counts as late or untested. */
  public static VerdictLimits limits(AgentSettings.Cluster cluster) {
    FlushPolicy flush = cluster.read(ClusterSettingsReader::flushPolicy);
    return VerdictLimits.of(
        flush.idleInterval(), cluster.read(group -> AlarmSettingsReader.after(group, flush)));
  }
}
