package io.lodestone.restore.archive;

import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of a temporary repository, which is deleted when it is closed. Thread-safe. */
final class TemporaryStore extends ForwardingStore {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryStore.class);

  private final ScratchDirectory scratch;
  private final String location;

  /**
   * @param location what messages call this store
   */
  TemporaryStore(ScratchDirectory scratch, String location) {
    super(new FileObjectStore(scratch.path().resolve("repository")));
    this.scratch = scratch;
    this.location = location;
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public synchronized void close() {
    super.close();
    try {
      scratch.close();
    } catch (IOException e) {
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("directory", scratch.path())
          .log("cannot delete the temporary copy of a snapshot");
    }
  }
}
