package io.lodestone.ctl.view;

import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How an API server has stored its objects. Immutable.
 *
 * @param encryption its {@code --encryption-provider-config}
 * @param prefix its {@code --etcd-prefix}
 */
public record KubernetesStorage(Optional<Path> encryption, String prefix) {
  KeyLayout layout() {
    return new KeyLayout(prefix);
  }

  StorageCodec codec() {
    return new StorageCodec(
        encryption.map(EncryptionConfiguration::read).orElse(EncryptionConfiguration.NONE));
  }
}
