package io.lodestone.cli.recover;

import com.google.common.collect.Lists;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.RecoveryListener;
import io.lodestone.restore.recover.RecoveryListener.Step;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.RecoveryPlan;
import java.io.PrintWriter;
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

  RecoveryDisplay(CommandSpec command) {
    super(command);
    this.err = command.commandLine().getErr();
  }

  static String time(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  void plan(RecoveryOverview overview) {
    RecoveryPlan plan = overview.plan();
    RecoveryPlan.Point point = plan.point();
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
    overview.hosts().forEach(this::steps);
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

  private void steps(RecoveryOverview.Host host) {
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
    line(
        "put aside",
        "the old data, within "
            + installation.dataDirectory()
            + installation.walDirectory().map(wal -> " and " + wal).orElse(""));
    line("start", installation.member().describe() + ", wait for a quorum, and verify its HashKV");
    if (!installation.dependents().isEmpty()) {
      line("then start", names(installation.dependents()));
    }
  }

  private static List<String> folders(List<String> files) {
    return files.stream()
        .map(file -> file.substring(0, Math.max(1, file.lastIndexOf('/'))))
        .distinct()
        .toList();
  }

  private static String names(List<Service> services) {
    return services.stream().map(Service::describe).collect(Collectors.joining(", "));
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
          case FINISH -> "finishing";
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

  void nextSteps(RecoveryOverview overview, List<RecoveredMember> members) {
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
    err.println(
        overview.plan().point().lineage().isPresent()
            ? "next:  'backup agent' continues automatically in a new lineage; 'backup run'"
                + " must be restarted. Check with 'lodestone backup describe'"
            : "next:  start a continuous backup: lodestone backup run --help");
    err.println("next:  delete the old data once you no longer need --undo");
  }
}
