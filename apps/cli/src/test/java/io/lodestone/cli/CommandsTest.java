package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.option.Converters;
import io.lodestone.cli.output.HelpPage;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Shutdown;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** What commands say of themselves. */
final class CommandsTest {
  @ParameterizedTest
  @MethodSource("groups")
  void everyCommandHasHelpWithAnExample(String group) {
    assertHelp(group);
    for (String command : group(group, List.of()).getSubcommands().keySet()) {
      if (!command.equals("help")) {
        assertHelp((group + " " + command).strip());
      }
    }
  }

  private static void assertHelp(String command) {
    Cli.Outcome help = Cli.run((command + " --help").strip().split(" "));
    assertThat(help.exitCode()).isEqualTo(ExitCodes.DONE);
    assertThat(help.out()).contains("Example").contains("lodestone " + command);
  }

  /** Lists of commands show the first line of each description, and no more. */
  @ParameterizedTest
  @MethodSource("groups")
  void aListOfCommandsHasWholeSentences(String group) {
    for (CommandLine command : group(group, List.of()).getSubcommands().values()) {
      assertThat(command.getCommandSpec().usageMessage().description()[0]).endsWith(".");
    }
  }

  /** Commands that nobody named look in a list as those that are described whole. */
  @ParameterizedTest
  @MethodSource("groups")
  void aListOfCommandsIsTheSame(String group) {
    CommandLine one = group(group, List.of());
    CommandLine all = group(group, one.getSubcommands().keySet());
    assertThat(one.getSubcommands().keySet()).isNotEmpty().isEqualTo(all.getSubcommands().keySet());
    assertThat(one.getUsageMessage()).isEqualTo(all.getUsageMessage());
  }

  @Test
  void onlyWhatIsNamedIsDescribedWhole() {
    CommandLine replica = group("replica", List.of("verify"));
    assertThat(options(replica, "verify")).isPositive();
    assertThat(options(replica, "promote")).isZero();
  }

  @Test
  void theCommandsBesideAChosenOneAreNotBuiltUnlessItIsHelp() {
    CommandLine program = Commands.of(new Lodestone(new Shutdown()), "backup", "get", "list");

    assertThat(program.getSubcommands()).containsOnlyKeys("backup");
    assertThat(program.getSubcommands().get("backup").getSubcommands()).containsOnlyKeys("get");
    assertThat(Cli.run("help", "backup").out())
        .isEqualTo(Cli.run("backup", "--help").out())
        .contains("synthesize");
    assertThat(Cli.run("migrate", "help", "plan").out())
        .startsWith("Usage: lodestone migrate plan");
  }

  @Test
  void aUsageNamesWhatACommandNeeds() {
    assertThat(Cli.run("backup", "copy", "--help").out())
        .startsWith("Usage: lodestone backup copy --to=URI [OPTIONS]\n");
    assertThat(Cli.run("restore", "--help").out())
        .startsWith("Usage: lodestone restore [OPTIONS] [COMMAND]\n");
  }

  /** Nothing is run: each value is read, or refused as wrong usage. */
  @Test
  @Tag("slow")
  @Tag("ci")
  void anyValueOfAnyOptionIsReadOrRefused() {
    CommandLine program = Commands.all(new Lodestone(new Shutdown()));
    Converters.register(program, new PrintWriter(Writer.nullWriter()));
    Random random = new Random(38);
    String letters =
        "a=b, http://[::1]:99999?x 99999999999999999999 GiB -1.5h30 12:61 ago %\\x\u0000";
    for (Completion command : Completion.ofProgram().all().toList()) {
      for (Completion.Word option : command.options()) {
        for (int i = 0; i < 6 && !option.name().equals("--config"); i++) {
          int from = random.nextInt(letters.length());
          int to = from + random.nextInt(letters.length() - from + 1);
          List<String> typed = new ArrayList<>(List.of(command.path().split(" ")));
          typed.set(0, option.name() + "=" + letters.substring(from, to));
          typed.add(typed.remove(0));
          try {
            program.parseArgs(typed.toArray(String[]::new));
          } catch (CommandLine.ParameterException e) {
            assertThat(e).hasMessageNotContaining("Exception");
          }
        }
      }
    }
  }

  @Test
  void examplesAreNotBroken() {
    CommandLine restore = group("restore", List.of());
    restore.setHelpFactory(HelpPage::new).setUsageHelpWidth(60);
    assertThat(restore.getUsageMessage())
        .contains("\n      --initial-cluster m1=http://10.0.0.1:2380 --data-dir /var/lib/etcd\n");
  }

  static List<String> groups() {
    return List.of("", "backup", "console", "inspect", "migrate", "replica", "restore");
  }

  /** The program itself where {@code name} is empty. */
  private static CommandLine group(String name, Collection<String> named) {
    List<String> arguments = new ArrayList<>(List.of(name, "--help"));
    arguments.addAll(named);
    CommandLine program =
        Commands.of(new Lodestone(new Shutdown()), arguments.toArray(String[]::new));
    return name.isEmpty() ? program : program.getSubcommands().get(name);
  }

  private static int options(CommandLine group, String command) {
    return group.getSubcommands().get(command).getCommandSpec().options().size();
  }
}
