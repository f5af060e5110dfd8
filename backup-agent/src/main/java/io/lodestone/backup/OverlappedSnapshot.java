package io.lodestone.backup;

import com.google.common.collect.Comparators;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.SnapshotProgress;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.db.StreamingRowReader;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot whose first rows are compressed and uploaded while the rest is still downloading.
 *
 * <p>That works as far as the file's pages are in order: in a database that was never compacted, or
 * was defragmented since. Only the complete file proves it. If the early rows were not its first,
 * they are discarded, and the stream delivers all rows. Confined to the writer's thread, except for
 * the download's callbacks.
 */
@NullMarked
final class OverlappedSnapshot implements RevisionStream {
  private static final Logger LOG = LoggerFactory.getLogger(OverlappedSnapshot.class);

  /** Some megabytes arrive in this time. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final RepositoryWriter writer;
  private final BackupProgress counted;
  private final Arrivals arrivals;
  private final RevisionStream stream;
  private boolean downloading = true;
  private long earlyRows;
  private long earlyBytes;

  /**
   * @param source makes a source that downloads its snapshots with these options, and reads them
   *     with this decoder
   */
  OverlappedSnapshot(
      BiFunction<SnapshotDecoder, FollowOptions, RevisionSource> source,
      FollowOptions options,
      Reason reason,
      RepositoryWriter writer,
      BackupProgress counted)
      throws IOException, InterruptedException {
    this.writer = writer;
    this.counted = counted;
    this.arrivals = new Arrivals(options.progress());
    this.stream = source.apply(this::remainder, options.withProgress(arrivals)).openAtBase(reason);
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (!downloading) {
      return stream.poll(maxWait);
    }
    for (Optional<RevisionRecord> row = arrivals.nextRow();
        row.isPresent();
        row = arrivals.nextRow()) {
      writer.acceptAhead(row.get());
      counted.captured(row.get());
      earlyRows++;
      earlyBytes += row.get().value().size();
    }
    return stream.poll(Comparators.min(maxWait, PAUSE));
  }

  /** What the writer still lacks of the complete file. */
  private RevisionSource remainder(Path file) throws IOException {
    if (!downloading) {
      return new SnapshotFileSource(file); // A stream that follows the cluster needs another base.
    }
    downloading = false;
    Optional<SnapshotFileSource> rest = arrivals.rest(file);
    if (rest.isEmpty()) {
      writer.discardAhead();
      counted.discarded(earlyRows, earlyBytes);
    }
    return rest.orElseGet(() -> new SnapshotFileSource(file));
  }

  @Override
  public long waitingBytes() {
    return stream.waitingBytes();
  }

  @Override
  public void close() throws IOException {
    try (arrivals) {
      stream.close();
    }
  }

  /** Reads the rows of the first attempt at a download. Thread-safe. */
  private static final class Arrivals implements SnapshotProgress, Closeable {
    private final SnapshotProgress progress;
    private Optional<Path> file = Optional.empty();
    private Optional<StreamingRowReader> reader = Optional.empty();
    private Optional<ItemReader<RevisionRecord>> batch = Optional.empty();
    private Revision last = new Revision(0, 0);
    private boolean usable = true;

    Arrivals(SnapshotProgress progress) {
      this.progress = progress;
    }

    @Override
    public void received(long receivedBytes, long remainingBytes) {
      progress.received(receivedBytes, remainingBytes);
    }

    @Override
    public synchronized void begun(Path next) {
      progress.begun(next);
      usable &= file.isEmpty();
      file = Optional.of(next);
    }

    @Override
    public synchronized void stored(ByteBuffer bytes) {
      progress.stored(bytes.duplicate());
      try {
        if (usable && reader.isEmpty()) {
          reader = Optional.of(StreamingRowReader.open(file.orElseThrow()));
        }
        if (usable) {
          reader.orElseThrow().arrived(bytes);
        }
      } catch (IOException | LodestoneException e) {
        giveUp(e);
      }
    }

    /** Empty after each batch of rows. */
    synchronized Optional<RevisionRecord> nextRow() {
      if (!usable || reader.isEmpty()) {
        return Optional.empty();
      }
      try {
        ItemReader<RevisionRecord> rows = batch.isPresent() ? batch.get() : reader.get().next();
        Optional<RevisionRecord> row = rows.next();
        batch = row.map(more -> rows);
        if (row.isPresent()) {
          usable = row.get().revision().isAfter(last);
          last = row.get().revision();
        }
        return row.filter(ordered -> usable);
      } catch (IOException | LodestoneException e) {
        giveUp(e);
        return Optional.empty();
      }
    }

    /** A free page may hold anything. Real damage shows again when the complete file is read. */
    private void giveUp(Exception cause) {
      usable = false;
      LOG.atDebug().setCause(cause).log("the snapshot is read once it is complete");
    }

    synchronized Optional<SnapshotFileSource> rest(Path complete) throws IOException {
      return usable && reader.isPresent() && file.equals(Optional.of(complete))
          ? reader.get().rest()
          : Optional.empty();
    }

    @Override
    public synchronized void close() throws IOException {
      usable = false;
      if (reader.isPresent()) {
        reader.get().close();
      }
    }
  }
}
