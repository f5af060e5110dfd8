package io.lodestone.cli.restore;

import io.lodestone.api.Consent;
import io.lodestone.api.KeyText;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.KeyNames;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.restore.keys.KeyDifference.Kind;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code restore keys --statefulset}. At a terminal it first shows a dry run, and asks.
 *
 * @param show the most keys to list
 */
@NullMarked
record StatefulSetKeys(
    StatefulSetOption target,
    StatefulSetRestore.Source source,
    KeySelection selection,
    KeyRestoreRules rules,
    int show,
    OutputOption output) {
  Ending printManifests(StatefulSetClient client) throws IOException {
    output.printManifests(
        StatefulSetRestore.of(client, source).manifests(spec(/* dryRun= */ false)));
    return Ending.COMPLETE;
  }

  /**
   * The operator's Job runs the {@code KeysOperation}, and reports its shortfalls in the status.
   */
  Operation<Plan, RestoreResource> operation(StatefulSetClient client) {
    StatefulSetRestore restore = StatefulSetRestore.of(client, source);
    return new Operation<>() {
      @Override
      public Plan plan() {
        return new Plan.Simple(
            List.of(new Target.Named("StatefulSet", client.name().toString())),
            restore.otherClusterForKeys().stream().toList());
      }

      @Override
      public RestoreResource act(Plan plan, Consent consent)
          throws IOException, InterruptedException {
        return submit(client, restore);
      }

      @Override
      public List<Shortfall> prove(Plan plan, RestoreResource ended) {
        return SubmittedRestore.shortfalls(ended);
      }
    };
  }

  void print(Plan plan, Outcome<RestoreResource> outcome) throws IOException {
    output.print(report(outcome.result().getStatus()).shortfalls(outcome.shortfalls()));
  }

  private RestoreResource submit(StatefulSetClient client, StatefulSetRestore restore)
      throws IOException, InterruptedException {
    SubmittedRestore submitted = restore.submit(spec(target.canAsk()));
    RestoreResource result = submitted.awaitEnd();
    SubmittedRestore.warnings(result).forEach(warning -> target.say("warning: " + warning));
    if (target.canAsk()) {
      showPlan(client, result.getStatus());
      target.confirm();
      submitted.confirm(result);
      result = submitted.awaitEnd();
    }
    return result;
  }

  private EtcdRestoreSpec.IntoKeys spec(boolean dryRun) {
    Map<String, String> renames = new LinkedHashMap<>();
    selection
        .renames()
        .forEach(one -> renames.putIfAbsent(KeyText.of(one.from()), KeyText.of(one.to())));
    return new EtcdRestoreSpec.IntoKeys(
        selection.keys().stream().map(KeyText::of).toList(),
        selection.prefixes().stream().map(KeyText::of).toList(),
        renames,
        rules.overwrite(),
        rules.deleteExtra(),
        rules.grantLeases(),
        dryRun);
  }

  private void showPlan(StatefulSetClient client, EtcdRestoreStatus status) {
    KeyRestoreReport counts = counts(status);
    target.say("The plan:");
    target.say("  cluster     " + client.name() + " at " + client.server());
    target.say("  point       revision " + status.point.orElseThrow().revision());
    target.say(
        "  keys        create "
            + counts.created()
            + ", overwrite "
            + counts.overwritten()
            + ", delete "
            + counts.deleted());
    KeysReport wording = new KeysReport(counts, rules, /* dryRun= */ true);
    differences(status)
        .forEach(one -> target.say("  " + one.getKey() + " " + wording.result(one.getValue())));
  }

  private Report report(EtcdRestoreStatus status) {
    RestorePoint point = status.point.orElseThrow();
    KeysReport keys = new KeysReport(counts(status), rules, /* dryRun= */ false);
    Report report = keys.summary(point.revision(), Instant.parse(point.time().orElseThrow()));
    for (Map.Entry<String, Kind> one : differences(status)) {
      if (output.isTable()) {
        report.row("differences", "key", one.getKey(), "result", keys.result(one.getValue()));
      } else {
        report.row("differences", "kind", one.getValue(), "key", one.getKey());
      }
    }
    return report;
  }

  private static KeyRestoreReport counts(EtcdRestoreStatus status) {
    EtcdRestoreStatus.KeyCounts keys = status.keys.orElseThrow();
    return new KeyRestoreReport(
        keys.selected(),
        keys.same(),
        keys.created(),
        keys.overwritten(),
        keys.deleted(),
        keys.keptNewer(),
        keys.keptExtra(),
        keys.leftOutForLease(),
        keys.changedMeanwhile(),
        keys.leases());
  }

  private List<Map.Entry<String, Kind>> differences(EtcdRestoreStatus status) {
    KeyNames names = status.keyNames.orElseThrow();
    Map<String, Kind> kinds = new TreeMap<>();
    names.created().forEach(key -> kinds.put(key, Kind.MISSING));
    names.overwritten().forEach(key -> kinds.put(key, Kind.CHANGED));
    names.keptNewer().forEach(key -> kinds.put(key, Kind.CHANGED));
    names.deleted().forEach(key -> kinds.put(key, Kind.EXTRA));
    names.leftOutForLease().forEach(key -> kinds.put(key, Kind.LEASED));
    return kinds.entrySet().stream().limit(Math.max(0, show)).toList();
  }
}
