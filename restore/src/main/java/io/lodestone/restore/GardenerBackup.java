package io.lodestone.restore;

import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.gardener.GardenerSource;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The backups of Gardener's etcd-backup-restore, as the source of a restore. */
@NullMarked
final class GardenerBackup extends RestoreSource {
  private final String address;
  private final Path unpackDirectory;

  GardenerBackup(String address, Path unpackDirectory) {
    this.address = address;
    this.unpackDirectory = unpackDirectory;
  }

  @Override
  String name() {
    return address;
  }

  @Override
  OpenedSource open(RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException {
    ObjectStore store = ObjectStores.open(address);
    try {
      GardenerSource chain = cut(new GardenerSource(store, unpackDirectory), point);
      return new OpenedSource(chain.openAtBase(Reason.INITIAL), listener, store::close);
    } catch (IOException | InterruptedException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static GardenerSource cut(GardenerSource chain, RecoveryTarget point) throws IOException {
    if (point.before().isPresent()) {
      throw new InvalidConfigException(
          "only a repository can find the last " + point.before().get(),
          "choose a revision or a time");
    }
    if (point.time().isPresent()) {
      RecoveryTarget.requirePast(point.time().get(), Instant.now());
      return chain.at(point.time().get());
    }
    return point.revision().isPresent() ? chain.at(point.revision().getAsLong()) : chain;
  }
}
