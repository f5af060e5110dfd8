package io.lodestone.console.config;

import com.google.protobuf.ByteString;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.verdict.VerdictLimits;
import io.lodestone.restore.archive.SnapshotArchive;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One cluster of the console. Immutable; prints without secrets.
 *
 * @param quotaBytes counts only if the members do not tell their quota
 * @param replicas are reached with the TLS settings and the user of {@code source}
 */
public record ClusterConfig(
    String name,
    ClientOptions source,
    long quotaBytes,
    Optional<BackupConfig> backup,
    List<Endpoint> replicas,
    Optional<MigrationConfig> migration,
    KubernetesConfig kubernetes) {
  static final long ETCD_QUOTA_BYTES = 2L << 30;

  public ClusterConfig {
    replicas = List.copyOf(replicas);
  }

  /**
   * Where the cluster is backed up.
   *
   * @param keyset the address of the encryption keys, for the commands that pages show
   * @param prefix present if only the keys below it are backed up
   * @param archives applies settings if the address names a snapshot, and no repository
   * @param clusterName the name in the agent's settings, if the console has read those
   * @param etcdBinary the stock etcd that drills start
   */
  public record BackupConfig(
      RepositorySettings repository,
      Optional<String> keyset,
      Optional<ByteString> prefix,
      Optional<RetentionPolicy> keep,
      UnaryOperator<SnapshotArchive> archives,
      Optional<String> clusterName,
      Optional<Path> etcdBinary,
      VerdictLimits limits) {
    public BackupConfig(
        RepositorySettings repository,
        Optional<String> keyset,
        Optional<ByteString> prefix,
        Optional<RetentionPolicy> keep,
        UnaryOperator<SnapshotArchive> archives) {
      this(
          repository,
          keyset,
          prefix,
          keep,
          archives,
          Optional.empty(),
          Optional.empty(),
          VerdictLimits.DEFAULT);
    }
  }

  /** A migration away from the cluster, and the file that {@code migrate --config} takes for it. */
  public record MigrationConfig(Path file, MigrationOptions options) {}

  /** How an API server stores objects in the cluster, and how that server is reached. */
  public record KubernetesConfig(KeyLayout layout, StorageCodec codec, Optional<Path> kubeconfig) {
    static KubernetesConfig defaults(Optional<Path> kubeconfig) {
      return new KubernetesConfig(
          KeyLayout.DEFAULT, new StorageCodec(EncryptionConfiguration.NONE), kubeconfig);
    }
  }

  /** A cluster that is named on the command line. */
  public static ClusterConfig of(
      String name, ClientOptions source, Optional<BackupConfig> backup, Optional<Path> kubeconfig) {
    return new ClusterConfig(
        name,
        source,
        ETCD_QUOTA_BYTES,
        backup,
        List.of(),
        Optional.empty(),
        KubernetesConfig.defaults(kubeconfig));
  }

  /** The prefix of all keys that the console shows; empty for all keys. */
  public ByteString rootPrefix() {
    return backup.flatMap(BackupConfig::prefix).orElse(ByteString.EMPTY);
  }
}
