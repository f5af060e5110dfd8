package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * What could be read of a value that an API server has stored.
 *
 * @param object the object, which belongs to the caller; unless {@code readable}, at most its type
 *     and metadata
 * @param encryptedBy present if the value is unreadable because it is encrypted at rest
 * @param problem why the value is unreadable, or how a readable one differs from what kubectl shows
 */
public record DecodedValue(
    ObjectNode object,
    boolean readable,
    Optional<EncryptionKeyId> encryptedBy,
    Optional<DecodeProblem> problem) {

  /** A cause, and what the user can do about it. */
  public record DecodeProblem(String cause, String hint) {}

  static DecodedValue of(ObjectNode object) {
    return new DecodedValue(object, true, Optional.empty(), Optional.empty());
  }

  public static DecodedValue unreadable(ObjectNode header, String cause, String hint) {
    return new DecodedValue(header, false, Optional.empty(), Optional.empty())
        .withProblem(cause, hint);
  }

  static DecodedValue encrypted(EncryptionKeyId key, String reason, String hint) {
    return new DecodedValue(JsonTrees.object(), false, Optional.of(key), Optional.empty())
        .withProblem(key.describe() + reason, hint);
  }

  public DecodedValue withProblem(String cause, String hint) {
    return new DecodedValue(
        object, readable, encryptedBy, Optional.of(new DecodeProblem(cause, hint)));
  }

  public DecodedValue withObject(ObjectNode converted) {
    return new DecodedValue(converted, readable, encryptedBy, problem);
  }
}
