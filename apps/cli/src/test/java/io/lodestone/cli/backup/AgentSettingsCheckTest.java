package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup agent --check}: what was written is seen to be what was meant, or is not. */
final class AgentSettingsCheckTest {
  @TempDir Path folder;

  private String[] check(String... lines) throws IOException {
    Path file = Files.write(folder.resolve("agent.yaml"), List.of(lines));
    return new String[] {"backup", "agent", "--check", "--config", file.toString()};
  }

  /** Meant as 02:30, and due in each hour. */
  @Test
  void theNextThreeTimesOfAScheduleAreShownInItsZone() throws Exception {
    JsonNode checked =
        Cli.report(
            check(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a}",
                "    repository: " + folder.resolve("repository"),
                "    keep: 7 bases, any point for 1 w",
                "    schedules: {base: 30 2 * * * ?, expire: {cron: 0 30 2 * * ?, time-zone:"
                    + " '+05:30'}}"));
    JsonNode schedules = checked.path("schedules");
    List<OffsetDateTime> hourly = next(schedules.get(0));
    assertThat(hourly).hasSize(3).allMatch(time -> time.getMinute() == 2 && time.getSecond() == 30);
    assertThat(Duration.between(hourly.get(0), hourly.get(2))).isEqualTo(Duration.ofHours(2));
    assertThat(next(schedules.get(1)))
        .hasSize(3)
        .allMatch(time -> time.getHour() == 2 && time.getMinute() == 30)
        .allMatch(time -> time.getOffset().equals(ZoneOffset.ofHoursMinutes(5, 30)));
    assertThat(checked.path("clusters").get(0).path("keep").asText())
        .isEqualTo("any point for 7 d, 7 bases");
  }

  private static List<OffsetDateTime> next(JsonNode schedule) {
    return Arrays.stream(schedule.path("next").asText().split(", ", -1))
        .map(OffsetDateTime::parse)
        .toList();
  }

  @Test
  void refusesUnsafeRetentionRule() throws Exception {
    String[] check =
        check(
            "clusters:",
            "  prod:",
            "    source: {endpoints: a}",
            "    repository: " + folder.resolve("repository"),
            "    keep: monthly for 12m");

    Cli.Outcome outcome = Cli.run(check);

    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("minutes or months");
  }

  @Test
  void aFolderThatCannotBeWrittenIsNamed() throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    Cli.Outcome outcome =
        Cli.run(
            check(
                "spool-directory: " + file.resolve("spool"),
                "clusters: {a: {source: {endpoints: a}, repository: /tmp}}"));
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err())
        .contains("spool-directory", file + " is not a directory", "hint:  create it");
  }

  @Test
  void aMistypedRepositoryIsNoFolder() throws Exception {
    Cli.Outcome outcome =
        Cli.run(check("clusters: {a: {source: {endpoints: a}, repository: 's3:/backups/prod'}}"));
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("agent.yaml:1:", "did you mean s3://backups/prod");
  }
}
