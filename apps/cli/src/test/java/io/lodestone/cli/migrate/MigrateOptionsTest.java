package io.lodestone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.Converters;
import io.lodestone.relocation.MigrationSpec;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.settings.Durations;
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

  private MigrationSpec read(String... arguments) {
    CommandLine line = command();
    line.parseArgs(arguments);
    MigrateOptions settings = line.<Holder>getCommand().settings;
    settings.complete(
        CommandAccess.resolverFor(line.getCommandSpec(), new SettingsLocation(Map.of(), folder)));
    return settings.migration().spec();
  }

  @Test
  void readsDefaultFileUnlessOptionsNameMigration() throws IOException {
    assertThat(read().toSettings()).isEmpty();
    Files.writeString(file(), "by-log: yes\n");
    assertThat(read("--timeout=1m").toSettings()).containsOnlyKeys("by-log", "timeout");
    for (String option : List.of("--dir=a", "--endpoints=a", "--to-endpoints=a")) {
      assertThat(read(option).method().byLog()).as(option).isFalse();
    }
  }

  @Test
  void prefersOptionsOnEitherSideOfFile() throws IOException {
    Files.writeString(file(), "by-log: true\npatience: 1m\nhosts: [a, b]\nfence: auth\n");
    assertThat(
            read("--timeout=2m", "--config=" + file(), "--by-log=false", "--hosts=c").toSettings())
        .isEqualTo(
            Map.of(
                "timeout",
                Durations.text(Duration.ofMinutes(2)),
                "hosts",
                List.of("c"),
                "fence",
                "auth"));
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
        Map<String, Object> ofOption = read("--" + name + "=" + value).toSettings();
        Files.writeString(file(), name + ": " + value + "\n");
        assertThat(read().toSettings()).containsOnlyKeys(name).isEqualTo(ofOption);
      }
    }
  }
}
