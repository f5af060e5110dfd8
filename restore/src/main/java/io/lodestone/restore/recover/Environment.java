package io.lodestone.restore.recover;

import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.LockedMachine;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What a recovery uses of the world around it, so that a simulation can stand in for that. */
public interface Environment {
  Scheduler scheduler();

  /**
   * Returns the member of a machine. The caller closes it.
   *
   * @param stateDirectory takes temporary files
   */
  LocalMember memberOn(Machine machine, Path stateDirectory) throws IOException;

  /** Waits until no other recovery or rejoin works on the machine. The caller closes the result. */
  default LockedMachine lock(Machine machine) throws IOException, InterruptedException {
    StateDirectory state = StateDirectory.open(machine, scheduler());
    try {
      return new LockedMachine(machine, state, memberOn(machine, state.path()), scheduler());
    } catch (IOException | RuntimeException e) {
      state.close();
      throw e;
    }
  }

  /** Starts a command that serves the steps of a recovery on another machine. */
  RecoveryHost connect(String host, List<String> command) throws IOException, InterruptedException;

  /** Writes the data of a point as a snapshot file, for other machines. */
  void writeSnapshot(PointData data, Path file) throws IOException, InterruptedException;

  /** Reads whether the data of a point have authentication on, and the revision of their users. */
  AuthState readAuthState(PointData data) throws IOException, InterruptedException;

  /** Work that waits for a machine. */
  interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs the calls side by side, and returns their results in order when all have ended. */
  <T> List<T> runAll(List<Call<T>> calls) throws IOException, InterruptedException;
}
