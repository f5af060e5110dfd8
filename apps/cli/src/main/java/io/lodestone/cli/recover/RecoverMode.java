package io.lodestone.cli.recover;

import io.lodestone.cli.option.StatefulSetOption;
import java.lang.reflect.Field;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The commands that share the name {@code recover}. Each option says which of them use it. */
enum RecoverMode {
  STATEFUL_SET(StatefulSetOption.NAME, ""),
  IF_NEEDED("--if-needed", ", which decides by itself"),
  REHEARSE("--rehearse", ", which tests a repository's newest point"),
  REJOIN("--rejoin", ", which copies the running cluster's data to this machine"),
  UNDO("--undo", ""),
  RECOVER("a recovery", "");

  private final String flag;
  private final String reason;

  RecoverMode(String flag, String reason) {
    this.flag = flag;
    this.reason = reason;
  }

  /** Fails with a usage error if the command has an option that this mode does not use. */
  void requireOwnOptions(CommandSpec command) {
    Map<String, List<RecoverMode>> users = new HashMap<>();
    collect(command, List.copyOf(EnumSet.complementOf(EnumSet.of(STATEFUL_SET))), users);
    for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
      List<RecoverMode> modes = Objects.requireNonNull(users.get(option.longestName()));
      if (!modes.contains(this)) {
        String name =
            Stream.of(option.names()).filter(one -> one.startsWith("--")).findFirst().orElseThrow();
        boolean lacksMode =
            modes.size() == 1 && this != STATEFUL_SET && !name.equals(modes.get(0).flag);
        throw new ParameterException(
            command.commandLine(),
            name
                + (lacksMode
                    ? " needs " + modes.get(0).flag
                    : " cannot be used with " + flag + reason));
      }
    }
  }

  private static void collect(
      CommandSpec options, List<RecoverMode> inherited, Map<String, List<RecoverMode>> users) {
    options
        .mixins()
        .forEach(
            (name, mixin) ->
                collect(
                    mixin,
                    Optional.ofNullable(options.mixinAnnotatedElements().get(name))
                        .flatMap(field -> declared(field.userObject()))
                        .orElse(inherited),
                    users));
    for (OptionSpec option : options.options()) {
      users.putIfAbsent(option.longestName(), declared(option.userObject()).orElse(inherited));
    }
  }

  private static Optional<List<RecoverMode>> declared(Object member) {
    return member instanceof Field field
        ? Optional.ofNullable(field.getAnnotation(UsedBy.class))
            .map(modes -> List.of(modes.value()))
        : Optional.empty();
  }
}
