package io.lodestone.restore.rejoin;

import com.google.common.collect.Comparators;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.LockedMachine;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.RejoinJournal.Stage;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataReplacement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Does the steps of a {@link Rejoin} that its journal does not record yet. Used once. */
public final class RejoinRun {
  private final LockedMachine locked;
  private final StateDirectory state;
  private final LocalMember member;
  private final RecoveryListener listener;

  private final Consumer<Shortfall> shortfalls;
  private RejoinJournal journal;

  /** Fails with a hint unless the other voters have a quorum without this machine's member. */
  interface Precondition {
    void check() throws IOException, InterruptedException;
  }

  RejoinRun(
      LockedMachine locked,
      RejoinJournal journal,
      RecoveryListener listener,
      Consumer<Shortfall> shortfalls) {
    this.locked = locked;
    this.state = locked.state();
    this.member = locked.member();
    this.journal = journal;
    this.listener = listener;

    this.shortfalls = shortfalls;
  }

  /** Returns the finished journal. */
  RejoinJournal run(
      Membership cluster, Precondition othersVote, DeletedNodes deleted, Duration timeout)
      throws IOException, InterruptedException {
    // Also when it resumes, since another release may have been installed meanwhile.
    cluster.requireJoinableRelease();
    if (!journal.reached(Stage.STARTING)) {
      member.prepare(state.enabledUnits(journal.aside()));
    }
    if (!journal.reached(Stage.ADDED)) {
      removeOldMember(cluster, othersVote);
      listener.rejoinStep(RejoinStep.ADD);
      journal = journal.withNewId(Long.toHexString(cluster.addLearner()));
      advance(Stage.ADDED);
    } else if (!journal.reached(Stage.STARTING)) {
      listener.rejoinStep(RejoinStep.STOP);
      member.stop(journal.installation());
    }
    long id = Membership.parseId(journal.newId().orElseThrow());
    if (!journal.reached(Stage.STARTING)) {
      replaceData(cluster, id);
    }
    journal = journal.withHashKv(cluster.admit(id, listener));
    listener.rejoinStep(RejoinStep.FINISH);
    member
        .enableUnits(state.enabledUnits(journal.aside()))
        .forEach(remark -> remark.reportTo(listener::warning, shortfalls));
    member
        .startDependents(
            List.of(state.replacedFiles(journal.aside())),
            deleted,
            Comparators.min(timeout, LocalMember.START_TIMEOUT))
        .forEach(remark -> remark.reportTo(listener::warning, shortfalls));
    advance(Stage.DONE);
    return journal;
  }

  /**
   * The plan may be minutes old, so the other voters are asked again before each of the two steps.
   */
  private void removeOldMember(Membership cluster, Precondition othersVote)
      throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.STOP);
    othersVote.check();
    state.write(journal);
    member.stop(journal.installation());
    if (journal.oldId().isEmpty()) {
      return;
    }
    listener.rejoinStep(RejoinStep.REMOVE);
    try {
      othersVote.check();
    } catch (LodestoneException e) {
      listener.warning("the cluster has changed, so this member is started again as it was");
      locked.cancelRejoin(journal.installation());
      throw e;
    }
    cluster.remove(Membership.parseId(journal.oldId().get()));
  }

  private void replaceData(Membership cluster, long id) throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.REPLACE);
    if (member.replacesAllFiles()) {
      state.recordReplacingFiles(journal.aside());
    }
    member.putFilesBack(state.replacedFiles(journal.aside()));
    DataReplacement swap = journal.swapOn(locked.machine());
    swap.stage(journal.installation().user(), staged -> cluster.writeEmptyLog(staged, id));
    swap.install();
    advance(Stage.STARTING);
  }

  private void advance(Stage stage) throws IOException {
    journal = journal.at(stage, locked.time().now());
    state.write(journal);
  }
}
