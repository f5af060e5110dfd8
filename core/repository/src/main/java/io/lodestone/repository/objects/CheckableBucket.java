package io.lodestone.repository.objects;

import java.io.IOException;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Adds {@link #checkBucket} to the client of a bucket. A check has clients of its own, which list
 * in small pages. Thread-safe.
 */
@NullMarked
final class CheckableBucket extends ForwardingStore {
  private final IntFunction<ObjectStore> clients;
  private final StoreAddress address;
  private final Optional<ObjectStoreCredentials> credentials;

  /**
   * @param clients opens a client that lists so many keys a page
   */
  CheckableBucket(
      ObjectStore store,
      IntFunction<ObjectStore> clients,
      StoreAddress address,
      Optional<ObjectStoreCredentials> credentials) {
    super(store);
    this.clients = clients;
    this.address = address;
    this.credentials = credentials;
  }

  @Override
  public Optional<BucketReport> checkBucket() throws IOException {
    try (ObjectStore client = clients.apply(BucketCheck.PAGE_KEYS)) {
      Optional<VersionCheck> versions = address.versionCheck(client, credentials);
      try {
        return Optional.of(new BucketCheck(new ResumingStore(client), versions).run());
      } finally {
        versions.ifPresent(VersionCheck::close);
      }
    }
  }
}
