package io.lodestone.cli.option;

import io.lodestone.settings.Lists;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Allows blanks after the commas of a list. Such a list comes as one argument, {@code "a, b"}, or
 * without quotes as two arguments, {@code a,} and {@code b}.
 */
public final class CommaList implements IParameterPreprocessor {
  @Override
  @SuppressWarnings("JdkObsolete") // picocli's own interface
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (arguments.isEmpty()) {
      return false;
    }
    StringBuilder list = new StringBuilder(arguments.pop());
    while (list.toString().stripTrailing().endsWith(",")
        && !arguments.isEmpty()
        && !arguments.peek().startsWith("-")) {
      list.append(arguments.pop());
    }
    String joined = String.join(",", Lists.parse(list.toString()));
    arguments.push(joined);
    return false;
  }
}
