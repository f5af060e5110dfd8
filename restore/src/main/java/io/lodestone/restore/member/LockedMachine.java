package io.lodestone.restore.member;

import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.state.StateDirectory;
import java.io.IOException;

/**
 * This machine with its member, while one recovery or rejoin holds its lock. Closing it releases
 * the lock. Confined to one thread.
 */
public record LockedMachine(
    Machine machine, StateDirectory state, LocalMember member, Scheduler time)
    implements AutoCloseable {
  /** Starts the member that a rejoin has stopped. If it was removed already, etcd refuses it. */
  public void cancelRejoin(Installation installation) throws IOException, InterruptedException {
    member.startAsBefore(installation);
    state.deleteRejoinJournal();
  }

  @Override
  public void close() throws IOException {
    try (state) {
      member.close();
    }
  }
}
