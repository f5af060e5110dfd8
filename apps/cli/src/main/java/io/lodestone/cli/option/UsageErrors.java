package io.lodestone.cli.option;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import java.util.function.Supplier;

/**
 * Reports wrong values as wrong usage, with the option's name. This is for options that can only be
 * parsed together with other options.
 */
public final class UsageErrors {
  private UsageErrors() {}

  /**
   * Returns the result of {@code reader}. If that refuses the value, the error names {@code
   * option}.
   */
  public static <T> T in(String option, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (LodestoneException e) {
      throw new InvalidConfigException(option + ": " + e.getMessage(), e.hint(), e);
    }
  }
}
