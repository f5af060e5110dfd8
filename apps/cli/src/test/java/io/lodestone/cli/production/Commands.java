package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.cli.Cli;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs Lodestone's commands with one set of options, such as those that name a cluster. */
record Commands(List<String> options) {
  static Commands with(String... options) {
    return new Commands(List.of(options));
  }

  static Commands against(ProductionCluster cluster) {
    return with("--endpoints=" + String.join(",", cluster.endpoints()), "--command-timeout=30s")
        .and(cluster.tlsFlags("--"));
  }

  Commands and(List<String> more) {
    return new Commands(Stream.concat(options.stream(), more.stream()).toList());
  }

  /** Runs a command, such as {@code "backup get"}, and fails unless it ends with 0. */
  Cli.Outcome run(String command, String... more) {
    Cli.Outcome outcome = attempt(command, more);
    assertThat(outcome.exitCode()).as("%s%s", outcome.err(), outcome.out()).isZero();
    return outcome;
  }

  Cli.Outcome attempt(String command, String... more) {
    return Cli.run(arguments(command, more));
  }

  JsonNode report(String command, String... more) throws IOException {
    return new ObjectMapper().readTree(and(List.of("--output=json")).run(command, more).out());
  }

  ChildProcess start(Path log, String command, String... more) throws IOException {
    return Cli.start(log, arguments(command, more));
  }

  /** Waits until the repository that the options name has this revision. */
  void awaitBackupOf(long revision) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () ->
                assertThat(report("backup describe").path("lastRevision").asLong())
                    .isGreaterThanOrEqualTo(revision));
  }

  String[] arguments(String command, String... more) {
    return Stream.of(List.of(command.split(" ")), options, List.of(more))
        .flatMap(List::stream)
        .toArray(String[]::new);
  }
}
