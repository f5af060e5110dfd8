package io.lodestone.console.keys;

import io.lodestone.console.request.Failure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value as text. Characters that would be hidden, or would reorder the text, are escaped.
 * Immutable.
 *
 * @param formats all that this value can be shown in, the best first
 * @param truncated whether the end of the text is left out
 * @param masked whether the data of a Secret are left out
 * @param object the type and name of the Kubernetes object that the value is
 * @param problem why that object cannot be read
 */
public record FormattedValue(
    Format format,
    List<Format> formats,
    List<String> lines,
    boolean truncated,
    boolean masked,
    Optional<String> object,
    Optional<Failure> problem) {
  private static final Pattern FIELD_NAME =
      Pattern.compile("[ -]{0,200}(\"[^\"]{0,200}\"|[\\w./:-]{1,200}?):(?= |$)");

  /** The length of a line's beginning up to the colon after a field's name; 0 if it has none. */
  public int fieldNameLength(String line) {
    Matcher name = FIELD_NAME.matcher(line);
    return (format == Format.YAML || format == Format.JSON) && name.lookingAt() ? name.end() : 0;
  }

  /** The ways to show a value. */
  public enum Format {
    /** A Kubernetes object. */
    YAML,
    /** Indented. */
    JSON,
    TEXT,
    HEX
  }
}
