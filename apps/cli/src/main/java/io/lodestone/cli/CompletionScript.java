package io.lodestone.cli;

import io.lodestone.cli.Completion.Value;
import io.lodestone.cli.Completion.Word;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the script that lets a shell complete the program's command lines. The script first
 * finds out which command is being typed, from the words before the cursor.
 */
enum CompletionScript {
  BASH {
    /**
     * Lists for each command the words that can follow it; {@code --output=table|json} stands for
     * an option with two possible values.
     */
    @Override
    String of(Completion program) {
      return """
      # Completes 'lodestone' in bash. Made by 'lodestone completion bash'.
      _lodestone() {
        local word=${COMP_WORDS[COMP_CWORD]} option=${COMP_WORDS[COMP_CWORD - 1]}
        local command=lodestone offered='' known i IFS=$' \\t\\n'
        # For bash, --option=value are three words.
        if [[ $word == = ]]; then
          word=''
        elif [[ $option == = ]]; then
          option=${COMP_WORDS[COMP_CWORD - 2]}
        fi
        for ((i = 1; i < COMP_CWORD; i++)); do
          case "$command ${COMP_WORDS[i]}" in
            %s) command+=" ${COMP_WORDS[i]}" ;;
          esac
        done
        case $command in
      %s  esac
        COMPREPLY=()
        for known in $offered; do
          if [[ $known == "$option="* ]]; then
            known=${known#*=}
            if [[ $known == FILE ]]; then
              compopt -o filenames 2>/dev/null
              IFS=$'\\n'
              COMPREPLY=($(compgen -f -- "$word"))
            else
              COMPREPLY=($(compgen -W "${known//|/ }" -- "$word"))
            fi
            return
          fi
        done
        for known in $offered; do
          known=${known%%%%=*}
          # Options are shown once a dash is typed, or where nothing else can follow.
          if [[ $known == "$word"* && ($word == -* || $known != -* || $offered == -*) ]]; then
            COMPREPLY+=("$known")
          fi
        done
      }
      complete -F _lodestone lodestone
      """
          .formatted(
              paths(program, "|"),
              program
                  .all()
                  .map(
                      command ->
                          "    '" + command.path() + "') offered='" + words(command) + "' ;;\n")
                  .collect(Collectors.joining()));
    }

    private static String words(Completion command) {
      return Stream.concat(
              command.below().stream().map(Completion::name),
              command.options().stream().map(option -> option.name() + taken(option)))
          .collect(Collectors.joining(" "));
    }

    private static String taken(Word option) {
      return switch (option.value()) {
        case NOTHING -> "";
        case FILE -> "=FILE";
        case CHOICE -> "=" + String.join("|", option.choices());
        case ANYTHING -> "=";
      };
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
