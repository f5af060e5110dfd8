package io.lodestone.restore.recover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.ssh.RemoteCalls;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.MemberData;
import io.lodestone.restore.member.MemberExport;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A member's machine, as a recovery drives it. Every step does nothing if it is done already.
 * Arguments and results travel as JSON to other machines. Confined to one thread.
 */
public interface RecoveryHost extends OutageJournalHost, AutoCloseable {
  RemoteCalls<RecoveryHost> PROTOCOL = new RemoteCalls<>(RecoveryHost.class);

  /**
   * A machine's name, and its last recovery.
   *
   * @param swap how far that recovery has exchanged the data
   * @param hasRejoined whether the member has rejoined its cluster since, or begun to
   */
  record Status(
      String hostName,
      Optional<Journal> journal,
      DataReplacement.Progress swap,
      boolean hasRejoined) {}

  /** Waits until no other recovery works on the machine. This is the first call. */
  Status status() throws IOException, InterruptedException;

  /** Finds the member. Changes nothing. Must come before the calls below, except for the undo. */
  MachineSurvey survey(SurveyRequest setup) throws IOException, InterruptedException;

  /** Asks the machine's member, and these others. Returns the status of those that respond. */
  List<PeerStatus> findRunning(List<MemberList.Entry> others)
      throws IOException, InterruptedException;

  /**
   * Empty if the member has no data.
   *
   * @param before to take the data from before that recovery, instead of those in use
   */
  Optional<MemberData> inspect(Optional<RecoveryPlan> before) throws IOException;

  /**
   * The revision in the member's database, which its log may exceed; 0 if it is lost or damaged.
   * After a kill in the middle of a swap, the old data count too, since a new plan puts them back.
   */
  long storedRevision();

  /** The revision that the member has with its log; 0 unless that is above {@code known}. */
  long revisionAbove(long known);

  /** The state of authentication in the data that {@link #inspect} describes, if it is readable. */
  Optional<AuthState> storedAuth(Optional<RecoveryPlan> before) throws IOException;

  /** Writes a snapshot of the data that {@link #inspect} describes. */
  MemberExport export(Optional<RecoveryPlan> before) throws IOException, InterruptedException;

  /** Returns the size of that snapshot. */
  long exportedBytes() throws IOException;

  /** Returns the member's quota; empty if the machine has no member. */
  Optional<BackendQuota> quota() throws IOException, InterruptedException;

  /** Reads the next bytes of the exported snapshot; none at its end. */
  byte[] readExport(long offset) throws IOException;

  /** Appends to the snapshot that is restored; offset 0 begins it again, and no bytes end it. */
  void receive(long offset, byte[] bytes) throws IOException;

  /**
   * Starts or resumes the journal of a plan. Returns whether the machine lacks a snapshot that it
   * needs.
   *
   * @param replacesRunning whether a person has agreed to stop a cluster that has a quorum
   */
  boolean begin(RecoveryPlan plan, String member, boolean replacesRunning)
      throws IOException, InterruptedException;

  /** Restores beside the present data, which stay in use. Returns warnings. */
  @CanIgnoreReturnValue
  List<String> stage() throws IOException, InterruptedException;

  void stop() throws IOException, InterruptedException;

  /** Puts missing files back, the old data aside, and the new data in their place. */
  void replace() throws IOException, InterruptedException;

  void startMember() throws IOException, InterruptedException;

  /** Tries one linearizable read; empty once it succeeds, else the reason. */
  Optional<String> probe() throws IOException, InterruptedException;

  HashProof prove() throws IOException, InterruptedException;

  /** Returns the end of the member's log. */
  String memberLog() throws IOException, InterruptedException;

  /** Starts what depends on the member, and waits this long for the API server if there is one. */
  List<Remark> startDependents(Duration timeout) throws IOException, InterruptedException;

  /** Installs and starts the backup agent, whose settings are back. */
  void startAgent() throws IOException, InterruptedException;

  /** Starts the agent's unit if it is enabled and stopped. Returns whether it was. */
  boolean startStoppedAgent() throws IOException, InterruptedException;

  /** Returns whether the member's database is too large for it to take writes. */
  boolean exceedsQuota() throws IOException, InterruptedException;

  /** Installs automatic repair, whose drop-in and settings are back. */
  void installRepair() throws IOException, InterruptedException;

  /** Returns whether a backup agent runs on the machine. */
  boolean runsAgent() throws IOException;

  /** Returns the finished journal. */
  Journal finish() throws IOException, InterruptedException;

  /** Stops the member, and puts the new data aside and the old data back. */
  void bringBack() throws IOException, InterruptedException;

  /** Starts what ran before the recovery, and returns the finished journal. */
  Journal finishUndo() throws IOException, InterruptedException;

  @Override
  void close() throws IOException;
}
