package io.lodestone.repository.objects.s3;

import com.google.common.base.Strings;
import com.google.common.collect.AbstractIterator;
import io.lodestone.repository.objects.RefusedStoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/**
 * Lists, for each key of a versioned bucket, the version or delete marker that was current at a
 * time. S3 lists keys in order, and the versions of each from the newest. So the first page that
 * has an old enough version of a key has the right one, and its older versions are skipped. Ceph
 * lists the key of a marker again, so there they are paged through and dropped. Holds one page.
 * Confined to one thread.
 */
final class VersionListing extends AbstractIterator<VersionListing.Version> {
  /** One version of an object, or a delete marker. */
  record Version(
      String key, String id, Instant at, long sizeBytes, boolean isMarker, boolean isLatest) {}

  /**
   * The SDK separates versions from markers, so only their times order them, and Amazon's are whole
   * seconds. In a tie the object wins, unless the marker is known to be the latest: a repository
   * tolerates an object too many.
   */
  private static final Comparator<Version> NEWER =
      Comparator.comparing(Version::at)
          .thenComparing(Version::isLatest)
          .thenComparing(version -> !version.isMarker());

  private final Function<ListObjectVersionsRequest, ListObjectVersionsResponse> server;
  private final Instant time;
  private Optional<ListObjectVersionsRequest> nextRequest;
  private Iterator<Version> page = Collections.emptyIterator();

  /** The last key that needs no further version; at first, the key to start after. */
  private String settledKey;

  private boolean repeatsMarker;

  VersionListing(
      Function<ListObjectVersionsRequest, ListObjectVersionsResponse> server,
      ListObjectVersionsRequest first,
      Instant time) {
    this.server = server;
    this.time = time;
    this.nextRequest = Optional.of(first);
    this.settledKey = Objects.requireNonNullElse(first.keyMarker(), "");
  }

  @Override
  protected Version computeNext() {
    while (!page.hasNext() && nextRequest.isPresent()) {
      fetch(nextRequest.get());
    }
    return page.hasNext() ? page.next() : endOfData();
  }

  private void fetch(ListObjectVersionsRequest request) {
    ListObjectVersionsResponse response = server.apply(request);
    List<Version> all = versions(response);
    repeatsMarker |= all.removeIf(version -> version.key().equals(settledKey));
    NavigableMap<String, Version> current = new TreeMap<>();
    all.stream()
        .filter(version -> !version.at().isAfter(time))
        .forEach(version -> current.merge(version.key(), version, BinaryOperator.maxBy(NEWER)));
    page = current.values().iterator();
    if (!Boolean.TRUE.equals(response.isTruncated())) {
      nextRequest = Optional.empty();
      return;
    }
    Optional<String> settled =
        all.stream().map(Version::key).max(Comparator.naturalOrder()).filter(current::containsKey);
    settledKey = settled.orElse(settledKey);
    boolean skipsRest = settled.isPresent() && !repeatsMarker;
    ListObjectVersionsRequest next =
        request.toBuilder()
            .keyMarker(skipsRest ? settledKey : response.nextKeyMarker())
            .versionIdMarker(skipsRest ? null : response.nextVersionIdMarker())
            .build();
    if (Strings.isNullOrEmpty(next.keyMarker()) || next.equals(request)) {
      throw new RefusedStoreException(
          "the listing of versions in bucket "
              + request.bucket()
              + " does not advance to its next page",
          "upgrade the server, or restore the old versions with its own tools",
          null);
    }
    nextRequest = Optional.of(next);
  }

  private static List<Version> versions(ListObjectVersionsResponse response) {
    List<Version> all = new ArrayList<>();
    for (var one : response.versions()) {
      boolean latest = Boolean.TRUE.equals(one.isLatest());
      all.add(
          new Version(one.key(), one.versionId(), one.lastModified(), one.size(), false, latest));
    }
    for (var one : response.deleteMarkers()) {
      boolean latest = Boolean.TRUE.equals(one.isLatest());
      all.add(new Version(one.key(), one.versionId(), one.lastModified(), 0, true, latest));
    }
    return all;
  }
}
