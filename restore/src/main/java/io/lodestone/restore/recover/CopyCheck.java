package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogTail;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a recovery makes a copy of a cluster that lives on elsewhere. Such a copy must
 * leave the original's backup alone, unless the takeover is accepted. Confined to one thread.
 */
@NullMarked
final class CopyCheck {
  /** What is known about the cluster whose backup is restored. */
  enum Original {
    /** It is lost, or this recovery may take its place. */
    REPLACED,
    LIVES,
    /** The repository does not answer. */
    UNKNOWN
  }

  private final RecoveryHosts hosts;
  private final RecoveryOptions options;
  private final RecoveryPlanner.Planned planned;
  private final BackupWatch watch;
  private Original original = Original.REPLACED;
  private String failure = "";

  CopyCheck(RecoveryHosts hosts, RecoveryOptions options, RecoveryPlanner.Planned planned) {
    this.hosts = hosts;
    this.options = options;
    this.planned = planned;
    this.watch = new BackupWatch(hosts.time(), () -> newestEnd().map(Map.Entry::getValue));
  }

  /** Returns the result of the last look. */
  Original original() {
    return original;
  }

  /** Looks while the old members may still run, and be the original. Can take 20 seconds. */
  void lookBeforeStop() throws InterruptedException {
    look(planned.replacesRunning());
  }

  /** Looks once the old members are gone. An original that was seen alive stays so. */
  void lookAgain() throws InterruptedException {
    look(false);
  }

  private void look(boolean mayRunHere) throws InterruptedException {
    if (original == Original.LIVES
        || !options.restoresAgent
        || options.consent.covers(Harm.Kind.BACKUP_TAKEOVER)) {
      return;
    }
    try {
      boolean lives =
          !(mayRunHere && runsHere())
              && (hasSnapshotAfterPlan() || watch.isConfirmed(this::announce));
      original = lives ? Original.LIVES : Original.REPLACED;
    } catch (IOException
        | UncheckedIOException
        | UnreachableStoreException
        | RefusedStoreException e) {
      original = Original.UNKNOWN;
      failure = FailureText.reason(e);
    } catch (LodestoneException e) {
      // After a loss of data or damage, the backup has no current lineage until an agent runs.
      original = Original.REPLACED;
      options.listener.warning(
          "cannot tell whether the original cluster is still backed up: " + e.getMessage());
    }
  }

  /**
   * A backup that no agent holds has no marks, but a snapshot from after the plan also shows that
   * its cluster lives. That matters only if this recovery would bring an agent to the backup.
   */
  private boolean hasSnapshotAfterPlan() throws IOException {
    return planned.overview().hosts().stream().anyMatch(MachinePlan::restoresAgent)
        && newestEnd()
            .map(Map.Entry::getValue)
            .filter(end -> end.writer().map(WriterStatus::released).orElse(true))
            .filter(end -> end.at().isAfter(planned.plan().madeAt()))
            .isPresent();
  }

  private void announce() {
    options.listener.planning("checking whether the original cluster is still being backed up");
  }

  /** The end of the old cluster's backup, with that cluster's id. */
  private Optional<Map.Entry<Long, LogTail>> newestEnd() throws IOException {
    Optional<RecoveryHistory> history = planned.source().history();
    return history.isEmpty()
        ? Optional.empty()
        : history.get().endsBefore(planned.plan()).stream()
            .max(Comparator.comparing(end -> end.getValue().at()));
  }

  /** Whether the cluster that is backed up is the one that this recovery is about to stop. */
  private boolean runsHere() throws IOException, InterruptedException {
    Optional<Map.Entry<Long, LogTail>> end = newestEnd();
    if (end.isEmpty()) {
      return false;
    }
    ClusterId clusterId = new ClusterId(end.get().getKey());
    long backedUp = end.get().getValue().revision();
    for (int i = 0; i < hosts.all().size(); i++) {
      MachinePlan host = planned.overview().hosts().get(i);
      if (host.installation().hasMember()
          && host.remaining() == Remaining.EVERYTHING
          && hosts.all().get(i).steps().findRunning(List.of()).stream()
              .anyMatch(own -> mayBe(own, clusterId, backedUp))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBe(PeerStatus member, ClusterId clusterId, long backedUp) {
    return !member.clusterId().contradicts(clusterId)
        && (member.revision() == 0 || member.revision() >= backedUp);
  }

  /** Says why no agent is started, unless the original is {@link Original#REPLACED}. */
  Shortfall shortfall() {
    return original == Original.LIVES
        ? new Shortfall(
            "the original cluster is still being backed up, so this one is a copy: it is NOT BACKED UP, and the original's backup stays as it is",
            "if this cluster is to replace the original, stop that one and its agent, and run this command again within ten minutes",
            RecoveryRemedy.DECLARE_COPY,
            RecoveryRemedy.TAKE_OVER_BACKUP)
        : new Shortfall(
            "the agent is not started, since the repository cannot be asked whether this is a copy: "
                + failure,
            "once it answers, run this command again within ten minutes, or install the agent",
            RecoveryRemedy.INSTALL_AGENT);
  }
}
