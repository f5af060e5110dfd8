package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Optional;

/**
 * The {@code creationTimestamp} and {@code deletionTimestamp} of a Kubernetes object, in seconds
 * since the epoch. Immutable.
 */
record ObjectTimestamps(long createdSeconds, Optional<Long> deletedSeconds) {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");

  // The field numbers in runtime.Unknown, any object, ObjectMeta and Time.
  private static final int RAW = 2;
  private static final int METADATA = 1;
  private static final int CREATION = 8;
  private static final int DELETION = 9;
  private static final int SECONDS = 1;

  /** Returns empty unless the value is an object in Kubernetes' unencrypted protobuf encoding. */
  static Optional<ObjectTimestamps> parse(ByteString value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    try {
      UnknownFieldSet envelope = UnknownFieldSet.parseFrom(value.substring(MAGIC.size()));
      UnknownFieldSet metadata = child(child(envelope, RAW), METADATA);
      Optional<Long> deleted = seconds(child(metadata, DELETION));
      return seconds(child(metadata, CREATION))
          .map(created -> new ObjectTimestamps(created, deleted));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // Any client may write any bytes below Kubernetes' prefix.
    }
  }

  private static UnknownFieldSet child(UnknownFieldSet message, int field)
      throws InvalidProtocolBufferException {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return UnknownFieldSet.parseFrom(values.isEmpty() ? ByteString.EMPTY : values.get(0));
  }

  private static Optional<Long> seconds(UnknownFieldSet time) {
    return time.getField(SECONDS).getVarintList().stream().filter(value -> value > 0).findFirst();
  }
}
