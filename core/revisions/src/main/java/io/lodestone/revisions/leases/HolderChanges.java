package io.lodestone.revisions.leases;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Quantities;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The leased keys whose holder changed between a restored point and the newest state. They are the
 * reason for {@link LeaseEndings}.
 *
 * @param count how many keys changed their holder
 * @param listed the first of them, in the order of {@link Kind}, then of keys
 */
public record HolderChanges(long count, List<Change> listed) {
  public static final HolderChanges NONE = new HolderChanges(0, List.of());

  /** What {@link LeaseEndings} mean for the clients of the keys that changed their holder. */
  public static final String EFFECT =
      "the leases of their former and present holders end, so those clients campaign again;"
          + " the keys expire after one TTL";

  /** The same if the changes are unknown. */
  public static final String EFFECT_IF_UNKNOWN =
      "all leases end except those of Kubernetes, so clients campaign again;"
          + " their keys expire after one TTL";

  private static final int MAX_DESCRIBED = 5;

  public HolderChanges {
    listed = List.copyOf(listed);
  }

  /** What happened to a key after the point. */
  public enum Kind {
    /** Another lease holds it, or it was deleted and created again. */
    TAKEN_OVER,
    /** It has a lease now, and had none at the point or did not exist. */
    ACQUIRED,
    /** It was deleted, or has no lease any more. */
    RELEASED;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /**
   * One key whose holder changed.
   *
   * @param endedLeases the leases of the point that end because of it; a standby does not tell them
   */
  public record Change(ByteString key, Kind kind, List<LeaseId> endedLeases) {
    public Change {
      endedLeases = List.copyOf(endedLeases);
    }

    public Change(ByteString key, Kind kind) {
      this(key, kind, List.of());
    }
  }

  /** Returns one sentence that names the first keys. */
  public String describe() {
    return "the holder of "
        + Quantities.count(count, "leased key")
        + " changed after this point: "
        + listed.stream()
            .limit(MAX_DESCRIBED)
            .map(change -> KeyText.of(change.key) + " (" + change.kind.label() + ")")
            .collect(Collectors.joining(", "))
        + (count > MAX_DESCRIBED ? ", and more" : "");
  }
}
