package io.lodestone.tls;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.SettingsGroup;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Says where a secret is, without reading it. In a settings file, {@code NAME-file} names a file
 * whose first line is the secret, and {@code NAME-env} names a variable. Immutable; prints without
 * the secret.
 */
@NullMarked
public sealed interface SecretSource {
  /** Reads the secret. Fails with a hint if it is missing. */
  ReloadingSecret open(Map<String, String> environment);

  /** Names the place in messages. */
  String origin();

  /** Returns the setting that refers to the secret; none if a settings file cannot refer to it. */
  Map<String, Object> toSettings(String name);

  /** Reads the reference to a secret. A secret in the settings themselves is a mistake. */
  static Optional<SecretSource> read(SettingsGroup group, String name) {
    return read(group, name, Function.identity());
  }

  /** Reads the reference and the secret. A secret that is missing is a mistake of its setting. */
  static Optional<ReloadingSecret> open(
      SettingsGroup group, String name, Map<String, String> environment) {
    return read(group, name, source -> source.open(environment));
  }

  private static <T> Optional<T> read(
      SettingsGroup group, String name, Function<SecretSource, T> use) {
    String file = name + "-file";
    String variable = name + "-env";
    if (group.has(file) && group.has(variable)) {
      group.mistake(variable, file + " and " + variable + " are both set", "keep one of them");
    }
    if (group.has(name)) {
      group.mistake(
          name, "'" + name + "' does not belong in a settings file", "write " + file + " instead");
    }
    return group
        .value(file, path -> use.apply(InFile.ofSetting(path)))
        .or(() -> group.value(variable, named -> use.apply(new InVariable(named))));
  }

  /** The first line of a file. */
  record InFile(Path file, String origin) implements SecretSource {
    public InFile(Path file) {
      this(file, file.toString());
    }

    /** A value without a slash may be the secret itself, which no message must show. */
    private static InFile ofSetting(String path) {
      return new InFile(FilePaths.parse(path), path.contains("/") ? path : "the file named here");
    }

    @Override
    public ReloadingSecret open(Map<String, String> environment) {
      return ReloadingSecret.inFile(file, origin);
    }

    @Override
    public Map<String, Object> toSettings(String name) {
      return Map.of(name + "-file", file);
    }

    @Override
    public String toString() {
      return origin;
    }
  }

  /** An environment variable. */
  record InVariable(String variable) implements SecretSource {
    @Override
    public ReloadingSecret open(Map<String, String> environment) {
      String value = environment.getOrDefault(variable, "");
      if (value.isEmpty()) {
        throw new LodestoneException(
            origin() + " is not set", "set it, and put the variable's name here, not the secret");
      }
      return ReloadingSecret.fixed(value);
    }

    /** A value that looks like no variable's name may be the secret itself. */
    @Override
    public String origin() {
      return "the variable " + (variable.matches("[A-Z_][A-Z0-9_]*") ? variable : "named here");
    }

    @Override
    public Map<String, Object> toSettings(String name) {
      return Map.of(name + "-env", variable);
    }

    @Override
    public String toString() {
      return origin();
    }
  }

  /** A secret that is known already, such as the value of an option. */
  record Known(String value, String origin) implements SecretSource {
    @Override
    public ReloadingSecret open(Map<String, String> environment) {
      return ReloadingSecret.fixed(value);
    }

    @Override
    public Map<String, Object> toSettings(String name) {
      return Map.of();
    }

    @Override
    public String toString() {
      return origin;
    }
  }
}
