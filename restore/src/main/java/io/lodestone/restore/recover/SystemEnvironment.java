package io.lodestone.restore.recover;

import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.member.InstalledMember;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.PointData;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Real machines, processes and time. Immutable. */
public record SystemEnvironment(Optional<RestoreTarget.StoreFormat> storeFormat)
    implements Environment {
  @Override
  public Scheduler scheduler() {
    return Scheduler.system();
  }

  @Override
  public LocalMember memberOn(Machine machine, Path stateDirectory) throws IOException {
    return new InstalledMember(machine, storeFormat, stateDirectory);
  }

  @Override
  public RecoveryHost connect(String host, List<String> command) throws IOException {
    return RecoveryHost.PROTOCOL.connect(host, command);
  }

  @Override
  public void writeSnapshot(PointData data, Path file) throws IOException, InterruptedException {
    data.restore().into(RestoreTarget.snapshotFile(file)).run();
  }

  @Override
  public AuthState readAuthState(PointData data) throws IOException, InterruptedException {
    return data.readAuthState();
  }

  @Override
  public <T> List<T> runAll(List<Call<T>> calls) throws IOException, InterruptedException {
    List<BackgroundTask<T>> tasks = new ArrayList<>();
    try {
      calls.forEach(call -> tasks.add(BackgroundTask.start("recover-host", call::run)));
      List<T> results = new ArrayList<>();
      for (BackgroundTask<T> task : tasks) {
        results.add(task.result());
      }
      return results;
    } finally {
      tasks.forEach(BackgroundTask::close);
    }
  }
}
