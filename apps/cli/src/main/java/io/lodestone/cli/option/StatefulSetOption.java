package io.lodestone.cli.option;

import io.lodestone.api.KeyText;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.process.Program;
import io.lodestone.operator.client.RepositoryAccess;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetName;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --statefulset}, which makes a command work through the operator. */
@NullMarked
public final class StatefulSetOption {
  public static final String NAME = "--statefulset";

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = NAME,
      paramLabel = "NAMESPACE/NAME",
      description =
          "the etcd of this StatefulSet, through the operator and kubectl's current context")
  private Optional<String> given = Optional.empty();

  public boolean isGiven() {
    return given.isPresent();
  }

  /** Fails if the line has an option other than these and {@code --output}. */
  public void allowOnly(String... options) {
    List<String> allowed = Stream.concat(Stream.of(NAME, "--output"), Stream.of(options)).toList();
    for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
      if (Stream.of(option.names()).noneMatch(allowed::contains)) {
        throw new ParameterException(
            command.commandLine(), option.longestName() + " cannot be used with " + NAME);
      }
    }
  }

  /** Fails if the line has {@code option}, but names no StatefulSet. */
  public void requireFor(String option) {
    if (!isGiven() && command.commandLine().getParseResult().hasMatchedOption(option)) {
      throw new ParameterException(command.commandLine(), option + " needs " + NAME);
    }
  }

  /** Returns the named repository, with the credentials of this shell. */
  public Optional<RepositoryAccess> repository(Optional<String> address, Optional<String> keyset)
      throws IOException {
    if (address.isPresent()) {
      return Optional.of(
          RepositoryAccess.of(
              address.get(), keyset, name(), Program.of(command).settingsLocation()));
    }
    if (keyset.isPresent()) {
      throw new ParameterException(
          command.commandLine(), "with " + NAME + ", --keyset needs a repository");
    }
    return Optional.empty();
  }

  public <T> T run(StatefulSetClient.Work<T> work) throws IOException, InterruptedException {
    return StatefulSetClient.run(name(), this::say, work);
  }

  /** Prints a line to standard error. */
  public void say(String line) {
    command.commandLine().getErr().println(KeyText.visible(line));
    command.commandLine().getErr().flush();
  }

  /** Whether a person is there to answer. */
  public boolean canAsk() {
    return ProgressDisplay.isShown();
  }

  /** Returns only if a person agrees. */
  public void confirm() throws IOException {
    new Questions(
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
            command.commandLine().getErr(),
            canAsk())
        .confirm();
  }

  private StatefulSetName name() {
    return StatefulSetName.parse(given.orElseThrow());
  }
}
