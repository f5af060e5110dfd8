package io.lodestone.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.backup.status.AgentStatus;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.backup.status.Coverage;
import io.lodestone.backup.status.MachineFinding;
import io.lodestone.backup.status.RecoveryStatus;
import io.lodestone.backup.status.RequestEstimate;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.operator.client.StatefulSetStatus;
import io.lodestone.repository.files.AgentReport;
import io.lodestone.repository.notes.RehearsalRecord;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects what {@code status} prints: sentences for people, or fields for programs. */
final class StatusDisplay {
  private final boolean onlyProblems;
  private final List<String> lines = new ArrayList<>();
  private final ObjectNode document = JsonNodeFactory.instance.objectNode();
  private final ArrayNode clusters = document.putArray("clusters");
  private boolean hasProblem;

  StatusDisplay(boolean onlyProblems) {
    this.onlyProblems = onlyProblems;
  }

  /**
   * Adds a cluster.
   *
   * @param thinning says how its earlier lineages are thinned
   */
  void add(String name, BackupStatus status, Supplier<String> thinning, Instant now) {
    hasProblem |= !status.problems().isEmpty();
    if (onlyProblems && status.problems().isEmpty()) {
      return;
    }
    lines.add(name + ": " + sentence(status, now));
    BackupVerdict verdict = status.verdict();
    ObjectNode json = clusters.addObject().put("name", name).put("ok", status.problems().isEmpty());
    json.put("lineage", verdict.lineage().toString());
    status.oldest().ifPresent(time -> json.put("restorableFrom", time.toString()));
    verdict
        .restorable()
        .ifPresent(
            end ->
                json.put("restorableTo", end.at().toString())
                    .put("restorableRevision", end.revision()));
    verdict.proved().ifPresent(proof -> addProof(json, proof));
    json.put("storedBytes", status.storedBytes());
    status.bytesPerDay().ifPresent(bytes -> json.put("bytesPerDay", bytes));
    addRemarks(json, "problem", status.problems());
    addRemarks(json, "warning", status.warnings());
    addCoverage(json, new CoverageDisplay(status.coverage(), now), "  ");
    addEncryption(json, status.encrypted());
    addRecovery(json, status.recovery());
    ArrayNode agents = json.putArray("agents");
    status.agents().forEach(agent -> addAgent(agents.addObject(), agent, now));
    status.rehearsal().ifPresent(rehearsal -> addRehearsal(json, rehearsal, now));
    status.requests().ifPresent(requests -> addRequests(json, requests));
    ArrayNode predecessors = json.putArray("predecessors");
    status.earlier().forEach(one -> addEarlier(predecessors.addObject(), one, now));
    if (status.earlier().stream().anyMatch(one -> one.keptBecause().isEmpty())) {
      lines.add("  " + thinning.get());
    }
  }

  private void addEncryption(ObjectNode json, boolean encrypted) {
    json.put("encrypted", encrypted);
    if (!encrypted) {
      lines.add("  not encrypted: whoever can read the repository can read every key and value");
    }
  }

  private void addRecovery(ObjectNode json, RecoveryStatus recovery) {
    ObjectNode fields = json.putObject("recovery").put("state", ReadinessDisplay.label(recovery));
    recovery.programs().forEach(fields.putArray("programs")::add);
    recovery.missing().stream()
        .map(BackupStatus.Remark::text)
        .forEach(fields.putArray("missing")::add);
    lines.add("  " + ReadinessDisplay.line(recovery));
  }

  private void addAgent(ObjectNode json, AgentStatus.Agent agent, Instant now) {
    AgentReport report = agent.report();
    String state = agent.silent() ? "silent" : report.state().name().toLowerCase(Locale.ROOT);
    json.put("host", report.host())
        .put("state", state)
        .put("version", report.build().version())
        .put("commit", report.build().commit())
        .put("lastSeen", report.at().toString());
    lines.add(
        "  agent on %s: %s, %s, last seen %s"
            .formatted(report.host(), state, report.build(), Quantities.age(report.at(), now)));
  }

  /** Adds a backup that an operator runs. */
  void add(StatefulSetStatus status, Instant now) {
    hasProblem |= !status.problems().isEmpty();
    if (onlyProblems && status.problems().isEmpty()) {
      return;
    }
    ReportedBackupDisplay reported = new ReportedBackupDisplay(status.reported(), now);
    lines.add(status.name() + ": " + reported.sentence());
    ObjectNode json =
        clusters.addObject().put("name", status.name()).put("ok", status.problems().isEmpty());
    reported.addTo(json);
    addRemarks(json, "problem", status.problems());
    addRemarks(json, "warning", status.warnings());
    addEncryption(json, status.encrypted());
  }

  /** A failed one is among the warnings. */
  private void addRehearsal(ObjectNode json, RehearsalRecord rehearsal, Instant now) {
    boolean passed = rehearsal.failed().isEmpty();
    ArrayNode skipped =
        json.putObject("rehearsal")
            .put("at", rehearsal.at().toString())
            .put("passed", passed)
            .putArray("skipped");
    rehearsal.skipped().forEach(skipped::add);
    if (passed) {
      lines.add(
          "  rehearsal: passed "
              + Quantities.age(rehearsal.at(), now)
              + (skipped.isEmpty()
                  ? ""
                  : ", but skipped: " + String.join(", ", rehearsal.skipped())));
    }
  }

