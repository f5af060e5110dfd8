package io.lodestone.restore;

import com.google.common.io.Closer;
import io.lodestone.api.ClusterId;
import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.leases.LaterLog;
import io.lodestone.revisions.PrefetchedStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.leases.LeaseEndingStream;
import io.lodestone.revisions.leases.LeaseLookup;
import io.lodestone.revisions.leases.LeaseRepairStream;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The stream of a source that was opened for one restore. Reads ahead on a thread of its own,
 * reports progress, and closes the source with the stream. Confined to one thread.
 */
@NullMarked
final class OpenedSource implements RevisionStream {
  private static final int REPORT_EVERY = 1 << 14;

  private final RevisionStream stream;
  private final RestoreListener listener;
  private final Owner owner;
  private Closeable unpacked = () -> {};
  private long rows;
  private boolean closed;

  /** What the stream is read from. Only a repository does much more than close. */
  @FunctionalInterface
  interface Owner {
    void close();

    default Optional<BackupPoint> point() {
      return Optional.empty();
    }

    default Optional<RepositorySource> history() {
      return Optional.empty();
    }

    default Optional<LaterLog> laterLog(Consumer<String> warnings) {
      return Optional.empty();
    }

    /** Returns empty if the source certainly has nothing after the point. */
    default Optional<LeaseEndingStream.Decision> leaseDecision(Consumer<String> warnings)
        throws IOException {
      return Optional.empty();
    }

    /** Returns a warning if the source is a repository that continues in later lineages. */
    default Optional<String> laterLineages() {
      return Optional.empty();
    }

    /** Returns the harms of making a cluster of this point. */
    default List<Harm> harms() {
      return List.of();
    }

    /** Fails if the source is a snapshot that does not match its checksum. */
    default void verify() throws IOException {}

    default void reportBytes() {}

    /** Records in a repository that a new cluster continues from this point. */
    default void recordRestore() {}

    /** Records in a repository that this cluster takes over, if it is ever backed up. */
    default void recordSuccession(ClusterId clusterId, long bump, Consumer<String> warnings) {}

    default void recordStart(ClusterStart start, Consumer<String> warnings) {}

    /** Deletes what was kept for another attempt. */
    default void dropDownloads() throws IOException {}
  }

  OpenedSource(RevisionStream stream, RestoreListener listener, Owner owner) {
    this.stream = PrefetchedStream.of(stream);
    this.listener = listener;
    this.owner = owner;
  }

  /** Closes {@code files} after the stream, and returns this. */
  OpenedSource alsoClosing(Closeable files) {
    unpacked = files;
    return this;
  }

  Owner owner() {
    return owner;
  }

  /** Returns the point, if the source is a repository. */
  Optional<BackupPoint> point() {
    return owner.point();
  }

  /** Returns the point's lineage, if the source is a repository. */
  Optional<RepositorySource> history() {
    return owner.history();
  }

  /** Returns this stream with a lease for every leased key. Closing the result closes this. */
  LeaseRepairStream withLeases(LeaseRules rules) {
    LeaseLookup later = laterLog().map(LeaseLookup.class::cast).orElse(LeaseLookup.NONE);
    return new LeaseRepairStream(
        this, rules, later, RestoreSource.temporaryDirectory(), listener::warning);
  }

  /** Returns what the source has after the point, if it is a repository and has anything. */
  private Optional<LaterLog> laterLog() {
    return owner.laterLog(listener::warning);
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    Optional<StreamItem> item = stream.poll(maxWait);
    if (item.isPresent()) {
      count(item.get());
    }
    return item;
  }

  private void count(StreamItem item) {
    if (item instanceof RevisionRecord ? ++rows % REPORT_EVERY == 0 : item instanceof End) {
      owner.reportBytes();
      listener.rowsRead(rows);
    } else if (item instanceof BaseStart) {
      rows = 0;
    }
  }

  /** A failure is only a warning, since the restore may be complete. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (Closer all = Closer.create()) {
      all.register(unpacked);
      all.<Closeable>register(owner::close);
      stream.close();
    } catch (IOException | UncheckedIOException e) {
      listener.warning("cannot close the source: " + FailureText.of(e));
    }
  }
}
