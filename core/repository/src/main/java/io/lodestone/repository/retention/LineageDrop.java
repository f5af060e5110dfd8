package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.BallotStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.write.TakeoverTimeout;
import java.io.IOException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Deletes all objects of a lineage. If that is interrupted, the next run deletes the rest. */
public final class LineageDrop {

  private LineageDrop() {}

  /** Fails while an agent writes the lineage, and if it has marked revisions. */
  public static void requireDead(EntryLog log, Instant now) throws IOException {
    String lineage = log.names().lineage();
    Optional<WriterStatus> writer =
        log.writer()
            .filter(
                note ->
                    !note.released()
                        && note.age(now).compareTo(TakeoverTimeout.WHEN_SILENT.silence()) < 0);
    if (writer.isPresent()) {
      throw new LodestoneException(
          "lineage " + lineage + " is being written by " + writer.get().holder(),
          "only a lineage that has ended can be dropped: check the name, or stop that agent");
    }
    List<Long> marks = new Marks(log).list().stream().map(Mark::revision).toList();
    if (!marks.isEmpty()) {
      throw new LodestoneException(
              "lineage " + lineage + " has marked revisions: " + marks,
              "if you no longer need them, remove their marks")
          .remediedBy(new LineageRemedy(LineageRemedy.Action.UNMARK, lineage.toString()));
    }
  }

  /**
   * Deletes a lineage for good, and returns the number of its objects. Fails while an agent writes
   * it, and if it has marked revisions.
   */
  public static long drop(EntryLog log, Instant now) throws IOException {
    requireDead(log, now);
    ObjectStore store = log.store();
    String root = log.names().root();
    // A proposal that stayed would become an entry of the next lineage with this name.
    long votes = store.usesBallots() ? delete(store, BallotStore.votesAbout(root)) : 0;
    return votes + delete(store, root);
  }

  private static long delete(ObjectStore store, String prefix) throws IOException {
    long deleted = 0;
    Iterator<StoredObject> objects = store.list(prefix, "");
    while (objects.hasNext()) {
      store.delete(objects.next().name());
      deleted++;
    }
    return deleted;
  }
}
