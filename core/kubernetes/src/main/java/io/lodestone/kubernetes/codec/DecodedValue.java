package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.Remedy;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import java.util.List;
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
  public record DecodeProblem(String cause, String hint, List<Remedy> remedies) {
    public DecodeProblem {
      remedies = List.copyOf(remedies);
    }

    /** Whether only the stored bytes have all of the object. */
    public boolean omitsFields() {
      return remedies.contains(ObjectRemedy.READ_RAW);
    }
  }

  static DecodedValue of(ObjectNode object) {
    return new DecodedValue(object, true, Optional.empty(), Optional.empty());
  }

  /** A value that cannot be read, since it is not as an API server writes it. */
  public static DecodedValue damaged(ObjectNode header, String cause) {
    return unreadable(
        header,
        cause,
        "read an earlier version of the object",
        ObjectRemedy.READ_EARLIER_VERSION,
        ObjectRemedy.READ_RAW);
  }

  public static DecodedValue unreadable(
      ObjectNode header, String cause, String hint, Remedy... remedies) {
    return new DecodedValue(header, false, Optional.empty(), Optional.empty())
        .withProblem(cause, hint, remedies);
  }

  static DecodedValue encrypted(
      EncryptionKeyId key, String reason, String hint, Remedy... remedies) {
    return new DecodedValue(JsonTrees.object(), false, Optional.of(key), Optional.empty())
        .withProblem(key.describe() + reason, hint, remedies);
  }

  public DecodedValue withProblem(String cause, String hint, Remedy... remedies) {
    return new DecodedValue(
        object,
        readable,
        encryptedBy,
        Optional.of(new DecodeProblem(cause, hint, List.of(remedies))));
  }

  public DecodedValue withObject(ObjectNode converted) {
    return new DecodedValue(converted, readable, encryptedBy, problem);
  }
}