  private void addRequests(ObjectNode json, RequestEstimate requests) {
    json.putObject("requestsPerMonth")
        .put("putAndList", requests.writes())
        .put("getAndHead", requests.reads());
    lines.add(
        String.format(
            Locale.ROOT,
            "  requests a month: about %.1f million PUT and LIST, %.1f million GET and HEAD",
            requests.writes() / 1e6,
            requests.reads() / 1e6));
  }

  private static void addProof(ObjectNode json, BackupVerdict.Proof proof) {
    json.put("provedAt", proof.at().toString());
    proof.etcdVersion().ifPresent(version -> json.put("provedWithEtcd", version));
  }

  private void addCoverage(ObjectNode json, CoverageDisplay coverage, String indent) {
    coverage.addTo(json);
    coverage.gapLines().forEach(line -> lines.add(indent + line));
  }

  private void addEarlier(ObjectNode json, BackupStatus.Earlier earlier, Instant now) {
    Coverage coverage = earlier.coverage();
    json.put("lineage", coverage.lineage().toString()).put("storedBytes", coverage.storedBytes());
    earlier.proved().ifPresent(proof -> addProof(json, proof));
    earlier.keptBecause().ifPresent(reason -> json.put("keptBecause", reason));
    lines.add(
        "  "
            + EarlierBackupName.of(earlier.endedBy(), now)
            + ": "
            + summary(coverage, describe(earlier.proved(), now), now)
            + earlier.keptBecause().map(reason -> ". Nothing expires, since " + reason).orElse("")
            + ".");
    addCoverage(json, new CoverageDisplay(coverage, now), "    ");
  }

  /** Adds what concerns this machine, and no backup. */
  void addMachine(List<MachineFinding> findings) {
    List<MachineFinding> shown =
        findings.stream().filter(found -> found.kind().isProblem() || !onlyProblems).toList();
    if (shown.isEmpty()) {
      return;
    }
    lines.add("this machine:");
    ArrayNode problems = document.putArray("problems");
    // Programs found a broken repair among the warnings before it became a problem.
    ArrayNode warnings = document.putArray("warnings");
    for (MachineFinding found : shown) {
      boolean isProblem = found.kind().isProblem();
      ObjectNode json = addRemark(warnings, isProblem ? "problem" : "warning", found.remark());
      json.put("kind", found.kind().label());
      if (isProblem) {
        problems.add(json);
        hasProblem = true;
      }
    }
  }

  void addUnreadable(String name, String reason, String hint) {
    addFailure(name, "its backup cannot be read", reason, hint);
  }

  void addFailure(String name, String summary, String reason, String hint) {
    hasProblem = true;
    lines.add(name + ": " + summary + ".");
    ObjectNode json = clusters.addObject().put("name", name).put("ok", false);
    addRemarks(json, "problem", List.of(new BackupStatus.Remark(reason, hint, List.of())));
    addRemarks(json, "warning", List.of());
  }

  private void addRemarks(ObjectNode json, String kind, List<BackupStatus.Remark> remarks) {
    ArrayNode array = json.putArray(kind + "s");
    for (BackupStatus.Remark remark : remarks) {
      addRemark(array, kind, remark);
    }
  }

  @CanIgnoreReturnValue
  private ObjectNode addRemark(ArrayNode array, String kind, BackupStatus.Remark remark) {
    String hint = Hints.of(remark.hint(), remark.remedies());
    lines.add("  " + kind + ": " + remark.text() + "; " + hint);
    return array.addObject().put("text", remark.text()).put("hint", hint);
  }

  private static String summary(Coverage coverage, String proof, Instant now) {
    return new CoverageDisplay(coverage, now).sentence()
        + ". "
        + proof
        + ". Takes "
        + new Report.Size(coverage.storedBytes());
  }

  private static String describe(Optional<BackupVerdict.Proof> proved, Instant now) {
    return proved
        .map(
            proof ->
                "Test restore passed " + Quantities.age(proof.at(), now) + " " + proof.drillKind())
        .orElse("No test restore has passed");
  }

  private static String describeProof(BackupStatus status, Instant now) {
    if (!status.awaitsFirstDrill()) {
      return describe(status.verdict().proved(), now);
    }
    return "It is new, and awaits its first test restore"
        + status
            .earlierProof()
            .map(proof -> "; the backup before it passed one " + Quantities.age(proof.at(), now))
            .orElse("");
  }

  private static String sentence(BackupStatus status, Instant now) {
    return summary(status.coverage(), describeProof(status, now), now)
        + status.bytesPerDay().stream()
            .mapToObj(bytes -> ", growing by " + new Report.Size(bytes) + " a day")
            .collect(Collectors.joining())
        + ".";
  }

  boolean hasProblem() {
    return hasProblem;
  }

  void print(OutputOption output) {
    if (output.isTable()) {
      lines.stream().map(KeyText::visible).forEach(output::printSentence);
    } else {
      output.print(document);
    }
  }
}
