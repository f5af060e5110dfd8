package io.lodestone.repository.notes;

import io.lodestone.repository.ClusterStart;
import io.lodestone.repository.LineageNotes;
import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Stores each {@link ClusterStart} of a lineage in an object of its own. Thread-safe. */
@NullMarked
public final class ClusterStarts {
  private final EntryLog log;

  public ClusterStarts(EntryLog log) {
    this.log = log;
  }

  public void add(ClusterStart start) throws IOException {
    String name =
        String.format(
            Locale.ROOT,
            "%s%020d-%016x",
            folder(log),
            start.startRevision(),
            ThreadLocalRandom.current().nextLong());
    Notes.write(log.store(), name, start);
  }

  public List<ClusterStart> list() throws IOException {
    List<ClusterStart> starts = new ArrayList<>();
    for (String name : LineageNotes.names(log, folder(log))) {
      Notes.read(log.store(), name, ClusterStart.class).ifPresent(starts::add);
    }
    return starts;
  }

  private static String folder(EntryLog log) {
    return LineageNotes.root(log) + "starts/";
  }
}
