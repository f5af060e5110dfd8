package io.lodestone.repository.objects.s3;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.BucketProtection.State;
import io.lodestone.repository.objects.FolderListing;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.OrderedListing;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.s3.VersionListing.Version;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/**
 * A versioned S3 bucket as it was at a time, by the server's clock. Later versions and delete
 * markers are ignored. Read-only. Thread-safe.
 */
final class PastBucket implements ObjectStore {
  private static final int REMEMBERED_VERSIONS = 10_000;

  private final BucketAddress address;
  private final S3ObjectStore bucket;
  private final Instant time;
  private final int pageKeys;
  private final Cache<String, Version> known =
      CacheBuilder.newBuilder().maximumSize(REMEMBERED_VERSIONS).build();
  private volatile boolean checked;

  /**
   * @param pageKeys how many versions to list by one request
   */
  PastBucket(BucketAddress address, Optional<ObjectStoreCredentials> credentials, int pageKeys) {
    this(
        address,
        new S3ObjectStore(address, credentials, pageKeys),
        address.asOf().orElseThrow(),
        pageKeys);
  }

  /**
   * @param bucket closed with this one
   */
  PastBucket(BucketAddress address, S3ObjectStore bucket, Instant time, int pageKeys) {
    this.address = address;
    this.time = time;
    this.bucket = bucket;
    this.pageKeys = pageKeys;
  }

  @Override
  public String location() {
    return bucket.location() + (address.endpoint().isPresent() ? "&" : "?") + "as-of=" + time;
  }

  @Override
  public InputStream read(String name, long offset, long length) {
    Version version = find(name).orElseThrow(() -> new MissingObjectException(location(), name));
    return bucket.read(name, Optional.of(version.id()), offset, length);
  }

  @Override
  public OptionalLong size(String name) {
    return find(name)
        .map(version -> OptionalLong.of(version.sizeBytes()))
        .orElse(OptionalLong.empty());
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) {
    return new OrderedListing(objects(versions(prefix, startAfter)), location(), startAfter);
  }

  /** The subfolders are those of any time. */
  @Override
  public FolderListing listFolder(String folder) {
    List<StoredObject> listed = new ArrayList<>();
    Iterator<Version> versions =
        new VersionListing(
            request -> {
              ListObjectVersionsResponse page = send(folder, request);
              page.commonPrefixes()
                  .forEach(common -> listed.add(bucket.stored(common.prefix(), 0)));
              return page;
            },
            request(folder).delimiter("/").build(),
            time);
    objects(versions).forEachRemaining(listed::add);
    return FolderListing.of(folder, listed);
  }

  private Iterator<StoredObject> objects(Iterator<Version> versions) {
    return Iterators.transform(
        Iterators.filter(versions, version -> !version.isMarker()),
        version -> {
          known.put(version.key(), version);
          return bucket.stored(version.key(), version.sizeBytes());
        });
  }

  /** A name is the first of all that begin with it. */
  private Optional<Version> find(String name) {
    String key = address.prefix() + ObjectNames.checked(name);
    Optional<Version> found =
        Optional.ofNullable(known.getIfPresent(key))
            .or(() -> Optional.ofNullable(Iterators.getNext(versions(name, ""), null)))
            .filter(version -> version.key().equals(key));
    found.ifPresent(version -> known.put(key, version));
    return found.filter(version -> !version.isMarker());
  }

  Iterator<Version> versions(String prefix, String startAfter) {
    ListObjectVersionsRequest first =
        request(prefix)
            .keyMarker(startAfter.isEmpty() ? null : address.prefix() + startAfter)
            .build();
    return new VersionListing(request -> send(prefix, request), first, time);
  }

  private ListObjectVersionsRequest.Builder request(String prefix) {
    requireVersions();
    return ListObjectVersionsRequest.builder()
        .bucket(address.bucket())
        .prefix(address.prefix() + prefix)
        .maxKeys(pageKeys);
  }

  private ListObjectVersionsResponse send(String prefix, ListObjectVersionsRequest request) {
    return bucket.call("list the versions of " + prefix, s3 -> s3.listObjectVersions(request));
  }

  /** Without versions, the listing would show a part of the present and pass for the past. */
  private void requireVersions() {
    if (checked) {
      return;
    }
    if (S3Protection.versions(bucket, address.bucket()) == State.OFF) {
      throw new RefusedStoreException(
          "cannot read " + location() + ": the bucket is not versioned",
          "read it as it is now, or use a second repository; versioning helps only if it"
              + " was enabled before the damage",
          null);
    }
    checked = true;
  }

  @Override
  public Optional<BucketProtection> protection() {
    return bucket.protection();
  }

  @Override
  public boolean create(String name, ByteString bytes) {
    throw readOnly();
  }

  @Override
  public void overwrite(String name, ByteString bytes) {
    throw readOnly();
  }

  @Override
  public void delete(String name) {
    throw readOnly();
  }

  private RefusedStoreException readOnly() {
    return new RefusedStoreException(
        "the bucket as it was at " + time + " cannot be changed",
        "to continue these backups, copy them into a new repository",
        null);
  }

  @Override
  public void close() {
    bucket.close();
  }
}
