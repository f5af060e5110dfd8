package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.lodestone.api.KeyText;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.console.action.CommandLines;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.LaterLineages;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoverySource;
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
 * @param laterLineages a warning if the backup continues in other lineages, which are not counted
 * @param recovery the plan of {@code lodestone recover}, for that target only
 * @param command empty for single keys, which the console brings back itself, and for a damaged
 *     point
 * @param damaged whether the point needs an object that is known as damaged
 * @param lag how far the backup reaches, if it is behind its cluster
 * @param kubernetes whether the running cluster takes objects rather than keys
 * @param recoverable whether {@link Target#RECOVER} can be planned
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
    Optional<String> laterLineages,
    Target target,
    String initialCluster,
    String path,
    boolean bumpRevision,
    Optional<RecoveryPlan> recovery,
    Optional<String> command,
    boolean damaged,
    Optional<String> lag,
    @JsonIgnore boolean kubernetes,
    @JsonIgnore boolean recoverable) {
  /** Where a restore goes. */
  public enum Target {
    /** Into the running cluster. */
    KEYS("", ""),
    /** Data directories for stock etcd. */
    ETCD("--data-dir", "/var/lib/etcd-restored"),
    STORE("--store-dir", "/var/lib/lodestone-restored"),
    SNAPSHOT("--output-file", "snapshot.db"),
    /** In place, on the members' own machines. */
    RECOVER("", "");

    private final String option;
    private final String defaultPath;

    Target(String option, String defaultPath) {
      this.option = option;
      this.defaultPath = defaultPath;
    }
  }

  public static RestorePage load(ConsoleRequest request) throws IOException, InterruptedException {
    Cluster cluster = request.cluster();
    Parameters parameters = request.parameters();
    Moment moment = request.momentToRestore();
    Moment newest = Moment.newest(cluster, moment.lineage());
    RestorePlan plan =
        new RepositorySource(cluster.repository(), moment.lineage()).at(moment.revision()).plan();
    Target target =
        parameters
            .choice("target", Target.class)
            .orElse(cluster.health().isDown() ? Target.ETCD : Target.KEYS);
    Optional<String> known = parameters.text("initialCluster").or(cluster::initialCluster);
    String members = known.isPresent() ? known.get() : recordedMembers(cluster, moment);
    String path = parameters.text("path").orElse(target.defaultPath);
    boolean bump = parameters.text("path").isEmpty() || parameters.flag("bumpRevision");
    boolean damaged =
        !MomentsPage.covers(Moment.restorable(cluster, moment.lineage()), moment.revision());
    Optional<ShellCommand> command =
        switch (target) {
          case KEYS -> Optional.empty();
          case RECOVER -> Optional.of(recoverCommand(cluster, moment, parameters));
          case ETCD ->
              Optional.of(
                  restoreCommand(cluster, moment, bump)
                      .option(
                          "--initial-cluster",
                          members.isEmpty() ? "NAME=PEER_URL" : KeyText.visible(members))
                      .option(target.option, KeyText.visible(path)));
          case STORE, SNAPSHOT ->
              Optional.of(
                  restoreCommand(cluster, moment, bump)
                      .option(target.option, KeyText.visible(path)));
        };
    return new RestorePage(
        moment.lineage(),
        plan.revision(),
        plan.baseRevision(),
        plan.baseAt(),
        plan.objects(),
        plan.bytes(),
        new DrillProofs(cluster.repository().log(moment.lineage()))
            .last()
            .map(proof -> proof.secondsFor(plan.bytes()))
            .orElse(OptionalDouble.empty()),
        newest.revision() - plan.revision(),
        LaterLineages.warning(cluster.repository(), moment.lineage()),
        target,
        members,
        path,
        bump,
        target == Target.RECOVER && !damaged
            ? Optional.of(recovery(cluster, moment))
            : Optional.empty(),
        command.filter(any -> !damaged).map(ShellCommand::toString),
        damaged,
        moment.lag(cluster),
        KubernetesKeys.isKnownToOverlap(cluster, cluster.config().rootPrefix()),
        isRecoverable(cluster));
  }

  /** Returns the backup's voters as {@code --initial-cluster} takes them; empty unless certain. */
  private static String recordedMembers(Cluster cluster, Moment moment)
      throws IOException, InterruptedException {
    RecordedMembers members =
        RecordedMembers.newest(new RepositorySource(cluster.repository(), moment.lineage()));
    return members.reliable() ? InitialCluster.format(members.namedVoters()) : "";
  }

  private static boolean isRecoverable(Cluster cluster) {
    return !cluster.hasOnlySnapshot() && cluster.backupConfig().prefix().isEmpty();
  }

  private static ShellCommand restoreCommand(Cluster cluster, Moment moment, boolean bump) {
    ShellCommand command =
        CommandLines.onRepository("restore", cluster, moment.lineage())
            .option("--at", moment.revision());
    return command.words("--bump-revision", bump ? "auto" : "0");
  }

  private static ShellCommand recoverCommand(
      Cluster cluster, Moment moment, Parameters parameters) {
    ShellCommand command =
        CommandLines.onRepository("recover", cluster, moment.lineage())
            .option("--at", moment.revision());
    parameters
        .text("hosts")
        .ifPresent(
            hosts -> command.option("--hosts", KeyText.visible(hosts.replaceAll("[,\\s]+", ","))));
    return parameters.flag("replaceRunning") ? command.words("--replace-running") : command;
  }

  private static RecoveryPlan recovery(Cluster cluster, Moment moment)
      throws IOException, InterruptedException {
    if (!isRecoverable(cluster)) {
      throw RequestException.conflict(
          "a recovery can only be planned from a repository that covers the whole cluster",
          cluster.hasOnlySnapshot()
              ? "run 'lodestone recover --from-snapshot-file' on the members' machines"
              : "bring the keys back into a running cluster instead");
    }
    RepositorySettings repository = cluster.backupConfig().repository();
    RecoverySource source =
        RecoverySource.repository(
            repository.address(),
            repository.credentials(),
            repository.cipher(),
            Optional.of(moment.lineage().toString()),
            Optional.empty());
    try (Recovery recovery = Recovery.from(source)) {
      return recovery
          .at(RecoveryTarget.of(moment.revision()), Long.toString(moment.revision()))
          .preview();
    }
  }
}
