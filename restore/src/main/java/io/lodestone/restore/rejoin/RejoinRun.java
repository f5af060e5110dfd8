package io.lodestone.restore.rejoin;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.JournaledSteps;
import io.lodestone.restore.member.LockedMachine;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.RejoinJournal.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Does the steps of a {@link Rejoin} that its journal does not record yet. Used once.
 *
 * @param othersVote fails with a hint unless the other voters have a quorum without this member
 */
record RejoinRun(
    LockedMachine locked,
    JournaledSteps<Stage, RejoinJournal> steps,
    Membership cluster,
    JournaledSteps.Work othersVote,
    RecoveryListener listener) {

  void run(DeletedNodes deleted, Duration timeout, Consumer<Shortfall> shortfalls)
      throws IOException, InterruptedException {
    // Also when it resumes, since another release may have been installed meanwhile.
    cluster.requireJoinableRelease();
    if (!journal().reached(Stage.STARTING)) {
      steps.prepare();
    }
    if (journal().stage() == Stage.ADDED) {
      // The old member may have been started again since the run that was killed.
      listener.rejoinStep(RejoinStep.STOP);
      steps.stop();
    }
    steps.complete(Stage.ADDED, this::replaceMember);
    steps.complete(Stage.STARTING, this::replaceData);
    steps.complete(
        Stage.DONE,
        () -> {
          steps.amend(journal().withHashKv(cluster.admit(newId(), listener)));
          listener.rejoinStep(RejoinStep.FINISH);
          steps.startDependents(
              Optional.empty(),
              deleted,
              timeout,
              remark -> remark.reportTo(listener::warning, shortfalls));
        });
  }

  /** The plan may be minutes old, so the other voters are asked before the stop and the removal. */
  private void replaceMember() throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.STOP);
    othersVote.run();
    steps.save(journal());
    steps.stop();
    if (journal().oldId().isPresent()) {
      remove(Membership.parseId(journal().oldId().get()));
    }
    listener.rejoinStep(RejoinStep.ADD);
    steps.amend(journal().withNewId(Long.toHexString(cluster.addLearner())));
  }

  private void remove(long oldId) throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.REMOVE);
    try {
      othersVote.run();
    } catch (LodestoneException e) {
      listener.warning("the cluster has changed, so this member is started again as it was");
      locked.cancelRejoin(journal().installation());
      throw e;
    }
    cluster.remove(oldId);
  }

  private void replaceData() throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.REPLACE);
    steps.putFilesBack();
    steps.stage(staged -> cluster.writeEmptyLog(staged, newId()));
    steps.swap().install();
  }

  private long newId() {
    return Membership.parseId(journal().newId().orElseThrow());
  }

  private RejoinJournal journal() {
    return steps.journal();
  }
}
