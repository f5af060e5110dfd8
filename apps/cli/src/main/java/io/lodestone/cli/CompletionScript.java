package io.lodestone.cli;

import io.lodestone.cli.Completion.Value;
import io.lodestone.cli.Completion.Word;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the script that lets a shell complete the program's command lines. picocli writes that
 * of bash. It has none for fish, and zsh could neither load its script from a package's folder nor
 * show descriptions with it. These two first find out which command is being typed, from the words
 * before the cursor.
 */
enum CompletionScript {
  BASH {
    @Override
    String of(Completion program) {
      return AutoComplete.bash(program.name(), new CommandLine(spec(program)));
    }

    private static CommandSpec spec(Completion command) {
      CommandSpec spec = CommandSpec.create().name(command.name());
      command.options().forEach(option -> spec.addOption(spec(option)));
      command.below().forEach(below -> spec.addSubcommand(below.name(), spec(below)));
      return spec;
    }

    private static OptionSpec spec(Word option) {
      OptionSpec.Builder spec = OptionSpec.builder(option.name());
      return (switch (option.value()) {
            case NOTHING -> spec.type(boolean.class);
            case FILE -> spec.type(Path.class);
            case CHOICE -> spec.type(String.class).completionCandidates(option.choices());
            case ANYTHING -> spec.type(String.class);
          })
          .build();
    }
  },

  ZSH {
    @Override
    String of(Completion program) {
      return """
      #compdef lodestone
      # Completes 'lodestone' in zsh. Made by 'lodestone completion zsh'.
      _lodestone() {
        local command=lodestone
        local -a below
        while (( CURRENT > 2 )); do
          case "$command $words[2]" in
            (%s) command+=" $words[2]" ;;
            (*) break ;;
          esac
          shift words
          (( CURRENT-- ))
        done
        case $command in
      %s  esac
      }
      if [[ $funcstack[1] == _lodestone ]]; then
        _lodestone "$@"
      else
        (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
        compdef _lodestone lodestone
      fi
      """
          .formatted(
              paths(program, "|"),
              program.all().map(CompletionScript::ofZsh).collect(Collectors.joining()));
    }
  },

  FISH {
    @Override
    String of(Completion program) {
      return """
      # Completes 'lodestone' in fish. Made by 'lodestone completion fish'.
      function __lodestone_types
          set -l command lodestone
          for word in (commandline -opc)
              contains -- "$command $word" %s
              and set command "$command $word"
          end
          test "$command" = "$argv"
      end
      complete -c lodestone -f
      %s\
      """
          .formatted(
              paths(program, " "),
              program.all().map(CompletionScript::ofFish).collect(Collectors.joining()));
    }
  };

  /** Returns the complete script. */
  abstract String of(Completion program);

  /** Every command below the program, in quotes. */
  private static String paths(Completion program, String separator) {
    return program
        .all()
        .skip(1)
        .map(command -> "'" + command.path() + "'")
        .collect(Collectors.joining(separator));
  }

  private static String ofZsh(Completion command) {
    StringBuilder text = new StringBuilder("    ('" + command.path() + "')\n");
    if (!command.below().isEmpty()) {
      text.append("      below=(\n");
      for (Completion below : command.below()) {
        text.append("        '" + below.name() + ":" + quoted(below.description()) + "'\n");
      }
      text.append("      )\n      (( CURRENT == 2 )) && _describe command below\n");
    }
    text.append("      _arguments");
    for (Word option : command.options()) {
      String name = option.name() + (option.name().startsWith("--") && takes(option) ? "=" : "");
      String told = quoted(option.description()).replaceAll("([\\[\\]:])", "\\\\$1");
      text.append(" \\\n        '" + name + "[" + told + "]" + ofZsh(option) + "'");
    }
    return text.append("\n      ;;\n").toString();
  }

  private static boolean takes(Word option) {
    return option.value() != Value.NOTHING;
  }

  private static String ofZsh(Word option) {
    return switch (option.value()) {
      case NOTHING -> "";
      case FILE -> ":file:_files";
      case CHOICE -> ":value:(" + String.join(" ", option.choices()) + ")";
      case ANYTHING -> ":value: ";
    };
  }

  private static String ofFish(Completion command) {
    String typed = "complete -c lodestone -n \"__lodestone_types '" + command.path() + "'\" ";
    StringBuilder text = new StringBuilder();
    for (Completion below : command.below()) {
      text.append(
          typed + "-a " + below.name() + " -d '" + quotedForFish(below.description()) + "'\n");
    }
    for (Word option : command.options()) {
      String name = option.name();
      text.append(typed)
          .append(name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1))
          .append(
              switch (option.value()) {
                case NOTHING -> "";
                case FILE -> " -rF";
                case CHOICE -> " -xa '" + String.join(" ", option.choices()) + "'";
                case ANYTHING -> " -x";
              })
          .append(" -d '" + quotedForFish(option.description()) + "'\n");
    }
    return text.toString();
  }

  /** Escapes text for single quotes. */
  private static String quoted(String text) {
    return text.replace("'", "'\\''");
  }

  private static String quotedForFish(String text) {
    return text.replace("\\", "\\\\").replace("'", "\\'");
  }

  /** The shell's name, as it is typed. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
