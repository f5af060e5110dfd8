package io.lodestone.restore.member;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The member of this machine with its services and files. {@link JournaledSteps} records what is
 * done to it. Every call may be repeated. Confined to one thread.
 */
public interface LocalMember extends AutoCloseable {

  /**
   * Finds the member, as it will be once its files are back. Changes nothing. The calls without an
   * {@link Installation} need this first.
   *
   * @param recorded the installation in the journal of an unfinished run
   * @param undoneFiles in an undo, the tree with the files that come back
   */
  MachineSurvey find(
      SurveyRequest setup, Optional<Installation> recorded, Optional<Path> undoneFiles)
      throws IOException, InterruptedException;

  /** Finds out what the machine lacks to run the member, as it is now. Changes nothing. */
  MachinePreparation planPreparation() throws IOException, InterruptedException;

  /**
   * Plans again, and creates what the machine lacks. Fails with a hint if the member would not
   * start.
   *
   * @param units the folder for {@link #enableUnits}
   */
  void prepare(Path units) throws IOException, InterruptedException;

  /** Whether every file that differs from the kept one is replaced. */
  boolean replacesAllFiles();

  /** Returns the quota in the member's settings; empty if there is no member. */
  default Optional<BackendQuota> quota() throws IOException, InterruptedException {
    return Optional.empty();
  }

  Peers peers();

  /**
   * Asks the member at a client URL for the last committed entry that another one has acknowledged.
   * Returns 0 unless it leads, and tells.
   */
  long acknowledgedIndex(String clientUrl, long memberId);

  /** Empty if the place has no log. */
  Optional<MemberData> inspect(DataPlace place) throws IOException;

  /** The revision in a database, which its log may exceed; 0 if it is lost or damaged. */
  long storedRevision(DataPlace place);

  /** The revision that the data have with their log; 0 unless that is above {@code known}. */
  default long revisionAbove(DataPlace place, long known) {
    long stored = storedRevision(place);
    return stored > known ? stored : 0;
  }

  /** The state of authentication in a database; empty if it is lost or damaged. */
  Optional<AuthState> storedAuth(DataPlace place);

  /** Writes a snapshot of the data, with their log taken to its last entry. */
  MemberExport export(DataPlace place, Path file) throws IOException, InterruptedException;

  /** Writes the data of a plan's member. */
  void write(DataPlace staged, RecoveryPlan plan, String member, PointData data)
      throws IOException, InterruptedException;

  /** When this returns, the member and its dependents have ended. */
  void stop(Installation installation) throws IOException, InterruptedException;

  /**
   * Puts the kept files back.
   *
   * @param saved the tree that receives the files that are replaced
   */
  void putFilesBack(Path saved) throws IOException, InterruptedException;

  /** Returns before the member is ready. */
  void start() throws IOException, InterruptedException;

  /** Starts the services that ran when the member was found. */
  void startAsBefore(Installation installation) throws IOException, InterruptedException;

  /** Tries one linearizable read; empty once it succeeds, else the reason. */
  Optional<String> probe();

  /** Fails unless the member serves what {@link #write} has written. */
  HashProof prove(RecoveryPlan plan, PointData data) throws IOException, InterruptedException;

  String recentLog() throws IOException, InterruptedException;

  /**
   * Starts what depends on the member, and waits this long for the API server if there is one.
   *
   * @param changedFiles the trees with the files that this run has replaced or brought back
   */
  List<Remark> startDependents(List<Path> changedFiles, DeletedNodes deleted, Duration timeout)
      throws IOException, InterruptedException;

  /** Enables its units, records them in this folder, and returns warnings. */
  List<Remark> enableUnits(Path folder) throws IOException, InterruptedException;

  /** Takes {@link #enableUnits} back. */
  void disableUnits(Installation installation, Path folder)
      throws IOException, InterruptedException;

  void startAgent() throws IOException, InterruptedException;

  /** Starts the agent's unit if it is enabled and stopped. Returns whether it was. */
  boolean startStoppedAgent() throws IOException, InterruptedException;

  void installRepair() throws IOException, InterruptedException;

  boolean runsAgent() throws IOException;

  /** Returns the members that its settings name. */
  List<MemberList.Entry> configuredMembers() throws IOException, InterruptedException;

  /**
   * Fails with a hint if the cluster at these URLs has another of this machine's members instead.
   */
  default void requireInCluster(List<String> urls) throws IOException, InterruptedException {}

  /** Returns the members that its database lists; none if that cannot be read. */
  List<MemberList.Entry> storedMembers();

  /**
   * Connects to the cluster that the member rejoins. The caller closes the result.
   *
   * @param voters the client URLs of the other voters
   */
  Membership membership(ClusterId clusterId, List<String> voters, Duration timeout);

  @Override
  void close() throws IOException;
}
