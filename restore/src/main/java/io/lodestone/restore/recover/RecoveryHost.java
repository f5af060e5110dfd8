package io.lodestone.restore.recover;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A member's machine, as a recovery drives it. Every step does nothing if it is done already.
 * Arguments and results travel as JSON to other machines. Confined to one thread.
 */
interface RecoveryHost extends AutoCloseable {
  /** A machine's name, and its last recovery. */
  record Status(String hostName, Optional<Journal> journal) {}

  /** What a recovery will work with; {@code installation} names one of several. */
  record Setup(
      Optional<String> installation,
      List<KeptFile> files,
      MemberLogin login,
      boolean replacesFiles,
      HostMap map) {
    public Setup(Optional<String> installation, List<KeptFile> files, MemberLogin login) {
      this(installation, files, login, false, HostMap.NONE);
    }

    Setup replacingFiles() {
      return new Setup(installation, files, login, true, map);
    }

    Setup with(List<KeptFile> kept) {
      return new Setup(installation, kept, login, replacesFiles, map);
    }
  }

  /** What a machine runs, and the kept files that it lacks. */
  record Survey(Installation installation, FileRestore.Changes files) {
    public Survey(Installation installation, List<String> missingFiles) {
      this(installation, new FileRestore.Changes(missingFiles, List.of(), List.of()));
    }

    public List<String> missingFiles() {
      return files.missing();
    }
  }

  /** A member that knows a leader. Its revision is 0 if unknown. */
  record Quorum(String endpoint, long revision) {
    String describe() {
      return endpoint + " has a leader" + (revision == 0 ? "" : ", at revision " + revision);
    }
  }

  /** The last entry of a member's Raft log. */
  record LogEnd(long term, long index) {}

  /** A snapshot of the member's own data. */
  record Export(long revision, Instant stateAt, RecordedMembers recorded) {
    /** An export whose members are known to be these voters. */
    public Export(long revision, Instant stateAt, List<MemberSpec> voters) {
      this(
          revision,
          stateAt,
          new RecordedMembers(
              voters.stream()
                  .map(
                      voter ->
                          new MemberList.Entry(
                              "", voter.name(), voter.peerUrls(), List.of(), false))
                  .toList(),
              true));
    }

    public List<MemberSpec> members() {
      return recorded.namedVoters();
    }
  }

  /** Waits until no other recovery works on the machine. This is the first call. */
  Status status() throws IOException, InterruptedException;

  /** Finds the member. Changes nothing. Must come before the calls below, except for the undo. */
  Survey survey(Setup setup) throws IOException, InterruptedException;

  /** Asks the machine's member, and these others. Returns the status of those that respond. */
  List<PeerStatus> findRunning(List<MemberList.Entry> others)
      throws IOException, InterruptedException;

  /** Empty if the member has no data. */
  Optional<LogEnd> logEnd() throws IOException;

  /**
   * The revision in the member's database, which its log may exceed; 0 if it is lost or damaged.
   */
  long storedRevision();

  Export export() throws IOException, InterruptedException;

  /** Reads the next bytes of the exported snapshot; none at its end. */
  byte[] readExport(long offset) throws IOException;

  /** Appends to the snapshot that is restored; offset 0 begins it again. */
  void receive(long offset, byte[] bytes) throws IOException;

  void begin(RecoveryPlan plan, String member) throws IOException;

  /** Restores beside the present data, which stay in use. */
  void stage() throws IOException, InterruptedException;

  void stop() throws IOException, InterruptedException;

  /** Puts missing files back, the old data aside, and the new data in their place. */
  void replace() throws IOException;

  void startMember() throws IOException, InterruptedException;

  /** Tries one linearizable read; empty once it succeeds, else the reason. */
  Optional<String> probe() throws IOException, InterruptedException;

  HashProof prove() throws IOException, InterruptedException;

  /** Returns the end of the member's log. */
  String memberLog() throws IOException, InterruptedException;

  /** Starts what depends on the member, and waits this long for the API server if there is one. */
  void startDependents(Duration timeout) throws IOException, InterruptedException;

  /** Installs and starts the backup agent, whose settings are back. */
  void startAgent() throws IOException, InterruptedException;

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
