package io.lodestone.cli.recover;

import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.api.ShellWords;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.machine.ssh.SshLogin;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryListener.Step;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.recover.ControlPlaneAdvice;
import io.lodestone.restore.recover.RecoveryOutcome;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.UndoOverview;
import io.lodestone.restore.rejoin.Rejoin;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Shows the plan, the steps and the end of a recovery on standard error. */
final class RecoveryDisplay extends RestoreDisplay implements RecoveryListener {
  private final PrintWriter err;
  private List<String> elsewhere = List.of();
  private List<String> leftOut = List.of();
  private List<String> users = List.of();
  private final Set<String> withControlPlane = new HashSet<>();
  private final Set<String> shownSteps = new HashSet<>();
  private final List<String> leftToDo = new ArrayList<>();

  RecoveryDisplay(CommandSpec command) {
    super(command);
    this.err = command.commandLine().getErr();
  }

  static String time(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  void plan(RecoveryOverview overview, RecoveryPlan.Point point) {
    RecoveryPlan plan = overview.plan();
    err.println(
        switch (overview.origin()) {
          case NEW -> "The plan:";
          case JOINED -> "The plan, started by another machine at " + time(plan.madeAt()) + ":";
          case CONTINUED -> "Resuming the plan started at " + time(plan.madeAt()) + ":";
          case FINISHED -> "This recovery has just finished, and will not be repeated:";
        });
    line("point", describe(point));
    line(
        "lost",
        (point.lostRevisions() > 0
                ? Quantities.count(point.lostRevisions(), "later revision") + ", and "
                : "")
            + "whatever was written after "
            + time(point.knownUntil()));
    users.forEach(text -> line("users", text));
    if (plan.rootPasswordHash().isPresent()) {
      line("reset", "root gets the password that you gave, in place of any other");
    }
    if (plan.dropsLeasedKeys()) {
      line("left out", "all leases and their keys");
    } else if (plan.point().endsAllLeases()) {
      line("leases", HolderChanges.EFFECT_IF_UNKNOWN);
    }
    outcome(overview);
    if (!elsewhere.isEmpty()
        && overview.origin() != Origin.JOINED
        && overview.origin() != Origin.FINISHED) {
      line(
          "or",
          "if they are lost for good, "
              + (overview.origin() == Origin.NEW ? "answer no" : "--undo this")
              + ", and make the remaining machines the whole cluster: lodestone recover --hosts "
              + overview.hosts().stream()
                  .map(host -> SshLogin.suggestedFor(host.name()))
                  .collect(Collectors.joining(",")));
    }
  }

  @Override
  public void usersCompared(UserChanges changes) {
    users = changes.describe();
  }

  @Override
  public void advice(String text, List<? extends Remedy> remedies) {
    warning(Hints.of(text, remedies));
  }

  void advise(ControlPlaneAdvice advice) {
    List<String> toRestart = advice.leftOut();
    if (!toRestart.isEmpty()) {
      warning(
          "the control planes on "
              + String.join(", ", toRestart)
              + " are not part of this plan, and would keep stale caches: add them to --hosts, or restart them afterwards");
    }
    if (advice.etcdHasMoved() && withControlPlane.isEmpty()) {
      warning(
          "etcd has moved since this point, and the plan has no control plane from which to correct kubeadm-config: add them to --hosts");
    } else if (advice.etcdHasMoved()) {
      err.println("In Kubernetes:");
      line(
          "correct",
          "the ConfigMap kubeadm-config, since etcd has moved after this point and stays where it is now");
    }
  }

  private void outcome(RecoveryOverview overview) {
    RecoveryPlan plan = overview.plan();
    elsewhere = overview.elsewhere();
    line("revision", "continues at " + plan.newRevision() + ", so clients never see it decrease");
    plan.members()
        .forEach(
            member -> line("member", member.name() + " at " + String.join(",", member.peerUrls())));
    steps(overview.hosts(), ", wait for a quorum, and verify its HashKV");
    if (!elsewhere.isEmpty()) {
      line(
          "also",
          (overview.origin() == Origin.NEW
                  ? String.join(", ", elsewhere) + " must be recovered too: "
                  : "only if you have not done so yet on " + String.join(" or ", elsewhere) + ": ")
              + overview
                  .fileForOthers()
                  .map(
                      file ->
                          "copy "
                              + file
                              + " there, and run 'lodestone recover --from-snapshot-file' on it"
                              + (plan.dropsLeasedKeys() ? ", with --drop-leased-keys" : ""))
                  .orElse("run the same command there"));
    }
  }

  private static String describe(RecoveryPlan.Point point) {
    return "revision "
        + point.revision()
        + " of "
        + point.source()
        + ", the state at "
        + time(point.stateAt());
  }

  private void steps(List<MachinePlan> hosts, String afterStart) {
    HostPlan.merge(hosts.stream().map(host -> new HostPlan(host, afterStart)).toList())
        .forEach(err::println);
    hosts.forEach(this::remember);
  }

  private void remember(MachinePlan host) {
    if (host.remaining() != Remaining.NOTHING && !host.installation().dependents().isEmpty()) {
      withControlPlane.add(host.name());
    }
    for (String other : host.preparation().otherMembers()) {
      leftToDo.add(
          other
              + " on "
              + host.name()
              + " is back without its data. Before the next reboot, recover its cluster, or run there: lodestone recover --rejoin --installation "
              + ShellWords.quote(other)
              + " --via URL");
    }
  }

  @Override
  public void agentStarted(String host) {
    err.println(KeyText.visible(host + ": started the backup agent"));
  }

  @Override
  public void repairInstalled(String host) {
    err.println(KeyText.visible(host + ": installed automatic repair"));
  }

  /** Does nothing, since the command prints its shortfalls last. */
  @Override
  public void fellShort(Shortfall shortfall) {}

  void printLeftToDo() {
    leftToDo.forEach(step -> err.println(KeyText.visible("next:  " + step)));
  }

  @Override
  public void backupResumed(long revision) {
    err.println("the agent has backed up revision " + revision);
  }

  void rejoinPlan(Rejoin.Plan plan) {
    err.println(
        switch (plan.origin()) {
          case NEW, JOINED -> "The plan:";
          case CONTINUED -> "Resuming the plan:";
          case FINISHED -> "This rejoin has just finished, and will not be repeated:";
        });
    line("cluster", plan.clusterId() + " keeps serving at " + String.join(", ", plan.voters()));
    plan.oldId().ifPresent(id -> line("remove", "member " + id));
    line("add", "a learner at " + String.join(",", plan.host().installation().peerUrls()));
    steps(List.of(plan.host()), ", verify its HashKV, and promote it");
  }

  @Override
  public void rejoinStep(RejoinStep step) {
    err.println(
        switch (step) {
          case STOP -> "stopping";
          case REMOVE -> "removing the old member";
          case ADD -> "adding the learner";
          case REPLACE -> "setting the old data aside";
          case START -> "starting the learner, which copies the leader's data";
          case COMPARE -> "verifying HashKV";
          case PROMOTE -> "promoting the learner";
          case FINISH -> finishing(!withControlPlane.isEmpty());
        });
    err.flush();
  }

  private static String finishing(boolean hasControlPlane) {
    return hasControlPlane
        ? "finishing: starting the control plane, and waiting for the API server"
        : "finishing";
  }

  @Override
  public void newerSurvivor(String where, long revisionsAhead) {
    RecoveryListener.super.newerSurvivor(where, revisionsAhead);
    adviseSurvivor();
  }

  @Override
  public void newerUsers(String host) {
    RecoveryListener.super.newerUsers(host);
    adviseSurvivor();
  }

  private void adviseSurvivor() {
    err.println(
        "hint:  to keep those writes, add --from-survivor, on that machine or with --hosts");
  }

  void undoPlan(UndoOverview undo) {
    RecoveryPlan plan = undo.undone();
    Optional<RecoveryOverview> raised = undo.replacement();
    err.println(
        switch (raised.map(RecoveryOverview::origin).orElse(Origin.NEW)) {
          case NEW -> "The plan:";
          case JOINED -> "The plan, started by another machine:";
          case CONTINUED -> "Resuming the plan:";
          case FINISHED -> "This undo has finished, and will not be repeated:";
        });
    line("undo", "the recovery of " + time(plan.madeAt()) + " to " + describe(plan.point()));
    line("put aside", "the recovered data, with whatever was written since");
    if (raised.isPresent()) {
      line(
          "bring back",
          describe(raised.get().plan().point()) + ", and the files that were replaced");
      outcome(raised.get());
    } else {
      line("bring back", "the old data, and start what ran before");
      undo.whyRevisionFalls()
          .ifPresent(
              why -> line("revision", "falls back below " + plan.newRevision() + ": " + why));
    }
    afterUndo(undo);
  }

  void afterUndo(UndoOverview undo) {
    if (undo.whyRevisionFalls().isPresent()) {
      err.println(
          "warning: clients that have used the recovered cluster get no events from the old one."
              + " Once all members run again, restart them: with Kubernetes, every kubelet and controller");
    }
  }

  void journalPlan(List<String> journals) {
    err.println("Before the plan, these changes are added to the backup:");
    journals.forEach(journal -> line("store", journal));
  }

  void cancelPlan() {
    err.println("The plan:");
    line("undo", "the interrupted rejoin, and start the member again with its old data");
  }

  @Override
  public void membersLeftOut(List<String> names) {
    RecoveryListener.super.membersLeftOut(names);
    leftOut = names;
  }

  @Override
  public void planning(String activity) {
    err.println(KeyText.visible(activity));
    err.flush();
  }

  private void line(String name, String text) {
    err.println(HostPlan.format(name, text));
  }

  @Override
  public void step(Step step, String host) {
    close();
    String what =
        switch (step) {
          case SEND -> "fetching the data";
          case RESTORE -> "restoring";
          case STOP -> "stopping";
          case REPLACE -> "swapping in the data";
          case START -> "starting the member";
          case AWAIT_QUORUM ->
              "waiting for a quorum"
                  + (elsewhere.isEmpty() ? "" : " with " + String.join(", ", elsewhere));
          case PROVE -> "verifying HashKV";
          case FINISH -> finishing(withControlPlane.contains(host));
          case BRING_BACK -> "moving the old data back";
        };
    // A log names the machine of each step. A person needs the step only once.
    if (!ProgressDisplay.isShown()) {
      err.println(KeyText.visible(host + ": " + what));
    } else if (shownSteps.add(what)) {
      err.println(KeyText.visible(what));
    }
    err.flush();
  }

  @Override
  public void opened(Optional<BackupPoint> point) {
    beginBar("restored", " rows", 1);
  }

  @Override
  public void rowsRead(long rows) {
    show(rows);
  }

  /** Prints what is optional. What is necessary is among the shortfalls. */
  void nextSteps(RecoveryOverview overview, RecoveryOutcome outcome) {
    printLeftToDo();
    if (outcome.backup() == RecoveryOutcome.Backup.NO_AGENT
        && outcome.shortfalls().isEmpty()
        && overview.plan().point().lineage().isEmpty()) {
      err.println("next:  set up backups: lodestone init --help");
    }
    if (!leftOut.isEmpty()) {
      err.println(
          KeyText.visible(
              "next:  to grow again, run 'lodestone recover --rejoin' on "
                  + String.join(", ", leftOut)
                  + " or their replacements, one at a time; or join new machines, then 'lodestone init --hosts'"));
    }
    err.println("next:  delete the old data once you no longer need --undo");
  }
}
