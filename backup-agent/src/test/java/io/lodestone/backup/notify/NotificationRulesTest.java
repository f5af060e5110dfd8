package io.lodestone.backup.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.metrics.Notice;
import io.lodestone.backup.status.MachineFinding;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Those who use Prometheus learn of everything that the agent notifies of. */
final class NotificationRulesTest {
  private static final Path DOCS = Path.of("..", "docs");

  /** Returns, for each kind of notification, a pattern for the series that shows it. */
  private static Map<String, String> seriesByKind() {
    Map<String, String> series = new LinkedHashMap<>();
    for (Alerts.Kind kind : Alerts.Kind.values()) {
      series.put(
          kind.label(),
          switch (kind) {
            case BEHIND -> "recovery_point_seconds";
            case DISK_RESERVE -> "disk_low";
            case INSPECTION -> "inspection_findings";
          });
    }
    series.put("task_NAME", "task_failing");
    Stream.of(BackupVerdict.Kind.values())
        .filter(BackupVerdict.Kind::isAudited)
        .filter(BackupVerdict.Kind::isProblem)
        .forEach(kind -> series.put(kind.label(), selector("backup_finding", kind.label())));
    Stream.of(MachineFinding.Kind.values())
        .filter(MachineFinding.Kind::isProblem)
        .forEach(kind -> series.put(kind.label(), selector("machine_finding", kind.label())));
    Stream.of(Notice.values())
        .forEach(
            kind -> series.put(kind.label(), selector("notice_timestamp_seconds", kind.label())));
    return series;
  }

  private static String selector(String metric, String kind) {
    return metric + "\\{kind=~?\"([a-z_]+\\|)*" + kind + "[|\"]";
  }

  @Test
  void everyNotificationHasRuleAndRemedy() throws IOException {
    String rules = Files.readString(DOCS.resolve("examples/agent/alerts.yaml"));
    String remedies = Files.readString(DOCS.resolve("reference/alerts.md"));
    seriesByKind()
        .forEach(
            (kind, series) -> {
              assertThat(rules).as(kind).containsPattern("lodestone_agent_" + series);
              assertThat(remedies).contains("`" + kind + "`");
            });
  }

  @Test
  void dashboardBeginsWithVerdictAndOverlooksOnlyWarnings() throws IOException {
    String dashboard = Files.readString(DOCS.resolve("examples/agent/dashboard.json"));
    assertThat(dashboard).containsPattern("\"panels\": \\[[^\\[]*?\"title\": \"Can I restore\\?\"");

    Matcher overlooked = Pattern.compile("kind!~\\\\\"([a-z_|]+)").matcher(dashboard);
    assertThat(overlooked.find()).isTrue();
    assertThat(overlooked.group(1).split("\\|", -1))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(BackupVerdict.Kind.values())
                .filter(kind -> kind.isAudited() && !kind.isProblem())
                .map(BackupVerdict.Kind::label)
                .toList());
  }
}
