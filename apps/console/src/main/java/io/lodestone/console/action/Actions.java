package io.lodestone.console.action;

import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.CompactionAdvice;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import java.io.IOException;

/** Makes actions by their names in URLs and in the audit log. Thread-safe. */
public final class Actions {
  private final KeyReader keys;

  public Actions(KeyReader keys) {
    this.keys = keys;
  }

  /** Fails if the name is unknown, or a parameter is missing or malformed. */
  public Action create(String name, Cluster cluster, Parameters parameters) throws IOException {
    return switch (name) {
      case "defragment" -> new DefragmentAction(cluster, member(cluster, parameters));
      case "move-leader" -> new MoveLeaderAction(cluster, member(cluster, parameters));
      case "compact" -> new CompactAction(cluster, parameters.requiredNumber("revision"));
      case "free-space" ->
          new FreeSpaceAction(
              cluster,
              parameters
                  .number("revision")
                  .orElseGet(() -> CompactionAdvice.newestCopied(cluster)));
      case "disarm" -> new DisarmAction(cluster, parameters.required("alarm"));
      case "inspect" -> new InspectAction(cluster);
      case "verify" -> new VerifyAction(cluster, cluster.lineage(parameters));
      case "drill" -> new DrillAction(cluster, cluster.lineage(parameters), keys.spoolDirectory());
      case "mark" -> MarkAction.marking(cluster, moment(cluster, parameters));
      case "unmark" -> MarkAction.unmarking(cluster, moment(cluster, parameters));
      case "delete-key" -> KeyWriteAction.delete(cluster, parameters);
      case "restore-key" -> KeyWriteAction.restore(cluster, parameters, keys);
      case "restore-prefix" -> new RestorePrefixAction(cluster, parameters, keys.spoolDirectory());
      case "restore-objects" ->
          new RestoreObjectsAction(cluster, parameters, keys.spoolDirectory());
      case "pause" -> StandbyAction.pause(ConfiguredReplica.named(cluster, parameters));
      case "resume" -> StandbyAction.resume(ConfiguredReplica.named(cluster, parameters));
      case "roll-forward" ->
          StandbyAction.rollForward(
              ConfiguredReplica.named(cluster, parameters), moment(cluster, parameters));
      case "promote" ->
          new PromoteAction(
              ConfiguredReplica.named(cluster, parameters), parameters.flag("dropLeasedKeys"));
      case "cutover" -> new CutoverAction(cluster);
      case "rollback" -> new RollbackAction(cluster);
      default ->
          throw RequestException.notFound(
              "there is no action '" + name + "'", "see docs/reference/console-api.md");
    };
  }

  private static Moment moment(Cluster cluster, Parameters parameters) throws IOException {
    String unused = parameters.required("at");
    return Moment.toRestore(cluster, parameters);
  }

  private static MemberHealth member(Cluster cluster, Parameters parameters) {
    String id = parameters.required("member");
    return cluster.health().answering().stream()
        .filter(member -> member.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "no member with ID " + id + " is responding",
                    "choose a member on the cluster's overview"));
  }
}
