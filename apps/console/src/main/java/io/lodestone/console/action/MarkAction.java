package io.lodestone.console.action;

import io.lodestone.api.Operation;
import io.lodestone.api.Target;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.source.RepositorySource;
import java.io.IOException;
import java.util.List;

/** Keeps a revision of a backup whatever the retention says, or leaves it to retention again. */
record MarkAction(Cluster cluster, Moment moment, boolean keeps) implements Action {
  static Action marking(Cluster cluster, Moment moment) {
    return new MarkAction(cluster, moment, true);
  }

  static Action unmarking(Cluster cluster, Moment moment) {
    return new MarkAction(cluster, moment, false);
  }

  @Override
  public String title() {
    return (keeps ? "Mark " : "Unmark ") + moment.label();
  }

  @Override
  public String subject() {
    return moment.lineage() + " at " + moment.revision();
  }

  @Override
  public List<Condition> conditions() {
    return cluster.hasOnlySnapshot()
        ? List.of(
            new Condition(
                false,
                "The backup is a repository, not a single snapshot",
                "import it into a repository with 'lodestone backup import'"))
        : List.of();
  }

  @Override
  public ActionPlan plan() throws IOException {
    RestorePlan plan =
        new RepositorySource(cluster.repository(), moment.lineage()).at(moment.revision()).plan();
    String held = "this point's base and changes (" + Formats.bytes((double) plan.bytes()) + ")";
    return ActionPlan.of(
            keeps
                ? "Retention keeps " + held + " until the mark is removed."
                : "The next expiry may delete " + held + ".")
        .withCommand(
            keeps
                ? CommandLines.onRepository("backup mark", cluster, moment.lineage())
                    .option("--at", moment.revision())
                : CommandLines.onRepository("backup unmark", cluster, moment.lineage())
                    .words(Long.toString(moment.revision())));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    return runner.run(
        Operation.atomic(new Target.Backup(cluster.repository().location()), this::write));
  }

  private String write() throws IOException {
    if (!keeps) {
      new Marks(cluster.repository().log(moment.lineage())).remove(moment.revision());
      return "The mark has been removed.";
    }
    Mark mark =
        new Marks(cluster.repository().log(moment.lineage()))
            .add(moment.revision(), cluster.clock());
    return "Revision " + Formats.number(mark.revision()) + " will be kept.";
  }
}
