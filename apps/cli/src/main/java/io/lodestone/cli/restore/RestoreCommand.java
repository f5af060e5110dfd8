package io.lodestone.cli.restore;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.repository.point.LogTail;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.OtherPointException;
import io.lodestone.restore.PreparedRestore;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.TransferReport;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code restore}, which restores any source into etcd data directories, a store, or a
 * snapshot file.
 */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Restores any revision or time in a backup into data directories for stock etcd,"
          + " a store, or a snapshot file.",
      "It prints the command that starts each member. It works around damaged objects"
          + " where it can.",
      "If the backup has several histories (lineages), for example because etcd restarted empty, it asks for --lineage.",
      "The target must be new or empty, and appears atomically, even on a mounted volume."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # every member of a new cluster, in /srv/m1 and /srv/m2",
      "  lodestone restore --repository s3://backups/prod --data-dir /srv \\",
      "      --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380",
      "  # the members recorded in last night's snapshot, each in /srv/<name>",
      "  lodestone restore --from-snapshot-file etcd-snapshot-node1-1793534400.zip --data-dir /srv",
      "  # one member, as it was at noon",
      "  lodestone restore --repository file:/backups/prod --at 2026-11-01T12:00:00Z --name m1 \\",
      "      --initial-cluster m1=http://10.0.0.1:2380 --data-dir /var/lib/etcd",
      "  # a store, to be served by: lodestone store --data-dir /var/lib/lodestone/m1",
      "  lodestone restore --repository s3://backups/prod --store-dir /var/lib/lodestone/m1",
      "  # the last surviving disk of a cluster that lost its quorum",
      "  lodestone restore --from-member-dir /mnt/old/etcd --initial-cluster m1=http://10.0.0.1:2380 --data-dir /srv",
      "  # the same, if the member kept its WAL on another disk",
      "  lodestone restore --from-member-dir /mnt/old/etcd --from-wal-dir /mnt/log/wal --store-dir /srv/store",
      "  # a snapshot for talosctl, as of ten minutes ago",
      "  lodestone restore --repository s3://backups/prod --at '10 minutes ago' --for talos --output-dir out",
      "  # a snapshot file at revision 12345",
      "  lodestone restore --repository file:/backups/prod --at 12345 --output-file snapshot.db"
    })
