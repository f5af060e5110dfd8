package io.lodestone.console.page;

import io.lodestone.api.KeyText;
import io.lodestone.console.action.CommandLines;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.RestorePlan;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The plan for a restore to one moment, and the command that carries it out.
 *
 * @param bytes what will be read from the repository
 * @param estimatedSeconds by the speed of the last drill
 * @param laterRevisions the revisions of the backup after the moment, which the restore leaves out
 * @param command empty for single keys, which the console brings back itself
 */
public record RestorePage(
    Lineage lineage,
    long revision,
    long baseRevision,
    Instant baseAt,
    long objects,
    long bytes,
    OptionalDouble estimatedSeconds,
    long laterRevisions,
    Target target,
    String initialCluster,
    String path,
    boolean bumpRevision,
    Optional<String> command) {
  /** Where a restore goes. */
  public enum Target {
    /** Into the running cluster. */
    KEYS("", ""),
    /** Data directories for stock etcd. */
    ETCD("--data-dir", "/var/lib/etcd-restored"),
    STORE("--store-dir", "/var/lib/lodestone-restored"),
    SNAPSHOT("--output-file", "snapshot.db");

    private final String option;
    private final String defaultPath;

    Target(String option, String defaultPath) {
      this.option = option;
      this.defaultPath = defaultPath;
    }
  }

  public static RestorePage load(ConsoleRequest request) throws IOException {
    Cluster cluster = request.cluster();
    Parameters parameters = request.parameters();
    Moment moment = request.momentToRestore();
    Moment newest = Moment.newest(cluster, moment.lineage());
    RestorePlan plan = cluster.repository().source(moment.lineage()).at(moment.revision()).plan();
    Target target =
        parameters
            .choice("target", Target.class)
            .orElse(cluster.health().isDown() ? Target.ETCD : Target.KEYS);
    String members =
        parameters
            .text("initialCluster")
            .orElse(cluster.initialCluster().orElse("m1=http://10.0.0.1:2380"));
    String path = parameters.text("path").orElse(target.defaultPath);
    boolean bump = parameters.text("path").isEmpty() || parameters.flag("bumpRevision");
    ShellCommand command =
        CommandLines.onRepository("restore", cluster, moment.lineage())
            .option("--to-revision", plan.revision());
    if (bump) {
      command.words("--bump-revision", "auto");
    }
    if (target == Target.ETCD) {
      command
          .option("--initial-cluster", KeyText.visible(members))
          .option("--initial-cluster-token", "restored-" + plan.revision());
    }
    return new RestorePage(
        moment.lineage(),
        plan.revision(),
        plan.baseRevision(),
        plan.baseAt(),
        plan.objects(),
        plan.bytes(),
        cluster
            .repository()
            .lastProof(moment.lineage())
            .map(proof -> proof.secondsFor(plan.bytes()))
            .orElse(OptionalDouble.empty()),
        newest.revision() - plan.revision(),
        target,
        members,
        path,
        bump,
        target == Target.KEYS
            ? Optional.empty()
            : Optional.of(command.option(target.option, KeyText.visible(path)).toString()));
  }
}
