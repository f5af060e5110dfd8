package io.lodestone.replica;

import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Opens a repository when it is first needed, so that a standby with a copy starts, and can be
 * promoted, while its bucket is away. Thread-safe.
 */
@NullMarked
final class LazyRepository implements AutoCloseable {
  private final Standby.RepositoryOpener opener;
  private volatile Optional<Repository> opened = Optional.empty();

  LazyRepository(Standby.RepositoryOpener opener) {
    this.opener = opener;
  }

  /** Returns the repository. If it cannot be opened, the next call tries again. */
  synchronized Repository get() throws IOException {
    if (opened.isEmpty()) {
      opened = Optional.of(opener.open());
    }
    return opened.orElseThrow();
  }

  boolean isOpen() {
    return opened.isPresent();
  }

  @Override
  public void close() {
    opened.ifPresent(Repository::close);
  }
}
