package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.BucketProtection.State;
import io.lodestone.repository.objects.RefusedStoreException;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRule;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Asks a bucket for its {@link BucketProtection}, through the AWS SDK. */
final class S3Protection {
  private S3Protection() {}

  static BucketProtection of(S3ObjectStore store, String bucket) {
    State versions = versions(store, bucket);
    try {
      Optional<ObjectLockConfiguration> lock =
          store.call("read the object lock settings", s3 -> lock(s3, bucket));
      return new BucketProtection(
          versions,
          lock.isPresent() ? State.ON : State.OFF,
          lock.map(ObjectLockConfiguration::rule)
              .map(ObjectLockRule::defaultRetention)
              .map(S3Protection::describe));
    } catch (RefusedStoreException e) {
      return new BucketProtection(versions, State.UNKNOWN, Optional.empty());
    }
  }

  static State versions(S3ObjectStore store, String bucket) {
    try {
      return State.ofVersioning(
          Objects.toString(
              store
                  .call(
                      "read the versioning status",
                      s3 -> s3.getBucketVersioning(r -> r.bucket(bucket)))
                  .statusAsString(),
              ""));
    } catch (RefusedStoreException e) {
      return State.UNKNOWN;
    }
  }

  private static Optional<ObjectLockConfiguration> lock(S3Client s3, String bucket) {
    try {
      return Optional.ofNullable(
              s3.getObjectLockConfiguration(r -> r.bucket(bucket)).objectLockConfiguration())
          .filter(lock -> lock.objectLockEnabled() == ObjectLockEnabled.ENABLED);
    } catch (S3Exception e) {
      if (S3ObjectStore.code(e).equals(BucketProtection.NO_LOCK)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static String describe(DefaultRetention rule) {
    return rule.years() != null
        ? BucketProtection.retention(rule.modeAsString(), rule.years(), "years")
        : BucketProtection.retention(
            rule.modeAsString(), Objects.requireNonNullElse(rule.days(), 0), "days");
  }
}
