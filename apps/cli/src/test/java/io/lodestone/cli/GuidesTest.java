package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.cli.ctl.CtlBackups;
import io.lodestone.cli.migrate.MigrateOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.console.config.ConsoleConfigFile;
import io.lodestone.ctl.Ctl;
import io.lodestone.ctl.StreamHost;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.CommandStyle;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.ctl.command.CtlSession;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * The program accepts every command line and settings file that the manual shows. Nothing is run;
 * {@link GuidesRunTest} does that.
 */
final class GuidesTest {
  private static final Pattern SECRET_FILE = Pattern.compile("-file: /etc/lodestone/([\\w.-]+)");
  private static final Pattern AGENT_SETTINGS = Pattern.compile("(?m)^(clusters|console):");
  private static final Pattern MIGRATION_SETTINGS = Pattern.compile("(?m)^to-endpoints:");

  /** What the examples of the section {@code console} take for granted. */
  private static final String CLUSTERS =
      """
      defaults: {source: {endpoints: 10.0.0.1:2379}, repository: s3://backups/all}
      clusters: {prod: {}, staging: {}}
      """;

  /** Stands in for {@code /etc/lodestone} and the working directory. */
  @TempDir static Path folder;

  @BeforeAll
  static void writeTheFilesThatCommandsName() throws IOException {
    Files.writeString(
        folder.resolve("agent.yaml"),
        ManualPage.named("guides/backup-agent.md").blockWith("# agent.yaml").code());
    Files.writeString(
        folder.resolve("migration.yaml"),
        ManualPage.named("guides/migrate.md").blockWith("# migration.yaml").code());
  }

  @ParameterizedTest
  @MethodSource("pagesWithCommands")
  void everyCommandLineIsAccepted(ManualPage page) {
    assertThat(commands(page))
        .allSatisfy(line -> assertThatCode(() -> parse(line)).doesNotThrowAnyException());
  }

  @Test
  void acceptsExamplesOfShortHelp() {
    for (String page : ShortHelp.pages().values()) {
      assertThat(new ManualPage.Block("", page.split("Examples:", 2)[1].stripIndent()).commands())
          .hasSizeBetween(2, 3)
          .allSatisfy(line -> assertThatCode(() -> parse(line)).doesNotThrowAnyException());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup lost",
        "backup get /a --no-such-flag",
        "backup expire --keep sometimes",
        "store --no-such-flag=1",
        "replica --no-such-flag=1",
        "ctl get /a --no-such-flag"
      })
  void aWrongLineWouldBeNoticed(String line) {
    assertThatThrownBy(() -> parse(List.of(Cli.words(line))))
        .hasMessageFindingMatch("lost|no-such-flag|sometimes");
  }

  @Test
  void everySettingsFileIsAccepted() throws IOException {
    List<String> files =
        ManualPage.all().stream()
            .flatMap(page -> page.blocks().stream())
            .filter(block -> block.language().equals("yaml"))
            .map(ManualPage.Block::code)
            .toList();
    assertThat(files)
        .filteredOn(AGENT_SETTINGS.asPredicate())
        .isNotEmpty()
        .allSatisfy(GuidesTest::readAgentSettings);
    assertThat(files)
        .filteredOn(MIGRATION_SETTINGS.asPredicate())
        .isNotEmpty()
        .allSatisfy(yaml -> MigrateOptions.read(write(yaml)));
  }

  /** {@code DocumentedPolicyTest} tries the policy of the storage guide on a server. */
  @Test
  void setupGuideShowsTheTestedPolicy() {
    assertThat(ManualPage.named("guides/setup.md").blockWith("s3:PutObject"))
        .isEqualTo(ManualPage.named("guides/storage.md").blockWith("s3:PutObject"));
  }

  static Stream<ManualPage> pagesWithCommands() throws IOException {
    return ManualPage.all().stream().filter(page -> !commands(page).isEmpty());
  }

  private static List<List<String>> commands(ManualPage page) {
    return page.blocks().stream()
        .filter(block -> !block.language().equals("text"))
        .flatMap(block -> block.commands().stream())
        .toList();
  }

  private static void readAgentSettings(String yaml) throws IOException {
    String whole = yaml.startsWith("console:") ? CLUSTERS + yaml : yaml;
    try {
      new ConsoleConfigFile(write(whole), Map.of(), MigrateOptions::read).read();
    } catch (InvalidConfigException e) {
      throw new AssertionError(e.hint(), e);
    }
  }

  /** Writes a settings file, and the secrets that it names or abbreviates. */
  private static Path write(String yaml) throws IOException {
    Files.writeString(folder.resolve("default.keyset.json"), Keyset.generate().toJson());
    for (String name : SECRET_FILE.matcher(yaml).results().map(file -> file.group(1)).toList()) {
      Files.writeString(folder.resolve(name), "https://example.com/secret\n");
    }
    return Files.writeString(
        folder.resolve("shown.yaml"),
        yaml.replace("/etc/lodestone/", folder + "/").replace("$10$...", "$10$" + "a".repeat(53)));
  }

  private static void parse(List<String> line) throws IOException {
    if (line.get(0).equals("ctl")) {
      parseCtl(line.subList(1, line.size()));
      return;
    }
    String[] arguments = line.stream().map(GuidesTest::inFolder).toArray(String[]::new);
    PrintWriter err = new PrintWriter(Writer.nullWriter());
    Lodestone lodestone = new Lodestone(new Shutdown(), new SettingsLocation(Map.of(), folder));
    CommandLine program = Commands.of(lodestone, arguments).setErr(err);
    program.setCaseInsensitiveEnumValuesAllowed(true);
    Converters.register(program, err);
    ParseResult parsed = program.parseArgs(arguments);
    lodestone.resolve(parsed);
    // A store and a replica leave etcd's flags to the server.
    if (parsed.hasSubcommand() && !parsed.subcommand().unmatched().isEmpty()) {
      StoreConfig.read(parsed.subcommand().unmatched(), Map.of());
    }
  }

  private static String inFolder(String word) {
    if (word.equals("default")) {
      return "prod"; // The example settings have this name for the cluster of init.
    }
    String name = word.replace("/etc/lodestone/", "");
    return name.matches("(agent|migration)\\.yaml") ? folder.resolve(name).toString() : word;
  }

  private static void parseCtl(List<String> arguments) throws IOException {
    OutputStream nowhere = OutputStream.nullOutputStream();
    CtlHost host =
        new StreamHost(
            InputStream.nullInputStream(), nowhere, nowhere, Map.of(), folder, Optional.empty());
    try (CtlSession session = CtlSession.open(new CtlBackups())) {
      new CommandRunner(Ctl.commands(), host, session, CommandStyle.ETCDCTL)
          .parse(arguments.stream().map(ByteString::copyFromUtf8).map(Argument::of).toList());
    }
  }
}
