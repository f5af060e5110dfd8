package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lodestone.testkit.InstalledShells;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the shells themselves complete. */
@Tag("slow")
final class CompletionTest {
  /** Shows what was typed once it is complete, a word in brackets each. */
  private static final String SHOW = "lodestone() { printf '<%s>' \"$@\"; echo; }\n";

  @TempDir Path folder;

  @BeforeEach
  void write() throws IOException {
    for (CompletionScript shell : CompletionScript.values()) {
      Cli.Outcome printed = Cli.run("completion", shell.toString());
      assertThat(printed.exitCode()).isZero();
      Files.writeString(folder.resolve("completion." + shell), printed.out());
    }
    Files.writeString(folder.resolve("agent settings.yaml"), "");
  }

  @Test
  void bashCompletesCommandsOptionsValuesAndFiles() throws Exception {
    String shell = program("bash") + " --norc --noprofile -i";
    checkTyping(shell, "source completion.bash\n" + SHOW);
  }

  /** Not every user has switched completion on: Debian does not. */
  @ParameterizedTest
  @ValueSource(strings = {"autoload -U compinit && compinit -u -D\n", ""})
  void zshCompletesCommandsOptionsValuesAndFiles(String begin) throws Exception {
    checkTyping(program("zsh") + " -f -i", begin + "source completion.zsh\n" + SHOW);
  }

  /** Types into a terminal, with the tab key. */
  private void checkTyping(String shell, String begin) throws Exception {
    Path screen = folder.resolve("screen");
    ProcessBuilder terminal = new ProcessBuilder("script", "-qfec", shell, "/dev/null");
    terminal.environment().putAll(Map.of("TERM", "xterm", "ZDOTDIR", folder.toString()));
    terminal.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(screen.toFile());
    Process typed = terminal.start();
    try (Writer keys = typed.outputWriter(StandardCharsets.UTF_8)) {
      keys.write(begin);
      keys.write("lodestone back\tage\t--conf\tagent\\ set\t\n");
      keys.write("lodestone backup get --keys-\t--output js\t\n");
      keys.write("lodestone store --data-d\tx\n");
      keys.flush();
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () ->
                  assertThat(screen)
                      .content()
                      .containsPattern("<backup><agent><--config=?>?<?agent settings.yaml>")
                      .contains("<backup><get><--keys-only><--output><json>")
                      .containsPattern("<store><--data-dir=?>?<?x>"));
      keys.write("exit\n");
    } finally {
      typed.destroy();
      typed.waitFor();
    }
  }

  @Test
  void fishCompletesCommandsOptionsValuesAndFiles() throws Exception {
    String shell = program("fish").toString();
    for (List<String> typed :
        List.of(
            List.of("lodestone back", "backup"),
            List.of("lodestone backup age", "agent"),
            List.of("lodestone backup agent --conf", "--config"),
            List.of("lodestone backup agent --config agent", "agent settings.yaml"),
            List.of("lodestone backup get --output js", "json"),
            List.of("lodestone store --data-d", "--data-dir"))) {
      String ask = "source completion.fish; complete -C '" + typed.get(0) + "'";
      ProcessBuilder fish = new ProcessBuilder(shell, "--no-config", "-c", ask);
      Process running = fish.directory(folder.toFile()).redirectErrorStream(true).start();
      String offered = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(offered.lines().map(line -> line.split("\t", 2)[0]))
          .as(typed.get(0))
          .containsExactly(typed.get(1));
    }
  }

  private static Path program(String shell) {
    Optional<Path> found = InstalledShells.find(shell);
    assumeTrue(found.isPresent(), shell + " is missing: ./check unpacks it from conda-forge");
    return found.get();
  }
}
