package io.lodestone.repository.source;

import io.lodestone.settings.InvalidConfigException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Names a set of keys by the revisions that deleted or changed them. Within a lineage it means the
 * same keys whatever happens later. Its text is a point that people can type. Immutable.
 *
 * @param last empty for a deletion that may still go on; the log shows where it ends
 */
@NullMarked
public record Undo(Kind kind, long first, OptionalLong last) {
  private static final Pattern TEXT =
      Pattern.compile(
          "(?i)before\\s+(?:deletion\\s+from\\s+(\\d{1,18})"
              + "|(deletion|change)\\s+(\\d{1,18})(?:-(\\d{1,18}))?)");

  /** Which keys of the revisions belong to the set. */
  public enum Kind {
    /** The keys whose deletion began in them, each with its last value before that. */
    DELETION,
    /** The keys that they wrote or deleted, each as it was before the first revision. */
    CHANGE
  }

  public Undo {
    if (first < 2 || last.orElse(first) < first || (kind == Kind.CHANGE && last.isEmpty())) {
      throw new InvalidConfigException(
          "no change has the revisions from " + first + " to " + last.orElse(first),
          "the first change has revision 2; write the earlier revision first");
    }
  }

  public static Undo ofDeletions(long first, long last) {
    return new Undo(Kind.DELETION, first, OptionalLong.of(last));
  }

  /** Returns the undo of the deletion that began in this revision, however long it went on. */
  public static Undo ofDeletionFrom(long first) {
    return new Undo(Kind.DELETION, first, OptionalLong.empty());
  }

  public static Undo ofChanges(long first, long last) {
    return new Undo(Kind.CHANGE, first, OptionalLong.of(last));
  }

  /** Reads what {@link #toString} writes; empty if the text has another form. */
  static Optional<Undo> parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    if (parts.group(1) != null) {
      return Optional.of(ofDeletionFrom(Long.parseLong(parts.group(1))));
    }
    long first = Long.parseLong(parts.group(3));
    long last = parts.group(4) == null ? first : Long.parseLong(parts.group(4));
    return Optional.of(
        parts.group(2).equalsIgnoreCase("change")
            ? ofChanges(first, last)
            : ofDeletions(first, last));
  }

  /** Returns such as {@code before deletion 120-134} or {@code before change 120}. */
  @Override
  public String toString() {
    String before = kind == Kind.CHANGE ? "before change " : "before deletion ";
    if (last.isEmpty()) {
      return before + "from " + first;
    }
    return before + first + (last.getAsLong() == first ? "" : "-" + last.getAsLong());
  }
}
