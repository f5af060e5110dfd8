package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.objects.ObjectNames;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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

  /** Every restore adds a note, and reads all. So they are fetched several at a time. */
  public List<ClusterStart> list() throws IOException {
    return ReadAhead.all(
            log,
            ObjectNames.list(log.store(), folder(log)),
            name -> Notes.read(log.store(), name, ClusterStart.class))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private static String folder(EntryLog log) {
    return LineageNotes.root(log) + "starts/";
  }
}
