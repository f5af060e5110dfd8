package io.lodestone.repository.notes;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Stores the revisions of one lineage that users have marked to be kept, each in an object of its
 * own.
 *
 * <p>A user may mark a revision while an expiry is about to delete its entries. So each side first
 * writes, and then checks for the other. A mark is created first. If its revision can no longer be
 * restored then, the mark is deleted again, and the user gets an error. An expiry first creates the
 * spans that mark entries as expired. If it finds a new mark then, it removes these spans and
 * deletes no entries.
 */
public final class Marks {
  private static final int MAX_BYTES = 4 << 10;

  private final EntryLog log;

  public Marks(EntryLog log) {
    this.log = log;
  }

  /** All marks, ascending by revision. */
  public List<Mark> list() throws IOException {
    List<Mark> marks = new ArrayList<>();
    Iterator<StoredObject> listed = log.store().list(log.names().marks(), "");
    while (listed.hasNext()) {
      read(listed.next().name()).ifPresent(marks::add);
    }
    return marks;
  }

  /** Reads a mark; empty if it was deleted meanwhile. */
  private Optional<Mark> read(String name) throws IOException {
    try (InputStream in = log.store().read(name, 0, MAX_BYTES)) {
      return Optional.of(HeaderJson.read(Mark.class, name, ByteString.readFrom(in)));
    } catch (MissingObjectException e) {
      return Optional.empty();
    } catch (CorruptDataException e) {
      // The name still tells which revision has to be kept.
      return log.names().numberOf(log.names().marks(), name).stream()
          .mapToObj(revision -> new Mark(revision, Instant.EPOCH))
          .findFirst();
    }
  }

  /** Keeps a revision for good, whatever the retention; fails if it cannot be restored. */
  public Mark add(long revision, Clock clock) throws IOException {
    Mark mark = new Mark(revision, clock.instant());
    set(mark);
    return mark;
  }

  /** Marks a revision; fails if it cannot be restored. The mark is durable when this returns. */
  public void set(Mark mark) throws IOException {
    String name = log.names().mark(mark.revision());
    boolean marked = IdempotentCreate.create(log.store(), name, HeaderJson.write(mark));
    if (!marked && mark.until().isEmpty() && read(name).flatMap(Mark::until).isPresent()) {
      log.store().overwrite(name, HeaderJson.write(mark));
    }
    try {
      RecoveryPointIndex.read(log.reopened()).covering(mark.revision());
    } catch (LodestoneException e) {
      if (marked) {
        log.store().delete(name);
      }
      throw e;
    }
  }

  /** Deletes a mark; fails if there is none. */
  public void remove(long revision) throws IOException {
    String name = log.names().mark(revision);
    if (log.store().size(name).isEmpty()) {
      throw new LodestoneException(
          "revision " + revision + " of lineage " + log.lineage() + " is not marked",
          "the marked revisions are " + list().stream().map(Mark::revision).toList());
    }
    log.store().delete(name);
  }

  /** Deletes the marks that have run out. */
  public void removeRunOut(Instant now) throws IOException {
    for (Mark mark : list()) {
      if (mark.hasRunOut(now)) {
        log.store().delete(log.names().mark(mark.revision()));
      }
    }
  }
}
