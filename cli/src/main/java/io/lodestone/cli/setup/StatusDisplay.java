package io.lodestone.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.repository.BackupVerdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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

  void add(String name, BackupStatus status, Instant now) {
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
    verdict.proved().ifPresent(proof -> json.put("provedAt", proof.at().toString()));
    json.put("storedBytes", status.storedBytes());
    status.bytesPerDay().ifPresent(bytes -> json.put("bytesPerDay", bytes));
    addRemarks(json, "problem", status.problems());
    addRemarks(json, "warning", status.warnings());
  }

  void addUnreadable(String name, String reason, String hint) {
    hasProblem = true;
    lines.add(name + ": its backup cannot be read.");
    ObjectNode json = clusters.addObject().put("name", name).put("ok", false);
    addRemarks(json, "problem", List.of(new BackupStatus.Remark(reason, hint, List.of())));
    addRemarks(json, "warning", List.of());
  }

  private void addRemarks(ObjectNode json, String kind, List<BackupStatus.Remark> remarks) {
    ArrayNode array = json.putArray(kind + "s");
    for (BackupStatus.Remark remark : remarks) {
      String hint = Hints.of(remark.hint(), remark.remedies());
      array.addObject().put("text", remark.text()).put("hint", hint);
      lines.add("  " + kind + ": " + remark.text() + "; " + hint);
    }
  }

  private static String sentence(BackupStatus status, Instant now) {
    BackupVerdict verdict = status.verdict();
    return verdict
            .restorable()
            .map(
                end ->
                    "can be restored from "
                        + Quantities.age(status.oldest().orElse(end.at()), now)
                        + " to "
                        + Quantities.age(end.at(), now))
            .orElse("cannot be restored")
        + verdict
            .proved()
            .map(proof -> ". Proved " + Quantities.age(proof.at(), now))
            .orElse(". Never proved")
        + ". Takes "
        + new Report.Size(status.storedBytes())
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
      lines.stream().map(KeyText::visible).forEach(output::println);
    } else {
      output.print(document);
    }
  }
}
