package io.lodestone.settings;

import java.util.Locale;
import java.util.Optional;

/**
 * Parses yes or no in options and settings files. Accepts the words of Go's flags ({@code 1},
 * {@code t}, {@code true}). Also accepts those of YAML 1.1 ({@code yes}, {@code on}), the format of
 * etcd's config file. Stateless.
 */
public final class Booleans {
  private Booleans() {}

  /** Parses a truth value. Empty for any other text. */
  public static Optional<Boolean> parse(String text) {
    return switch (Blanks.plain(text).toLowerCase(Locale.ROOT)) {
      case "1", "t", "true", "y", "yes", "on" -> Optional.of(true);
      case "0", "f", "false", "n", "no", "off" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** The same; anything else is refused with a hint. */
  public static boolean required(String text) {
    return parse(text)
        .orElseThrow(
            () ->
                new InvalidConfigException("'" + text + "' is not a boolean", "use true or false"));
  }
}
