package io.lodestone.cli.option;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Lists;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads {@code --config FILE}, a YAML file whose keys are the command's own options without their
 * dashes. A {@link Section} reads its settings itself. Any other counts as if it were on the
 * command line in place of {@code --config}. Options after {@code --config} override the file.
 */
public final class SettingsFile implements IParameterPreprocessor {
  private static final String OPTION = "--config";

  private final Map<String, String> places = new HashMap<>();
  private final Map<String, String> names = new HashMap<>();

  /** Options that read their settings as a record, so that a login keeps its origin. */
  public interface Section {
    void read(SettingsGroup file);
  }

  /** Where the file sets {@code option}, for example {@code migration.yaml:7}. */
  public static Optional<String> place(CommandSpec command, ArgSpec option) {
    return of(command)
        .filter(file -> option instanceof OptionSpec)
        .map(file -> file.places.get(((OptionSpec) option).longestName()));
  }

  /** The name by which the file sets {@code option}. */
  public static Optional<String> name(CommandSpec command, OptionSpec option) {
    return of(command).map(file -> file.names.get(option.longestName()));
  }

  private static Optional<SettingsFile> of(CommandSpec command) {
    return Optional.ofNullable(command.findOption(OPTION))
        .map(OptionSpec::preprocessor)
        .filter(SettingsFile.class::isInstance)
        .map(SettingsFile.class::cast);
  }

  @Override
  @SuppressWarnings("JdkObsolete") // picocli's own interface
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (arguments.isEmpty()) {
      return false;
    }
    String file = arguments.pop().replaceFirst("^" + OPTION + "=", "");
    try {
      putInFront(arguments, command, FilePaths.parse(file));
    } catch (InvalidConfigException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
    return true;
  }

  /** Adds the file's settings to the end of the stack of arguments, which picocli reads next. */
  private void putInFront(List<String> arguments, CommandSpec command, Path file) {
    List<String> behind = List.copyOf(arguments);
    SettingsErrors mistakes = new SettingsErrors(file);
    SettingsGroup settings = SettingsGroup.of(new YamlFile(file), mistakes);
    for (OptionSpec known : readSections(command, settings)) {
      String setting = nameIn(settings, known);
      Optional<String> value = value(settings, setting, known);
      if (value.isPresent() && !isSet(behind, known)) {
        arguments.add("--" + setting + "=" + value.get());
        places.put(known.longestName(), file.getFileName() + ":" + settings.line(setting));
        names.put(known.longestName(), "--" + setting);
      }
    }
    settings.checkNames();
    mistakes.check();
  }

  /**
   * Sets the options of a command after it was parsed, unless its command line has them. Returns
   * the file's values by their {@link #key}, and adds the unusable ones to the group's mistakes.
   */
  @CanIgnoreReturnValue
  public static Map<String, Object> fill(CommandSpec command, SettingsGroup settings) {
    Map<String, Object> values = new HashMap<>();
    for (OptionSpec option : readSections(command, settings)) {
      Optional<?> value = converted(settings, nameIn(settings, option), option);
      value.ifPresent(present -> values.put(key(option), present));
      if (value.isPresent() && option.originalStringValues().isEmpty()) {
        option.setValue(option.typeInfo().isOptional() ? value : value.get());
      }
    }
    return values;
  }

  /** The name under which an option is written to a file. */
  public static String key(OptionSpec option) {
    return keys(option).findFirst().orElseThrow();
  }

  /** Whether an option can be in a file, and belongs to no {@link Section}. */
  public static boolean isPlainSetting(OptionSpec option) {
    return !option.longestName().equals(OPTION)
        && !option.usageHelp()
        && !option.versionHelp()
        && !(option.userObject() instanceof Field field
            && Section.class.isAssignableFrom(field.getDeclaringClass()));
  }

  /** Lets the sections read their settings, and returns the options that nobody has read. */
  private static List<OptionSpec> readSections(CommandSpec command, SettingsGroup settings) {
    CommandAccess.partsOf(command, Section.class).forEach(section -> section.read(settings));
    return command.options().stream()
        .filter(option -> isPlainSetting(option) && !settings.wasRead(key(option)))
        .toList();
  }

  private static Stream<String> keys(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> name.startsWith("--"))
        .map(name -> name.substring(2));
  }

  private static String nameIn(SettingsGroup settings, OptionSpec option) {
    return keys(option).reduce(settings::either).orElseThrow();
  }

  private static Optional<?> converted(SettingsGroup settings, String setting, OptionSpec option) {
    Function<String, Object> converter = text -> Converters.convert(option, text);
    if (!option.isMultiValue()) {
      return settings.value(setting, converter);
    }
    List<List<Object>> items =
        settings.values(setting, text -> Lists.parse(text).stream().map(converter).toList());
    return Optional.of(items.stream().flatMap(List::stream).toList()).filter(all -> !all.isEmpty());
  }

  private static Optional<String> value(SettingsGroup settings, String setting, OptionSpec option) {
    if (option.splitRegex().isEmpty()) {
      return option.arity().max() == 0
          ? settings.value(setting, Booleans::required).map(String::valueOf)
          : settings.text(setting);
    }
    return Optional.of(settings.values(setting, Function.identity()))
        .filter(values -> !values.isEmpty())
        .map(values -> String.join(",", values));
  }

  private static boolean isSet(List<String> arguments, OptionSpec option) {
    for (String name : option.names()) {
      if (arguments.stream().anyMatch(a -> a.equals(name) || a.startsWith(name + "="))) {
        return true;
      }
    }
    return false;
  }
}
