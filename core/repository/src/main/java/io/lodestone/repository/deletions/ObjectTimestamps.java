package io.lodestone.repository.deletions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.lodestone.json.JsonMappers;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code creationTimestamp} and {@code deletionTimestamp} of a Kubernetes object, in seconds
 * since the epoch. Any client may write any bytes below Kubernetes' prefix, so a value that cannot
 * be parsed is no error. Immutable.
 */
record ObjectTimestamps(long createdSeconds, Optional<Long> deletedSeconds) {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final ObjectReader JSON_METADATA = JsonMappers.plain().reader().at("/metadata");
  private static final Set<String> UNINSTALLED = Set.of("uninstalling", "uninstalled");

  // The field numbers in runtime.Unknown, any object, ObjectMeta, LeaseSpec and Time.
  private static final int RAW = 2;
  private static final int METADATA = 1;
  private static final int SPEC = 2;
  private static final int CREATION = 8;
  private static final int DELETION = 9;
  private static final int LABELS = 11;
  private static final int RENEWAL = 4;
  private static final int SECONDS = 1;

  /** Returns empty unless the value is an unencrypted object, in protobuf or JSON. */
  static Optional<ObjectTimestamps> parse(ByteString value) {
    try {
      if (!value.startsWith(MAGIC)) {
        return parseJson(value);
      }
      ByteString metadata = field(object(value), METADATA);
      Optional<Long> deleted = seconds(field(metadata, DELETION));
      return seconds(field(metadata, CREATION))
          .map(created -> new ObjectTimestamps(created, deleted));
    } catch (IOException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Returns the {@code renewTime} of a Lease. */
  static Optional<Instant> renewal(ByteString lease) {
    try {
      return seconds(field(field(object(lease), SPEC), RENEWAL)).map(Instant::ofEpochSecond);
    } catch (IOException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the Secret of a Helm release says that {@code helm uninstall} has begun. */
  static boolean isUninstalledRelease(ByteString secret) {
    try {
      for (ByteString label : fields(field(object(secret), METADATA), LABELS)) {
        if (field(label, 1).toStringUtf8().equals("status")) {
          return UNINSTALLED.contains(field(label, 2).toStringUtf8());
        }
      }
      return false;
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<ObjectTimestamps> parseJson(ByteString value) throws IOException {
    JsonNode metadata = JSON_METADATA.readTree(value.newInput());
    Optional<Long> deleted = seconds(metadata.path("deletionTimestamp"));
    return seconds(metadata.path("creationTimestamp"))
        .map(created -> new ObjectTimestamps(created, deleted));
  }

  private static ByteString object(ByteString value) throws IOException {
    return value.startsWith(MAGIC) ? field(value.substring(MAGIC.size()), RAW) : ByteString.EMPTY;
  }

  private static ByteString field(ByteString message, int number) throws IOException {
    return fields(message, number).stream().findFirst().orElse(ByteString.EMPTY);
  }

  private static List<ByteString> fields(ByteString message, int number) throws IOException {
    return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
  }

  private static Optional<Long> seconds(JsonNode time) {
    return Optional.ofNullable(time.textValue()).map(text -> Instant.parse(text).getEpochSecond());
  }

  private static Optional<Long> seconds(ByteString time) throws IOException {
    return UnknownFieldSet.parseFrom(time).getField(SECONDS).getVarintList().stream()
        .findFirst()
        .filter(seconds -> seconds > 0 && seconds < Long.MAX_VALUE / 1_000_000);
  }
}
