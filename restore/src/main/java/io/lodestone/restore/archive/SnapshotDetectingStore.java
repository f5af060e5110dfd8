package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectAddress;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store at a repository's address. Its first read fails with a {@link NotARepositoryException}
 * if the address names a file or an object instead. A bucket is asked about that only if the first
 * read, which is that of the repository's root, finds nothing. Thread-safe.
 */
final class SnapshotDetectingStore extends ForwardingStore {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDetectingStore.class);

  private final String address;
  private final Optional<ObjectStoreCredentials> credentials;
  private final AtomicBoolean unread = new AtomicBoolean(true);

  SnapshotDetectingStore(
      ObjectStore store, String address, Optional<ObjectStoreCredentials> credentials) {
    super(store);
    this.address = address;
    this.credentials = credentials;
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    if (!unread.getAndSet(false)) {
      return super.read(name, offset, length);
    }
    if (isLocalFile()) {
      throw notARepository();
    }
    try {
      return super.read(name, offset, length);
    } catch (MissingObjectException e) {
      throw ObjectStores.isRemote(address) && isObject() ? notARepository() : e;
    } catch (UnreachableStoreException e) {
      // Servers that keep objects as files fail like this on a name below an object.
      throw e.isInternalError() && isObject() ? notARepository() : e;
    }
  }

  private NotARepositoryException notARepository() {
    return new NotARepositoryException(SnapshotLocation.parse(address).name());
  }

  private boolean isLocalFile() {
    return address.equals(SnapshotLocation.STANDARD_INPUT)
        || ObjectStores.folder(address)
            .filter(path -> Files.exists(path) && !Files.isDirectory(path))
            .isPresent();
  }

  private boolean isObject() throws IOException {
    Optional<ObjectAddress> object = ObjectAddress.find(address);
    if (object.isEmpty()) {
      return false;
    }
    try (ObjectStore folder = ObjectStores.open(object.get().folder(), credentials)) {
      // Some servers and tools show a folder as an empty object.
      return folder.size(object.get().name()).orElse(0) > 0;
    } catch (LodestoneException e) {
      // Permissions for a repository often end at its prefix, and it can be created without more.
      LOG.atDebug().setCause(e).log("cannot tell whether the address names an object");
      return false;
    }
  }
}
