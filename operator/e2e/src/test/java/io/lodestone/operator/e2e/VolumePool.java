package io.lodestone.operator.e2e;

import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullMarked;

/** The volumes of a node, which has no provisioner. Each serves one claim. Thread-safe. */
@NullMarked
final class VolumePool {
  /** Enough for all tests that run at the same time. */
  private static final int FREE_VOLUMES = 80;

  private final Path folder;
  private int created;

  VolumePool(Path folder) {
    this.folder = folder;
  }

  /** Replaces the volumes that were claimed. */
  synchronized void refill(KubernetesClient client) {
    long free =
        client.persistentVolumes().list().getItems().stream()
            .filter(volume -> volume.getSpec().getClaimRef() == null)
            .count();
    for (; free < FREE_VOLUMES; free++) {
      String name = "volume-" + ++created;
      client
          .resource(
              new PersistentVolumeBuilder()
                  .withNewMetadata()
                  .withName(name)
                  .endMetadata()
                  .withNewSpec()
                  .addToCapacity("storage", new Quantity("8Gi"))
                  .withAccessModes("ReadWriteOnce")
                  .withNewHostPath()
                  .withPath(createDirectory(name).toString())
                  .endHostPath()
                  .endSpec()
                  .build())
          .create();
    }
  }

  private Path createDirectory(String name) {
    try {
      Path directory = Files.createDirectories(folder.resolve(name)).toRealPath();
      return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
