package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the tutorial's {@code sh} blocks into a shell, and compares the output with the page.
 * {@code -Dlodestone.update=true} rewrites the output on the page.
 */
@Tag("slow")
final class TutorialTest {
  /** The groups are what to wait for, the commands, and their output. */
  private static final Pattern STEP =
      Pattern.compile(
          "(?ms)(?:^<!-- repeat until: ([^\n]+) -->\n)?^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?");

  /**
   * The agent's machine and build, ages, and ids or amounts with their units. Plain numbers of up
   * to three digits must agree.
   */
  private static final Pattern VARYING =
      Pattern.compile(
          "(?<=agent on )\\S+|(?<=: writing, ).*(?=, last seen)|just now|\\d+ \\w+ ago|[\\d.,]+ (ms|s|B|KiB|MiB)\\b|(?=\\S*\\d)\\S{4,}");

  /** Lines that depend on the machine's speed, or on what ran there before. */
  private static final Pattern OCCASIONAL =
      Pattern.compile(
          "(?m)^(waiting|deleted temporary files|hint:  only root|hint:  that user) .*\n");

  @TempDir Path folder;

  /** What the page says, and what this test uses in its place. */
  private final BiMap<String, String> places = HashBiMap.create();

  @Test
  void printsWhatThePageShows() throws IOException {
    places.put("/home/you", folder.toString());
    places.put("/usr/bin/etcd", EtcdRelease.of("3.5").etcd().toString());
    for (String port : List.of("23791", "23792", "23801", "23802")) {
      places.put(port, Integer.toString(FreePorts.take()));
    }
    ManualPage page = ManualPage.named("tutorial.md");
    String actual;
    try (ShellSession shell = new ShellSession(folder, environment())) {
      actual = follow(page.text(), shell);
    }
    assertThat(folder.resolve("tutorial/default.migration/journal"))
        .content()
        .contains("\"outcome\":\"DONE\"");
    if (Boolean.getBoolean("lodestone.update")) {
      Files.writeString(page.file(), actual);
    } else {
      assertThat(stableLines(actual)).containsExactlyElementsOf(stableLines(page.text()));
    }
  }

  /** The members have left the shell, so a failed run would leave them behind. */
  @AfterEach
  void stopMembers() throws IOException {
    for (String name : List.of("old", "new")) {
      Path pid = folder.resolve("tutorial/" + name + ".pid");
      if (Files.exists(pid)) {
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
            .filter(
                process -> process.info().commandLine().orElse("").contains("etcd --name " + name))
            .ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  /** Returns the page with this run's output. */
  private String follow(String page, ShellSession shell) throws IOException {
    StringBuilder rewritten = new StringBuilder();
    int copied = 0;
    for (MatchResult step : STEP.matcher(page).results().toList()) {
      String commands = replace(step.group(2), places);
      ShellSession.Result result =
          step.group(1) == null
              ? shell.run(commands)
              : repeat(shell, commands, Pattern.compile(step.group(1)));
      assertThat(result.failures()).as(result.output()).isEmpty();
      if (step.group(3) != null) {
        String output = OCCASIONAL.matcher(result.output()).replaceAll("");
        rewritten.append(page, copied, step.start(3)).append(replace(output, places.inverse()));
        copied = step.end(3);
      }
    }
    return rewritten.append(page.substring(copied)).toString();
  }

  private static ShellSession.Result repeat(ShellSession shell, String commands, Pattern awaited) {
    return await(commands)
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> shell.run(commands),
            result -> result.failures().isEmpty() && awaited.matcher(result.output()).find());
  }

  private Map<String, String> environment() throws IOException {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    String java =
        JavaProgram.command(Lodestone.class, List.of("-Xmx256m")).stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path launcher =
        Files.writeString(bin.resolve("lodestone"), "#!/bin/sh\nexec " + java + " \"$@\"\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    return Map.of(
        "PATH",
        bin + ":" + EtcdRelease.of("3.5").etcd().getParent() + ":" + System.getenv("PATH"),
        "HOME",
        folder.toString(),
        "TZ",
        "UTC",
        "LC_ALL",
        "C.UTF-8",
        "AWS_EC2_METADATA_DISABLED",
        "true");
  }

  private static String replace(String text, Map<String, String> replacements) {
    return Pattern.compile(
            replacements.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")))
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replacements.get(found.group())));
  }

  private static List<String> stableLines(String text) {
    return VARYING.matcher(text).replaceAll("#").replaceAll(" +", " ").lines().toList();
  }
}
