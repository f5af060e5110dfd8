package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.StoreAddress;
import io.lodestone.repository.objects.VersionCheck;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** A place in an S3 bucket, and the library that reaches it. Immutable. */
@NullMarked
record S3Address(BucketAddress bucket, Library library) implements StoreAddress {
  enum Library {
    AWS_SDK,
    MINIO
  }

  @Override
  public String prefix() {
    return bucket.prefix();
  }

  @Override
  public Optional<URI> endpoint() {
    return bucket.endpoint();
  }

  @Override
  public IntFunction<ObjectStore> clients(Optional<ObjectStoreCredentials> credentials) {
    return pageKeys ->
        library == Library.MINIO
            ? new MinioObjectStore(bucket, credentials, pageKeys)
            : new S3ObjectStore(bucket, credentials, pageKeys);
  }

  @Override
  public boolean conditionalWrites() {
    return bucket.conditionalWrites();
  }

  @Override
  public boolean takesPastTime() {
    return true;
  }

  @Override
  public Optional<ObjectStore> past(Optional<ObjectStoreCredentials> credentials, int pageKeys) {
    return bucket.asOf().map(time -> new PastBucket(bucket, forSdk(credentials), pageKeys));
  }

  @Override
  public Optional<VersionCheck> versionCheck(
      ObjectStore client, Optional<ObjectStoreCredentials> credentials) {
    if (bucket.dialect() == S3Dialect.GCS) {
      return Optional.empty();
    }
    return Optional.of(
        client instanceof S3ObjectStore s3
            ? S3VersionCheck.sharing(bucket, s3)
            : S3VersionCheck.opening(
                bucket,
                () -> new S3ObjectStore(bucket, forSdk(credentials), VersionCheck.PAGE_KEYS)));
  }

  @Override
  public List<String> warnings() {
    return bucket.encryption().filter(ServerSideEncryption::usesDefaultKmsKey).isPresent()
        ? List.of(
            "warning: on Amazon S3, sse=kms without a key selects aws/s3, and not the bucket's default key."
                + " No other account can restore what that key encrypts; add sse-kms-key-id=ARN to the"
                + " address, or omit sse to use the bucket's key")
        : List.of();
  }

  /** Old versions are read through the AWS SDK, which does not know MinIO's variables. */
  private Optional<ObjectStoreCredentials> forSdk(Optional<ObjectStoreCredentials> credentials) {
    return library == Library.MINIO
        ? credentials.or(() -> Optional.of(MinioObjectStore.keysOfEnvironment()))
        : credentials;
  }
}
