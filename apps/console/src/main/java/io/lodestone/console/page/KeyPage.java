package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.keys.CaptureTime;
import io.lodestone.console.keys.FormattedValue;
import io.lodestone.console.keys.FormattedValue.Format;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.RequestException;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * One key: now, at a moment, or in one version of its history.
 *
 * @param revision the revision that is shown; empty for the present
 * @param stored empty if the key did not exist then
 * @param presentRevision the mod revision that the key has now, 0 if it is missing; empty if the
 *     cluster does not answer
 * @param kubernetes whether the key is an API server's, which the console does not write
 */
public record KeyPage(
    ByteString key,
    Optional<Long> revision,
    Optional<Stored> stored,
    Optional<Long> presentRevision,
    boolean kubernetes) {
  /**
   * A key's value and metadata.
   *
   * @param lease its id in hex
   * @param changedAt when the backup agent saw this version, if the parameter {@code details} asks
   *     for it
   * @param capturedLate whether it may be much older than that
   */
  public record Stored(
      long createRevision,
      long modRevision,
      Optional<Instant> changedAt,
      boolean capturedLate,
      long version,
      Optional<String> lease,
      long sizeBytes,
      FormattedValue value) {}

  public static KeyPage load(ConsoleRequest request) throws IOException {
    Cluster cluster = request.cluster();
    ByteString key = request.parameters().key("key");
    Optional<KeyValue> row = row(request);
    Optional<Long> revision =
        request
            .parameters()
            .number("version")
            .or(() -> request.resolvedMoment().map(Moment::revision));
    Optional<Format> format = request.parameters().choice("format", Format.class);
    Optional<Long> present = Optional.empty();
    if (!cluster.health().isDown()) {
      present =
          Optional.of(
              (revision.isEmpty() ? row : KeyReader.live(cluster, key, 0))
                  .map(KeyValue::getModRevision)
                  .orElse(0L));
    }
    Optional<CaptureTime> changedAt =
        row.isPresent()
                && request.parameters().flag("details")
                && cluster.config().backup().isPresent()
            ? request
                .services()
                .keys()
                .timeOf(
                    cluster,
                    request.resolvedMoment().isPresent()
                        ? request.resolvedMoment().get().lineage()
                        : cluster.lineage(request.parameters()),
                    KeyRange.single(key),
                    row.get().getModRevision())
            : Optional.empty();
    return new KeyPage(
        key,
        revision,
        row.map(found -> stored(found, changedAt, request.formatter(key).format(found, format))),
        present,
        KubernetesKeys.contains(cluster, key));
  }

  /** The value's bytes. Those of a Secret are for operators who ask for them. */
  public static ByteString download(ConsoleRequest request) throws IOException {
    KeyValue row =
        row(request)
            .orElseThrow(
                () -> RequestException.notFound("the key does not exist", "check its history"));
    if (request.formatter(row.getKey()).format(row, Optional.of(Format.TEXT)).masked()) {
      throw RequestException.forbidden("the value is a Secret", "an operator can reveal it first");
    }
    return row.getValue();
  }

  private static Optional<KeyValue> row(ConsoleRequest request) throws IOException {
    KeyReader keys = request.services().keys();
    ByteString key = request.parameters().key("key");
    Optional<Long> version = request.parameters().number("version");
    return version.isPresent()
        ? keys.atRevision(request.cluster(), request.parameters(), key, version.get())
        : keys.get(request.cluster(), request.moment(), key);
  }

  private static Stored stored(
      KeyValue row, Optional<CaptureTime> changedAt, FormattedValue value) {
    Optional<String> lease =
        Optional.of(row.getLease()).filter(id -> id != 0).map(Long::toHexString);
    return new Stored(
        row.getCreateRevision(),
        row.getModRevision(),
        changedAt.map(CaptureTime::at),
        changedAt.filter(CaptureTime::late).isPresent(),
        row.getVersion(),
        lease,
        row.getValue().size(),
        value);
  }

  /** Whether the cluster answers, and has this key otherwise than it is shown. */
  public boolean differsFromPresent() {
    return presentRevision.isPresent()
        && !presentRevision.get().equals(stored.map(Stored::modRevision).orElse(0L));
  }
}
