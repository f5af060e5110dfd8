package io.lodestone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.Harm;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.Converters;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;

/** Reads a migration's settings from its options and its file. Nothing connects. */
final class MigrateOptionsTest {
  @TempDir Path folder;

  @Command
  private static final class Holder {
    @Mixin private final MigrateOptions settings;

    Holder(Path defaultFile) {
      settings = new MigrateOptions(Optional.of(defaultFile));
    }
  }

  private Path file() {
    return folder.resolve("migration.yaml");
  }

  private CommandLine command() {
    CommandLine line =
        new CommandLine(new Holder(file())).setCaseInsensitiveEnumValuesAllowed(true);
    Converters.register(line, new PrintWriter(Writer.nullWriter()));
    return line;
  }

  private MigrateOptions parse(String... arguments) {
    CommandLine line = command();
    line.parseArgs(arguments);
    MigrateOptions settings = line.<Holder>getCommand().settings;
    settings.complete(
        CommandAccess.resolverFor(line.getCommandSpec(), new SettingsLocation(Map.of(), folder)));
    return settings;
  }

  private Map<String, Object> read(String... arguments) {
    MigrateOptions options = parse(arguments);
    return options.toSettings(options.source.given());
  }

  @Test
  void readsDefaultFileUnlessOptionsNameMigration() throws IOException {
    assertThat(read()).isEmpty();
    Files.writeString(file(), "by-log: yes\n");
    assertThat(read("--timeout=1m")).containsOnlyKeys("by-log", "timeout");
    for (String option : List.of("--dir=a", "--endpoints=a", "--to-endpoints=a")) {
      assertThat(parse(option).values.byLog()).as(option).isFalse();
    }
  }

  @Test
  void prefersOptionsOnEitherSideOfFile() throws IOException {
    Files.writeString(file(), "by-log: true\npatience: 1m\nhosts: [a, b]\nfence: auth\n");
    assertThat(read("--timeout=2m", "--config=" + file(), "--by-log=false", "--hosts=c"))
        .isEqualTo(
            Map.of(
                "timeout",
                Duration.ofMinutes(2),
                "hosts",
                List.of("c"),
                "fence",
                FenceKind.AUTH,
                "by-log",
                false));
  }

  @Test
  void prefersSwitchToFileAndAcceptsHarmsOfBoth() throws IOException {
    Files.writeString(file(), "late-seed: false\naccept: two-lock-holders\n");
    MigrateOptions options = parse("--late-seed", "--accept=lost-writes");

    assertThat(options.values.lateSeed()).isTrue();
    assertThat(options.consent().accepted())
        .containsExactlyInAnyOrder(Harm.Kind.TWO_LOCK_HOLDERS, Harm.Kind.LOST_WRITES);
  }

  @Test
  void listsEveryMistakeOfFileWithItsLine() throws IOException {
    Files.writeString(
        file(),
        "timeout: soon\nhash: never\nacept: x\naccept: [all]\ncutover-when-steady: maybe\n");

    assertThatThrownBy(() -> parse("--timeout=1m"))
        .isInstanceOfSatisfying(
            InvalidConfigException.class,
            e ->
                assertThat(e.hint())
                    .containsSubsequence(
                        ":1:10: timeout: 'soon'",
                        ":2:7: hash: 'never' must be one of",
                        ":3:1: unknown setting 'acept'; did you mean 'accept'?",
                        ":4:10: accept: expected one of",
                        ":5:22: cutover-when-steady"));
  }

  @Test
  void passesFileToJob() throws IOException {
    Files.writeString(
        file(),
        "{endpoints: a, to-endpoints: b, to-running: yes, lease-grace: 1m, copy-users: no, keep-way-back: on, cutover-command: '-x \"${A}\" @b'}");
    MigrationOptions job = parse().builder().options();

    assertThat(job.settings().leaseGrace()).hasMinutes(1);
    assertThat(job.settings().keepsUsers()).isTrue();
    assertThat(job.settings().keepRollback()).isTrue();
    assertThat(job.settings().hooks().cutover()).contains("-x \"${A}\" @b");
    assertThat(job.commandDirectory()).contains(folder);
    assertThat(parse("--retire-command=true").builder().options().commandDirectory()).isEmpty();
  }

  @Test
  void readsAndWritesEveryOptionAsSettingOfSameName() throws IOException {
    Map<String, String> examples =
        Map.of(
            "TIME",
            "90s",
            "HOW",
            "hook",
            "WHEN",
            "after-cutover",
            "HOST:PORT",
            "127.0.0.1:1234",
            "HARM",
            "two-lock-holders");
    for (OptionSpec option : command().getCommandSpec().options()) {
      String name = option.names()[0].substring(2);
      if (!List.of("config", "password").contains(name)) {
        String value =
            option.typeInfo().isBoolean()
                ? "true"
                : examples.getOrDefault(option.paramLabel(), "/example");
        Files.deleteIfExists(file());
        Map<String, Object> ofOption = read("--" + name + "=" + value);
        Files.writeString(file(), name + ": " + value + "\n");
        assertThat(read()).containsOnlyKeys(name).isEqualTo(ofOption);
      }
    }
  }
}
