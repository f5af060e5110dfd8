package io.lodestone.console.action;

import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.config.ClusterConfig.MigrationConfig;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MigrationOverview;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Asks the process that runs the cluster's migration for the cutover. The console never does it
 * itself, so that its own end cannot leave writers waiting.
 */
public record CutoverAction(Cluster cluster) implements Action {
  static MigrationConfig migration(Cluster cluster) {
    return cluster
        .config()
        .migration()
        .orElseThrow(
            () ->
                RequestException.notFound(
                    cluster.name() + " has no migration that the console knows of",
                    "set 'migration' to the path of its settings file"));
  }

  static MigrationOverview progress(Cluster cluster) {
    return MigrationOverview.read(migration(cluster).options(), cluster.clock().instant());
  }

  /** Returns the harms of a step that the migration's settings do not accept. */
  static List<Harm> openHarms(MigrationOptions options, MigrationStep step)
      throws IOException, InterruptedException {
    return Migration.builder(options).build().operation(step).plan().harms().stream()
        .filter(harm -> !options.consent().covers(harm.kind()))
        .toList();
  }

  @Override
  public String title() {
    return "Cut over";
  }

  @Override
  public String subject() {
    return String.join(",", progress(cluster).destination());
  }

  @Override
  public List<Condition> conditions() {
    MigrationOverview now = progress(cluster);
    return List.of(
        new Condition(
            now.replay().isPresent() || (now.cutoverFailed() && now.activity().isPresent()),
            "The migration is running",
            "start it with 'lodestone migrate run'"),
        new Condition(
            now.phase().equals(Optional.of(Phase.STEADY)) || now.cutoverFailed(),
            "The destination has caught up",
            "wait for the steady phase"),
        Condition.hasLeader(cluster));
  }

  @Override
  public ActionPlan plan() throws IOException, InterruptedException {
    MigrationOptions options = migration(cluster).options();
    ShellCommand same =
        new ShellCommand("lodestone migrate cutover")
            .words("--config", migration(cluster).file().toString());
    if (progress(cluster).cutoverFailed()) {
      return ActionPlan.of(
              "The clients are switched to the destination again, which has failed before.")
          .withCommand(same);
    }
    return ActionPlan.of(
            "First, both clusters are compared while clients keep writing. If that check fails, nothing changes.",
            "Then writes are stopped (fence: "
                + Formats.words(options.settings().fence())
                + "), the last ones are replayed, and both clusters are verified to be identical. Writes usually pause for less than a second.",
            options.settings().hooks().cutover().isPresent()
                ? "The cutover command then switches clients to the destination."
                : "No cutover command is set, so you must switch clients to the destination yourself.",
            options.settings().keepRollback()
                ? "Later writes are copied back, so a rollback loses nothing."
                : "keep-rollback is not set, so once the destination accepts a write, the only way back is a merge.",
            "Afterwards, " + Migration.BACKUP_REMINDER + ".")
        .withCommand(same)
        .withHarms(openHarms(options, MigrationStep.REQUEST_CUTOVER));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    MigrationOptions options = migration(cluster).options();
    runner.run(
        Migration.builder(options)
            .listener(new OpeningNotice(runner::progress))
            .build()
            .operation(MigrationStep.REQUEST_CUTOVER),
        options.consent());
    MigrationOverview after = progress(cluster);
    if (!after.cutOver()) {
      throw new LodestoneException(
          "the migration process exited before the cutover",
          "start it again with 'lodestone migrate run'");
    }
    return "The destination is in use. Writes paused for "
        + Formats.seconds(after.writersWaitedMillis().orElse(0) / 1000.0)
        + ". Now "
        + Migration.BACKUP_REMINDER
        + ".";
  }

  /** Says that clients may move, which they can long before the cutover ends. */
  private record OpeningNotice(Consumer<String> job) implements MigrationListener {
    @Override
    public void entered(Phase phase) {}

    @Override
    public void progress(MigrationStatus status) {}

    @Override
    public void opened(Duration leaseGrace) {
      job.accept(
          "The destination accepts writes, so clients can switch now. Their leases are kept for "
              + Formats.seconds((double) leaseGrace.toSeconds())
              + ".");
    }
  }
}
