package io.lodestone.backup.status;

import static io.lodestone.repository.files.AgentReport.State.FAILING;
import static io.lodestone.repository.files.AgentReport.State.STANDBY;
import static io.lodestone.repository.files.AgentReport.State.STOPPED;
import static io.lodestone.repository.files.AgentReport.State.WRITING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.BuildInfo;
import io.lodestone.repository.files.AgentReport;
import io.lodestone.repository.files.AgentReports;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AgentStatusTest {
  private static final Instant NOW = Instant.parse("2026-03-02T06:00:00Z");

  @TempDir Path folder;
  private AgentReports reports;

  @BeforeEach
  void reportWriter() throws IOException {
    reports = new AgentReports(ObjectStores.open(folder.toString()), Keyset.generate(), 7);
    report("cp1", "m1", WRITING, Duration.ZERO);
  }

  @Test
  void reportsStoppedAndSilentAgentsAsMissing() throws IOException {
    report("cp2", "m2", STOPPED, Duration.ZERO);
    report("cp3", "m3", STANDBY, Duration.ofMinutes(14));
    assertThat(warnings()).singleElement().asString().startsWith("the agent on cp2 is missing");

    report("cp3", "m3", STANDBY, Duration.ofMinutes(16));
    assertThat(warnings()).hasSize(2).last().asString().startsWith("the agent on cp3 is missing");
  }

  @Test
  void missesNoAgentOfRetiredOrReplacedMachine() throws IOException {
    report("retired", "former", STOPPED, Duration.ofHours(1));
    report("replaced", "m1", STANDBY, Duration.ofHours(1));
    report("forgotten", "m2", STANDBY, Duration.ofDays(8));

    assertThat(warnings()).isEmpty();
    assertThat(status().agents())
        .map(agent -> agent.report().host())
        .containsExactly("cp1", "replaced", "retired");
  }

  @Test
  void namesFailureAndDifferences() throws IOException {
    report("cp2", "m2", FAILING, Duration.ZERO);
    // This is the stored form, which later builds have to read.
    String json =
        """
        {"host":"cp0","member":"m3","build":{"version":"0.2.0","commit":"abc"},"started":"2026-03-01T06:00:00Z",\
        "keyId":2,"settings":[{"name":"keep","value":"2 bases"}],"state":"STANDBY","at":"2026-03-02T06:00:00Z"}""";
    String name = "requests/7/agents/any";
    reports
        .store()
        .overwrite(
            name,
            SealedObject.inspection(reports.cipher(), name, ByteString.copyFromUtf8(json)).bytes());

    assertThat(warnings())
        .containsExactly(
            "the agent on cp0 differs from that on cp1 in its build, key, setting 'keep'",
            "the agent on cp2 fails: wrong password");
  }

  @Test
  void hidesReportsAndRefusesForgedOne() throws IOException {
    String name = reports.names().get(0);
    assertThat(name + Files.readString(folder.resolve(name), StandardCharsets.ISO_8859_1))
        .doesNotContain("cp1", "WRITING", "0.1.0", "bases");

    AgentReport real = reports.of("cp1").orElseThrow();
    new AgentReports(reports.store(), ContentCipher.NONE, 7).write(real);

    assertThat(status().agents()).isEmpty();
    assertThat(warnings()).singleElement().asString().contains("cannot be read");
  }

  private void report(String host, String member, AgentReport.State state, Duration age)
      throws IOException {
    reports.write(
        new AgentReport(
            host,
            Optional.of(member),
            new BuildInfo("0.1.0", "abc"),
            Instant.EPOCH,
            Optional.of(1L),
            List.of(new AgentReport.Setting("keep", "3 bases")),
            state,
            Optional.of("wrong password").filter(any -> state == FAILING),
            NOW.minus(age)));
  }

  private AgentStatus status() throws IOException {
    return AgentStatus.read(reports, List.of("m1", "m2", "m3"), NOW);
  }

  private List<String> warnings() throws IOException {
    return status().warnings().stream().map(BackupStatus.Remark::text).toList();
  }
}
