package io.lodestone.cli.recover;

import com.google.common.collect.Lists;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.StaticPod;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.RecoveryListener;
import io.lodestone.restore.recover.RecoveryListener.Step;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.RecoveryPlan;
import io.lodestone.restore.recover.Rejoin;
import io.lodestone.revisions.files.DurableFiles;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Shows the plan, the steps and the end of a recovery on standard error. */
final class RecoveryDisplay extends RestoreDisplay implements RecoveryListener {
  private final PrintWriter err;
  private List<String> elsewhere = List.of();
  private boolean hasControlPlane;
  private boolean startedAgent;

  RecoveryDisplay(CommandSpec command) {
    super(command);
    this.err = command.commandLine().getErr();
  }

  static String time(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  void plan(RecoveryOverview overview, RecoveryPlan.Point point) {
    RecoveryPlan plan = overview.plan();

    elsewhere = overview.elsewhere();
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
    if (plan.dropsLeasedKeys()) {
      line("left out", "all leases and their keys");
    }
    line("revision", "continues at " + plan.newRevision() + ", so clients never see it decrease");
    plan.members()
        .forEach(
            member -> line("member", member.name() + " at " + String.join(",", member.peerUrls())));
    overview.hosts().forEach(host -> steps(host, ", wait for a quorum, and verify its HashKV"));
    if (!elsewhere.isEmpty()) {
      line(
          "also",
          String.join(", ", elsewhere)
              + " must be recovered too: "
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
        + point.lineage().map(name -> ", lineage " + name).orElse("")
        + ", the state at "
        + time(point.stateAt());
  }

  private void steps(RecoveryOverview.Host host, String afterStart) {
    Installation installation = host.installation();
    err.println(
        KeyText.visible(
            "On "
                + host.name()
                + " ("
                + installation.kind()
                + "), as member "
                + host.member()
                + ":"));
    line("stop", names(Lists.reverse(installation.services())));
    if (!host.missingFiles().isEmpty()) {
      line(
          "put back",
          Quantities.count(host.missingFiles().size(), "missing file")
              + ", in "
              + String.join(", ", folders(host.missingFiles())));
    }
    host.files().rewritten().forEach(file -> line("adapt", file));
    host.files()
        .replaced()
        .forEach(
            file -> line("replace", file + ", which differs from the kept file; a copy is saved"));
    host.files()
        .differing()
        .forEach(
            file ->
                line("leave", file + ", which differs from the kept file; see --replace-files"));
    line(
        "put aside",
        "the old data, within "
            + installation.dataDirectory()
            + installation.walDirectory().map(wal -> " and " + wal).orElse(""));
    line("start", installation.member().describe() + afterStart);
    if (!installation.dependents().isEmpty()) {
      hasControlPlane = true;
      line("then start", names(installation.dependents()));
    }
    if (host.restoresAgent()) {
      line(
          "install",
          "the backup agent, with its last settings; for a copy of a cluster, use --no-agent");
    }
  }

  private static List<String> folders(List<String> files) {
    List<Path> all =
        files.stream().map(file -> DurableFiles.parent(Path.of(file))).distinct().sorted().toList();
    return all.stream()
        .filter(folder -> all.stream().filter(folder::startsWith).count() == 1)
        .map(Path::toString)
        .toList();
  }

  private static String names(List<Service> services) {
    if (services.size() > 1 && services.stream().allMatch(StaticPod.class::isInstance)) {
      return services.stream()
          .map(pod -> ((StaticPod) pod).program())
          .collect(Collectors.joining(", ", "static pods ", ""));
    }
    return services.stream().map(Service::describe).collect(Collectors.joining(", "));
  }

  @Override
  public void agentStarted(String host) {
    startedAgent = true;
    err.println(KeyText.visible(host + ": started the backup agent"));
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
    steps(plan.host(), ", verify its HashKV, and promote it");
  }

  @Override
  public void rejoinStep(Rejoin.Step step) {
    err.println(
        switch (step) {
          case STOP -> "stopping";
          case REMOVE -> "removing the old member";
          case ADD -> "adding the learner";
          case REPLACE -> "setting the old data aside";
          case START -> "starting the learner, which copies the leader's data";
          case COMPARE -> "verifying HashKV";
          case PROMOTE -> "promoting the learner";
          case FINISH -> finishing();
        });
    err.flush();
  }

  private String finishing() {
    return hasControlPlane
        ? "finishing: starting the control plane, and waiting for the API server"
        : "finishing";
  }

  @Override
  public void newerSurvivor(String where, long revisionsAhead) {
    RecoveryListener.super.newerSurvivor(where, revisionsAhead);
    err.println(
        "hint:  to keep those writes, add --from-survivor, on that machine or with --hosts");
  }

  void undoPlan(RecoveryPlan plan) {
    err.println("The plan:");
    line("undo", "the recovery of " + time(plan.madeAt()) + " to " + describe(plan.point()));
    line("put aside", "the recovered data, with whatever was written since");
    line("bring back", "the old data, and start what ran before");
  }

  private void line(String name, String text) {
    err.printf(Locale.ROOT, "  %-10s  %s%n", name, KeyText.visible(text));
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
          case FINISH -> finishing();
          case BRING_BACK -> "moving the old data back";
        };
    err.println(KeyText.visible(host + ": " + what));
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

  void nextSteps(
      RecoveryOverview overview, List<RecoveredMember> members, List<String> withoutAgent) {
    for (RecoveredMember member : members) {
      member
          .proof()
          .filter(proof -> proof.hash().isEmpty())
          .ifPresent(
              proof ->
                  warning(
                      member.member()
                          + " has a quorum, but could not be verified: "
                          + proof.remark()));
    }
    if (startedAgent || withoutAgent.size() < members.size()) {
      err.println("next:  check the backup with 'lodestone status'");
    } else if (overview.plan().point().lineage().isEmpty()) {
      err.println("next:  set up backups: lodestone init --help");
    } else if (overview.hosts().stream().anyMatch(RecoveryOverview.Host::restoresAgent)) {
      err.println(
          "next:  check the repository in "
              + AgentFiles.SETTINGS
              + ", then start the agents with 'lodestone init --hosts'");
    } else {
      warning(
          "no backup agent runs on "
              + String.join(", ", withoutAgent)
              + "; unless one runs elsewhere, nothing is backed up");
      err.println(
          KeyText.visible(
              "next:  start the agent or restart 'backup run'. On a replaced machine: lodestone init "
                  + ShellWords.quote(overview.plan().point().source())
                  + " --keyset FILE --service, with your earlier --keep"));
    }
    err.println("next:  delete the old data once you no longer need --undo");
  }
}
