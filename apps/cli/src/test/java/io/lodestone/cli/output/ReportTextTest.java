package io.lodestone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ReportTextTest {
  private static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");
  private static final String HINT = "run: lodestone restore --repository s3://backups/prod --at 7";

  private final Report facts =
      new Report()
          .fact("intact", true)
          .fact("revision", 1234567)
          .fact("compactRevision", -1)
          .fact("stateOf", NOW.minusSeconds(600).minusNanos(123))
          .fact("bytes", new Report.Size(1536))
          .fact("estimatedSeconds", 795.5435275681949)
          .list("gaps");

  private final Report findings =
      new Report()
          .row(
              "findings",
              "key",
              ByteString.copyFromUtf8("/config/a key with blanks"),
              "seen",
              "it is written more often than all the other keys together",
              "hint",
              HINT);

  @Test
  void omitsDetailsAndZeroCountsOnlyFromText() {
    Report report = new Report().detail("lineage", "7-1").count("created", 2).count("deleted", 0);

    assertThat(report.text(NOW, 80)).isEqualTo("created  2\n");
    assertThat(report.tree()).hasToString("{\"lineage\":\"7-1\",\"created\":2,\"deleted\":0}");
  }

  @Test
  void factsHaveUnitsAndAges() {
    assertThat(facts.text(NOW, 80))
        .isEqualTo(
            """
            intact          yes
            revision        1234567
            compacted at    none
            state as of     2026-11-01T11:49:59Z (10 minutes ago)
            size            1.5 KiB
            estimated time  13 min

            gaps: none
            """);
  }

  @Test
  void jsonHasTheExactValues() {
    assertThat(facts.tree().toString())
        .isEqualTo(
            "{\"intact\":true,\"revision\":1234567,\"compactRevision\":-1,"
                + "\"stateOf\":\"2026-11-01T11:49:59.999999877Z\",\"bytes\":1536,"
                + "\"estimatedSeconds\":795.5435275681949,\"gaps\":[]}");
  }

  @Test
  void wrapsSentencesButNotKeysOrCommands() {
    assertThat(findings.text(NOW, 60).lines())
        .containsExactly(
            "KEY                        FINDING",
            "/config/a key with blanks  it is written more often than all",
            "                           the other keys together",
            "  hint: run:",
            "        " + HINT.replace("run: ", ""));
  }

  @Test
  void printsLastColumnBelowEachRowIfOnlyThatDoesNotFit() {
    String path = "/var/lib/etcd with blanks/lodestone-recover-1";
    Report members =
        new Report()
            .row("members", "host", "cp1", "proved", true, "aside", path)
            .row("members", "host", "cp2", "proved", false, "aside", "");

    assertThat(members.text(NOW, 40).lines())
        .containsExactly("HOST  PROVED", "cp1   yes", "  old data: " + path, "cp2   no");
  }

  @Test
  void indentsRestOfEachSentenceInList() {
    Report steps =
        new Report()
            .row("steps", "skippedStep", "copy the key before you give up that machine")
            .row("steps", "skippedStep", "restart the members");

    assertThat(steps.text(NOW, 30).lines())
        .containsExactly(
            "LEFT TO DO",
            "copy the key before you give",
            "  up that machine",
            "restart the members");
  }

  @Test
  void aRowThatCannotFitBecomesABlock() {
    assertThat(findings.text(NOW, 40).lines())
        .containsExactly(
            "  key      /config/a key with blanks",
            "  finding  it is written more often than",
            "           all the other keys together",
            "  hint     run:",
            "           " + HINT.replace("run: ", ""));
  }

  @Test
  void withoutATerminalEachRowIsOneLine() {
    assertThat(findings.text(NOW, Integer.MAX_VALUE).lines()).hasSize(3);
  }

  @Test
  void aRestorableRangeIsRoundedInwards() {
    Report range =
        new Report().fact("fromTime", NOW.minusMillis(9500)).fact("toTime", NOW.minusMillis(4500));

    assertThat(range.text(NOW, 80))
        .contains("from  2026-11-01T11:59:51Z", "to    2026-11-01T11:59:55Z");
  }
}