public final class RestoreCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @ArgGroup(exclusive = false, heading = "Source%n")
  private final RestoreSourceOptions source = new RestoreSourceOptions();

  @ArgGroup(exclusive = false, heading = "Target%n")
  private final RestoreTargetOptions target = new RestoreTargetOptions();

  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  private HolderChanges holderChanges = HolderChanges.NONE;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Optional<String> misuse = source.misuse().or(target::misuse);
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    try (BackgroundTask<List<MemberDescription>> installed =
        BackgroundTask.start("machine-scan", target::installedMembers)) {
      return restore(installed);
    }
  }

  private Ending restore(BackgroundTask<List<MemberDescription>> installed)
      throws IOException, InterruptedException {
    try (Display display = new Display()) {
      Restore restore = source.toRestore(lineage, keyset).reportingTo(display);
      if (!target.lacksMembers() && !target.namesToken()) {
        return run(restore, display, installed);
      }
      // The source is read twice, first for its members.
      try (PreparedRestore prepared = restore.prepare()) {
        if (target.lacksMembers()) {
          takeMembers(prepared.restore());
        }
        return run(prepared.restore(), display, installed);
      }
    } catch (OtherPointException e) {
      throw JoiningCommand.addTo(e, command.commandLine().getParseResult().originalArgs());
    } catch (CorruptDataException | TruncatedDataException e) {
      throw source.canBeSalvaged()
          ? e.remediedBy(
              Stream.concat(e.remedies().stream(), Stream.of(RecoveryRemedy.SALVAGE))
                  .toArray(Remedy[]::new))
          : e;
    }
  }

  private void takeMembers(Restore restore) throws IOException, InterruptedException {
    String members = target.takeMembers(restore.members());
    PrintWriter err = command.commandLine().getErr();
    err.println(
        "using the members recorded in the source: --initial-cluster " + KeyText.visible(members));
    err.flush();
  }

  private Ending run(
      Restore restore, Display display, BackgroundTask<List<MemberDescription>> installed)
      throws IOException, InterruptedException {
    return Runner.of(command)
        .accepting(accept.consent())
        .run(
            target.applyTo(restore).operation(),
            (plan, outcome) -> {
              display.close();
              output.print(describe(outcome.result()).shortfalls(outcome.shortfalls()));
              LeaseHolderReport.warn(holderChanges, command.commandLine().getErr());
              showNextSteps(outcome.result(), installed.result());
            });
  }

  /** Shows the bytes read of a repository, with the remaining time, and the rows of all else. */
  private final class Display extends RestoreDisplay {
    private volatile boolean ofRepository;
    private boolean replaced;

    Display() {
      super(command);
    }

    @Override
    public void lineageReplaced(String explanation) {
      replaced = true;
      warning(explanation);
    }

    @Override
    public void opened(Optional<BackupPoint> point) {
      point.ifPresent(found -> found.tail().ifPresent(tail -> announce(found, tail, replaced)));
      ofRepository = point.isPresent();
      if (ofRepository) {
        beginBar("restored", " MiB", 1 << 20);
      } else {
        beginBar("restored", " rows", 1);
      }
    }

    @Override
    public boolean wantsHolderChanges() {
      return true;
    }

    @Override
    public void holdersCompared(HolderChanges changes) {
      holderChanges = changes;
    }

    @Override
    public boolean wantsBytes() {
      return ProgressDisplay.isShown();
    }

    @Override
    public void bytesRead(long bytes, long totalBytes) {
      show(bytes, totalBytes);
    }

    @Override
    public void rowsRead(long rows) {
      if (!ofRepository) {
        show(rows);
      }
    }
  }

  /** Says what the restore leaves out, before it writes. */
  private void announce(BackupPoint point, LogTail tail, boolean replaced) {
    long leftOut = point.leftOutRevisions();
    String later =
        leftOut == 0
            ? (replaced ? ", the last of its lineage" : ", the newest in the backup")
                + ", as of "
                + Quantities.timeAndAge(tail.at(), Instant.now())
            : "; leaving out "
                + Quantities.count(leftOut, "later revision")
                + ", up to "
                + tail.revision()
                + " at "
                + Quantities.time(tail.at());
    PrintWriter err = command.commandLine().getErr();
    err.println("restoring revision " + point.revision() + later + "; any later changes are lost");
    if ((leftOut > 0 || replaced) && target.lacksBump()) {
      err.println(
          "hint:  if another tool will restore this file for clients that saw the later revisions, add --bump-revision auto");
    }
  }

  /** Says how to start what was restored: etcd comes up empty if it is given another directory. */
  private void showNextSteps(RestoreResult result, List<MemberDescription> installed)
      throws IOException, InterruptedException {
    PrintWriter err = command.commandLine().getErr();
    target.nextSteps(result.transfer()).forEach(line -> err.println(KeyText.visible(line)));
    target.placementHints(installed).forEach(line -> err.println(KeyText.visible(line)));
    DirectoryOwnerHint.of(target.serverDirectories()).forEach(err::println);
    if (target.leavesOutMembers()) {
      err.println(
          "hint:  restore the other members with the same options; each must report the cluster id "
              + result.clusterId().orElseThrow());
    }
  }

  private Report describe(RestoreResult result) {
    TransferReport transfer = result.transfer();
    Report report =
        new Report()
            .fact("revision", result.revision())
            .fact("stateOf", transfer.completeAt())
            .fact("leftOutRevisions", result.leftOutRevisions())
            .fact("compactRevision", result.compactRevision())
            .fact("rows", transfer.records())
            .fact("bytes", new Report.Size(transfer.bytes()))
            .fact("leases", transfer.leases())
            .fact("users", transfer.users())
            .fact("seconds", transfer.elapsed().toMillis() / 1000.0)
            .list("written");
    target
        .written()
        .forEach((member, path) -> report.row("written", "member", member, "path", path));
    return report;
  }
}
