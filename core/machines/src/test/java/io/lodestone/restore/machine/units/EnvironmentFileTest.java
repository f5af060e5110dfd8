package io.lodestone.restore.machine.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class EnvironmentFileTest {
  private static final String UNIT = "/etc/systemd/system/etcd.service";

  /** It reads files with systemd's parser, and prints their variables. */
  private static final Path GENERATOR =
      Path.of("/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator");

  @TempDir Path folder;

  @Test
  void findsDataDirectoryOnSecondLineOfValue() throws Exception {
    FolderMachine host = new FolderMachine(folder);
    host.unit(UNIT, "EnvironmentFile=/etc/etcd.env", "ExecStart=/usr/bin/etcd $FLAGS");
    host.write("/etc/etcd.env", "FLAGS=\"--name s1\n  --data-dir /var/lib/etcd\"\n");

    MemberDescription member = new InstallationFinder(host.machine).describe(Optional.empty());

    assertThat(member.launch().command())
        .containsExactly("/usr/bin/etcd", "--name", "s1", "--data-dir", "/var/lib/etcd");
  }

  @Test
  void readsAndKeepsFilesOfWildcardInOrder() throws Exception {
    FolderMachine host = new FolderMachine(folder);
    host.unit(UNIT, "EnvironmentFile=-/etc/db/*.env", "ExecStart=/usr/bin/etcd");
    host.write("/etc/db/b.env", "ETCD_DATA_DIR=/second");
    host.write("/etc/db/a.env", "ETCD_DATA_DIR=/first");
    host.write("/etc/db/c.env.old", "ETCD_DATA_DIR=/old");
    host.write("/etc/db/.hidden.env", "ETCD_WAL_DIR=/hidden");

    MemberDescription member = new InstallationFinder(host.machine).describe(Optional.empty());

    assertThat(member.installation().dataDirectory()).isEqualTo("/second");
    assertThat(member.files()).containsExactly("/etc/db/a.env", "/etc/db/b.env", UNIT);
  }

  static Stream<Arguments> examples() {
    return Stream.of(
        arguments(" A = one two \r\nB=\r\n", Map.of("A", "one two", "B", "")),
        arguments("A=one\\\ntwo", Map.of("A", "onetwo")),
        arguments("A='one\n# two\nB=3'", Map.of("A", "one\n# two\nB=3")),
        arguments("A=\"\\$x \\n\" 'y'", Map.of("A", "$x \\ny")),
        arguments("A=it's \"so\" # here", Map.of("A", "it's \"so\" # here")),
        arguments("A=\"never closed\nB=2", Map.of("A", "never closed\nB=2")),
        arguments("# A=1\\\nB=2\n;C=3", Map.of("B", "2")),
        arguments("export A=1\n1B=2\n\uFEFFC=3\nD\nE=4\nE=5", Map.of("E", "5")));
  }

  @ParameterizedTest
  @MethodSource("examples")
  void followsRulesOfSystemd(String text, Map<String, String> variables) {
    assertThat(EnvironmentFile.parse(text)).isEqualTo(variables);
  }

  @Test
  void readsBackAnyValueInEachStyleOfQuoting() {
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      Map<String, String> variables = new HashMap<>();
      StringBuilder text = new StringBuilder();
      for (int line = 0; line < 4; line++) {
        String name = "V" + random.nextInt(4);
        String value = randomText(random, "ab \t\n\r\"'\\$`#;=é");
        variables.put(name, value);
        text.append(pick(random, "", "\n", " \t", "# it's\n", "; V0=\"\r\n", "no value\n"))
            .append(name)
            .append(pick(random, "=", " = "))
            .append(quoted(random, value))
            .append(pick(random, "\n", "\r\n", " \n"));
      }
      assertThat(EnvironmentFile.parse(text.toString())).as("seed %s", seed).isEqualTo(variables);
    }
  }

  private static String quoted(Random random, String value) {
    int style = random.nextInt(3);
    if (style == 0 && !value.contains("'")) {
      return "'" + value + "'";
    }
    if (style == 1 && !value.contains("\n") && !value.contains("\r")) {
      return value.replaceAll("[ \t\"'\\\\]", "\\\\$0").replace("a", "a\\\n");
    }
    return '"' + value.replaceAll("[\"\\\\$`]", "\\\\$0").replace("a", "a\\\n") + '"';
  }

  /** The generator expands {@code $} and drops empty values, so neither is compared. */
  @Test
  @EnabledIf("hasSystemd")
  void agreesWithSystemdOnRandomText() throws Exception {
    Path files = Files.createDirectory(folder.resolve("environment.d"));
    Map<String, String> parsed = new HashMap<>();
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      StringBuilder text = new StringBuilder();
      for (int line = 0; line < 4; line++) {
        text.append(pick(random, "", "", "", " ", "#", "=", "export ", "\uFEFF"))
            .append("SEED_" + seed + "_" + line)
            .append(pick(random, "=", "=", " = ", ""))
            .append(randomText(random, "-- \t\n\r\"\"'\\`#;=é"))
            .append(pick(random, "\n", "\n", "\r\n", ""));
      }
      // Releases differ on a comment that ends in a backslash.
      if (!Pattern.compile("[#;].*\\\\[\r\n]").matcher(text).find()) {
        Files.writeString(files.resolve(seed + ".conf"), text);
        parsed.putAll(EnvironmentFile.parse(text.toString()));
      }
    }
    parsed.values().removeIf(String::isEmpty);

    assertThat(parsed).hasSizeGreaterThan(500).containsExactlyInAnyOrderEntriesOf(askSystemd());
  }

  static boolean hasSystemd() {
    return Files.isExecutable(GENERATOR);
  }

  private Map<String, String> askSystemd() throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(GENERATOR.toString()).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("XDG_CONFIG_HOME", folder.toString());
    Process generator = builder.start();
    String output = new String(generator.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(generator.waitFor()).isZero();
    return output
        .lines()
        .filter(line -> line.startsWith("SEED_"))
        .map(line -> List.of(line.split("=", 2)))
        .filter(pair -> !pair.get(1).isEmpty())
        .collect(Collectors.toMap(pair -> pair.get(0), pair -> unquoted(pair.get(1))));
  }

  private static String unquoted(String printed) {
    return printed.startsWith("\"")
        ? printed.substring(1, printed.length() - 1).replace("\\`", "`").translateEscapes()
        : printed;
  }

  private static String randomText(Random random, String alphabet) {
    return random
        .ints(random.nextInt(10), 0, alphabet.length())
        .mapToObj(index -> alphabet.substring(index, index + 1))
        .collect(Collectors.joining());
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
