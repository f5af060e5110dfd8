package io.lodestone.repository.objects;

import com.google.common.collect.ImmutableList;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;

/**
 * The contract of object stores, for an {@code s3:} address. Each test uses a new folder below it,
 * and empties that afterwards.
 */
public abstract class BucketContract extends ObjectStoreContract {
  private static final int PAGE_KEYS = 10;

  private final String folder = "test-" + UUID.randomUUID();

  protected abstract String bucketAddress();

  /** Empty for those of the environment. */
  protected abstract Optional<ObjectStoreCredentials> credentials();

  /** The address of this test's folder. */
  protected final String address() {
    return bucketAddress().replaceFirst("/*(\\?|$)", "/" + folder + "$1");
  }

  @Override
  protected final ObjectStore openStore() {
    return parsed().conditionalWrites() ? client() : new BallotStore(client());
  }

  private ObjectStore client() {
    return parsed().clients(credentials()).apply(PAGE_KEYS);
  }

  private StoreAddress parsed() {
    return StorageBackends.parse(address()).orElseThrow();
  }

  @AfterEach
  protected final void emptyFolder() throws IOException {
    try (ObjectStore client = client()) {
      for (StoredObject object : ImmutableList.copyOf(client.list("", ""))) {
        client.delete(object.name());
      }
    }
  }
}
