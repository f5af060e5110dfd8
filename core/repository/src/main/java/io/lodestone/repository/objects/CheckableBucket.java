package io.lodestone.repository.objects;

import com.google.common.base.Suppliers;
import com.google.common.io.Closer;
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
  private final Optional<BucketAddress> address;
  private final Optional<ObjectStoreCredentials> credentials;

  /**
   * @param clients opens a client that lists so many keys a page
   * @param address empty if the store is no S3 bucket
   */
  CheckableBucket(
      ObjectStore store,
      IntFunction<ObjectStore> clients,
      Optional<BucketAddress> address,
      Optional<ObjectStoreCredentials> credentials) {
    super(store);
    this.clients = clients;
    this.address = address;
    this.credentials = credentials;
  }

  @Override
  public Optional<BucketReport> checkBucket() throws IOException {
    try (ObjectStore client = clients.apply(BucketCheck.PAGE_KEYS);
        Closer opened = Closer.create()) {
      Optional<VersionCheck> versions =
          address
              .filter(bucket -> bucket.dialect() != S3Dialect.GCS)
              .map(
                  bucket ->
                      new VersionCheck(
                          bucket, Suppliers.memoize(() -> sdkClient(bucket, client, opened))));
      return Optional.of(new BucketCheck(new ResumingStore(client), versions).run());
    }
  }

  /** Old versions are read through the AWS SDK, also for a {@code minio:} address. */
  private S3ObjectStore sdkClient(BucketAddress bucket, ObjectStore client, Closer opened) {
    if (client instanceof S3ObjectStore s3) {
      return s3;
    }
    S3ObjectStore s3 =
        new S3ObjectStore(
            bucket,
            credentials.or(() -> Optional.of(MinioObjectStore.keysOfEnvironment())),
            BucketCheck.PAGE_KEYS);
    opened.register(s3::close);
    return s3;
  }
}
