package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Compares the Kubernetes objects of two clusters. For each type and namespace, it compares the
 * number of objects and their newest resourceVersion, which is the revision of the last change.
 * Reads all keys of both clusters, page by page. Memory grows with the number of types and
 * namespaces. Confined to one thread.
 */
public final class KubernetesObjectComparison {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Function<ByteString, Optional<String>> typeAndNamespace;
  private final RetryingCalls calls = new RetryingCalls(TIMEOUT);

  /**
   * @param typeAndNamespace returns the type and namespace of a value; empty if it is no object
   */
  public KubernetesObjectComparison(
      EtcdConnection source,
      EtcdConnection destination,
      Function<ByteString, Optional<String>> typeAndNamespace) {
    this.source = source;
    this.destination = destination;
    this.typeAndNamespace = typeAndNamespace;
  }

  /**
   * Objects of one type and namespace at one side.
   *
   * @param newest the newest resourceVersion, 0 for none
   */
  public record Tally(long count, long newest) {
    private static final Tally NONE = new Tally(0, 0);

    private Tally with(KeyValue object) {
      return new Tally(count + 1, Math.max(newest, object.getModRevision()));
    }
  }

  /** One type and namespace at both sides. */
  public record Line(String typeAndNamespace, Tally source, Tally destination) {
    public boolean equal() {
      return source.equals(destination);
    }
  }

  /** Compares the objects by type and namespace. Values that are no objects are left out. */
  public List<Line> at(long revision) throws InterruptedException {
    Map<String, Tally> theirs = tally(source, revision);
    Map<String, Tally> ours = tally(destination, revision);
    Set<String> all = new TreeSet<>(theirs.keySet());
    all.addAll(ours.keySet());
    List<Line> lines = new ArrayList<>();
    for (String one : all) {
      lines.add(
          new Line(one, theirs.getOrDefault(one, Tally.NONE), ours.getOrDefault(one, Tally.NONE)));
    }
    return lines;
  }

  private Map<String, Tally> tally(EtcdConnection side, long revision) throws InterruptedException {
    Map<String, Tally> tallies = new TreeMap<>();
    KeyPages pages = KeyPages.at(revision, side, calls, KeyRange.all());
    for (Optional<KeyValue> next = pages.next(); next.isPresent(); next = pages.next()) {
      KeyValue object = next.get();
      typeAndNamespace
          .apply(object.getValue())
          .ifPresent(
              name -> tallies.merge(name, Tally.NONE.with(object), (all, one) -> all.with(object)));
    }
    return tallies;
  }
}
