package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.FilePaths;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The options in the address of a bucket: {@code ?name=value&name=value}. Error messages never
 * repeat a value, since users may have put a secret there. Immutable.
 */
public final class AddressOptions {
  private final Map<String, String> values;

  private AddressOptions(Map<String, String> values) {
    this.values = values;
  }

  /**
   * @param decoder decodes {@code %2F} and the like
   */
  static AddressOptions parse(String written, Set<String> known, UnaryOperator<String> decoder) {
    Map<String, String> values = new HashMap<>();
    for (String pair : written.split("&", -1)) {
      if (pair.isBlank()) {
        continue;
      }
      String[] parts = pair.split("=", 2);
      String name = parts[0].strip();
      if (!known.contains(name)) {
        throw new LodestoneException(
            "the repository address has an unknown option "
                + (name.matches("[A-Za-z_-]+") ? name : "***"),
            "the options are " + String.join(", ", known.stream().sorted().toList()));
      }
      String value = parts.length == 1 ? "" : decoder.apply(parts[1]).strip();
      if (values.putIfAbsent(name, value) != null) {
        throw unusable(name, "appears twice", "keep one of them");
      }
    }
    return new AddressOptions(values);
  }

  /** The value of an option; empty if the option is missing. */
  public Optional<String> text(String name) {
    Optional<String> value = Optional.ofNullable(values.get(name));
    if (value.filter(String::isEmpty).isPresent()) {
      throw unusable(name, "has no value", "write " + name + "=..., or omit it");
    }
    return value;
  }

  public Optional<Path> path(String name) {
    return text(name).map(FilePaths::parse);
  }

  /** A time in ISO 8601, with its zone, that is not in the future. */
  public Optional<Instant> pastTime(String name) {
    Optional<Instant> time;
    try {
      time = text(name).map(value -> OffsetDateTime.parse(value).toInstant());
    } catch (DateTimeParseException e) {
      throw unusable(name, "is not a time", "write it like 2026-03-02T06:00:00Z");
    }
    if (time.filter(Instant.now()::isBefore).isPresent()) {
      throw new LodestoneException(
          "cannot read the bucket as it was at " + time.get() + ", which is in the future",
          "use a time before the damage, and check its time zone");
    }
    return time;
  }

  /** Whether an option is on. Its name without a value means yes. */
  public boolean isOn(String name, boolean otherwise) {
    String value = values.getOrDefault(name, Boolean.toString(otherwise));
    return Booleans.parse(value.isEmpty() ? "yes" : value)
        .orElseThrow(() -> unusable(name, "is neither true nor false", "use true or false"));
  }

  private static LodestoneException unusable(String name, String why, String hint) {
    return new LodestoneException("option " + name + " of the repository address " + why, hint);
  }
}
