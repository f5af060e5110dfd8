package io.lodestone.repository.objects.s3;

import com.google.common.base.Strings;
import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ProbeObjects;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.VersionCheck;
import io.lodestone.repository.objects.s3.VersionListing.Version;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Tries the old versions and the object lock of an S3 bucket. Confined to one thread. */
@NullMarked
final class S3VersionCheck implements VersionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(S3VersionCheck.class);
  private static final int FORBIDDEN = 403;

  private final BucketAddress address;
  private final Supplier<S3ObjectStore> client;
  private Optional<S3ObjectStore> opened = Optional.empty();

  private S3VersionCheck(BucketAddress address, Function<S3VersionCheck, S3ObjectStore> source) {
    this.address = address;
    this.client = Suppliers.memoize(() -> source.apply(this));
  }

  /** Uses a client that the caller closes. */
  static VersionCheck sharing(BucketAddress address, S3ObjectStore client) {
    return new S3VersionCheck(address, check -> client);
  }

  /** Opens a client of its own, if it needs one. */
  static VersionCheck opening(BucketAddress address, Supplier<S3ObjectStore> opener) {
    return new S3VersionCheck(address, check -> check.own(opener.get()));
  }

  private S3ObjectStore own(S3ObjectStore store) {
    opened = Optional.of(store);
    return store;
  }

  @Override
  public void close() {
    opened.ifPresent(S3ObjectStore::close);
  }

  @Override
  public boolean hasVersionId(String name) {
    String id = versionId(name);
    return !id.isEmpty() && !id.equals("null");
  }

  @Override
  public void changeAndReadPast(ProbeObjects probes) throws IOException {
    try {
      Instant written =
          Streams.stream(asOf(Instant.MAX).versions(probes.folder(), ""))
              .limit(probes.all().size())
              .map(Version::at)
              .reduce(Instant.EPOCH, Comparators::max);
      ProbeObjects.awaitNextSecond(); // Amazon records the times of versions in whole seconds.
      // The old version is then on a later page than the newest.
      for (int i = 0; i < PAGE_KEYS; i++) {
        client.get().overwrite(probes.first(), ByteString.copyFromUtf8("overwritten"));
      }
      client.get().delete(probes.listed().get(1));
      PastBucket past = asOf(written);
      probes.requireRanges(past);
      probes.requireListings(past);
    } catch (RefusedStoreException e) {
      throw isForbidden(e)
          ? new MissingPermissionException(
              "s3:ListBucketVersions, s3:GetObjectVersion or s3:DeleteObject", e)
          : e;
    }
  }

  @Override
  public void writeAndDeleteVersion(String name) {
    client.get().overwrite(name, ProbeObjects.CONTENT);
    String id = versionId(name);
    String key = address.prefix() + name;
    try {
      client
          .get()
          .call(
              "delete a version of " + name,
              s3 -> s3.deleteObject(r -> r.bucket(address.bucket()).key(key).versionId(id)));
    } catch (RefusedStoreException e) {
      LOG.atDebug().setCause(e).log("the server refused to delete a locked version");
      requireRetention(name); // A policy may have refused it, and not the lock.
      return;
    }
    throw new LodestoneException(
        "the server deleted a new version in spite of the bucket's default retention",
        "use compliance mode, upgrade the server, or keep a second repository");
  }

  private void requireRetention(String name) {
    try {
      var retention =
          client
              .get()
              .call(
                  "read the retention of " + name,
                  s3 ->
                      s3.getObjectRetention(
                          r -> r.bucket(address.bucket()).key(address.prefix() + name)))
              .retention();
      ProbeObjects.require(
          retention != null && retention.retainUntilDate() != null,
          "a new version got no retention");
    } catch (RefusedStoreException e) {
      throw isForbidden(e) ? new MissingPermissionException("s3:GetObjectRetention", e) : e;
    }
  }

  private String versionId(String name) {
    return Strings.nullToEmpty(
        client
            .get()
            .call(
                "look for " + name,
                s3 -> s3.headObject(r -> r.bucket(address.bucket()).key(address.prefix() + name)))
            .versionId());
  }

  private PastBucket asOf(Instant time) {
    return new PastBucket(address, client.get(), time, PAGE_KEYS);
  }

  private static boolean isForbidden(RefusedStoreException refusal) {
    return refusal.getCause() instanceof S3Exception answer && answer.statusCode() == FORBIDDEN;
  }
}
