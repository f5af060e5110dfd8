package io.lodestone.cli.option;

import io.lodestone.kubernetes.backup.KubernetesBackup;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of kube-apiserver that decide how objects are stored, under the same names. */
public final class KubernetesStorageOptions {
  @Option(
      names = "--encryption-provider-config",
      paramLabel = "FILE",
      description =
          "the API server's EncryptionConfiguration, to read objects that are encrypted at rest")
  private Optional<Path> encryption = Optional.empty();

  @Option(
      names = "--etcd-prefix",
      paramLabel = "P",
      description = "the API server's key prefix; default: /registry")
  private String prefix = KeyLayout.DEFAULT.prefix();

  public KubernetesBackup backup(BackupContents contents) {
    return new KubernetesBackup(contents, new KeyLayout(prefix), codec());
  }

  SelectedObjects.Source source(Repository repository, LineageResolver resolver, Path spool) {
    return new SelectedObjects.Source(repository, resolver, new KeyLayout(prefix), codec(), spool);
  }

  private StorageCodec codec() {
    return new StorageCodec(
        encryption.map(EncryptionConfiguration::read).orElse(EncryptionConfiguration.NONE));
  }
}
