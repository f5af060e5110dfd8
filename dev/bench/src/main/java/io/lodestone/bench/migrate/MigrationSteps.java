package io.lodestone.bench.migrate;

import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A migration by log to one new member, for a benchmark that measures its steps apart. */
@NullMarked
public final class MigrationSteps implements AutoCloseable {
  private final MoveRun move;

  public MigrationSteps(Path lodestone, Path folder, EtcdCluster source) throws IOException {
    Newcomer destination = Newcomer.etcd("3.5", 1, folder.resolve("destination"));
    move =
        new MoveRun(
            lodestone, folder, source, destination, FreePorts.take(), List.of("by-log: true"));
  }

  /** Starts the migration, and returns once the destination's data are written. */
  public void seed() throws IOException, InterruptedException {
    move.start();
    move.awaitEvent(Event.SEEDED);
  }

  public void catchUp() throws IOException, InterruptedException {
    move.awaitClose();
  }

  /** Asks for the cutover, and returns once both sides are compared. The fence follows. */
  public void prove() throws IOException, InterruptedException {
    move.requestCutover();
    move.awaitEvent(Event.REHEARSED);
  }

  @Override
  public void close() {
    move.close();
  }
}
