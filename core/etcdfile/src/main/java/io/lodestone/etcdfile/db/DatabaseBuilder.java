package io.lodestone.etcdfile.db;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.bolt.BoltWriter;
import io.lodestone.etcdfile.bolt.BoltWriter.BucketWriter;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Writes etcd's database from a revision stream. Rows are written as they arrive. Other state is
 * held in memory and written at the end. A new base starts the file again. Confined to one thread.
 *
 * <p>If the stream reports a compaction, the file records two compact revisions, as after a crash
 * during a compaction: that of the base, up to which rows have been removed, and the newest one.
 * etcd completes that one when it starts, but never shrinks its file. So with {@link
 * StoreImportOptions#omitsCompacted}, the builder copies the file without the {@link
 * CompactedRows}: at the end, and whenever a long stream has tripled its size.
 */
public final class DatabaseBuilder implements AutoCloseable {
  /**
   * The sequence of the key bucket in a file that has every row after its finished compaction. etcd
   * writes 0 there and ignores it.
   */
  static final long INTACT_HISTORY = 1;

  /** A smaller file is copied only at the end. */
  private static final long SMALL_BYTES = 16 << 20;

  /** A copy must save more than one part in this many. */
  private static final long NEGLIGIBLE_PARTS = 100;

  private final Path path;
  private final StoreImportOptions rules;
  private final StreamOrder order = StreamOrder.atBase();
  private BoltWriter writer;
  private BucketWriter rows;
  private SideStateWriter side = new SideStateWriter();
  private long lastRow;
  private int beginnings;
  private boolean intact = true;

  /** Whether the base came from a known cluster, rather than from a file. */
  private boolean baseFromCluster;

  /** The file's size when it last had no compacted rows that the source did not store too. */
  private long compactBytes;

  /** The compact revision at that time. */
  private long compactedTo;

  /** Writes to {@code path}, whose content is replaced. */
  public DatabaseBuilder(Path path, StoreImportOptions rules) throws IOException {
    this.path = path;
    this.rules = rules;
    startFile(path);
  }

  /** Takes the next item; see {@link io.lodestone.revisions.RevisionSink#accept}. */
  public void accept(StreamItem item) throws IOException {
    boolean inBase = order.inBase();
    order.advance(item);
    if (item instanceof RevisionRecord row) {
      addRow(row);
    } else if (item instanceof SideState state) {
      side.accept(state);
      if (state instanceof Compaction && !inBase) {
        limitGrowth();
      }
    } else if (item instanceof Complete && inBase) {
      compactBytes = writer.sizeBytes();
      compactedTo = side.compaction().scheduled();
    } else if (item instanceof BaseStart base) {
      baseFromCluster = !base.origin().equals(StreamOrigin.UNKNOWN);
      writer.close();
      side = new SideStateWriter();
      intact = true;
      startFile(path);
    }
  }

  /**
   * When this returns, a snapshot file with its trailer, truncated after the stream's last complete
   * revision, is on disk. Returns that revision. The builder cannot be used any more.
   */
  public long finishSnapshot() throws IOException {
    long complete = writeAll(Optional.empty());
    writer.finishWithTrailer();
    return complete;
  }

  /** As {@link #finishSnapshot}, but the database of a member, which has no trailer. */
  public long finishMember(RecordedRaftState identity) throws IOException {
    long complete = writeAll(Optional.of(identity));
    writer.finish();
    return complete;
  }

  /**
   * How often the file was begun: each new base begins it again, and so does each copy. As long as
   * this number stays the same, bytes in the file do not change, except for the first {@link
   * BoltWriter#META_BYTES}.
   */
  public int beginnings() {
    return beginnings;
  }

  /** The leases that are alive at the end of the stream so far, sorted by id. */
  public List<LeaseId> leases() {
    return side.leases();
  }

  private void startFile(Path file) throws IOException {
    writer = BoltWriter.create(file);
    for (EtcdBucket bucket : EtcdBucket.values()) {
      bucket(bucket);
    }
    rows = bucket(EtcdBucket.KEY);
    lastRow = 0;
    beginnings++;
  }

  private void addRow(RevisionRecord row) throws IOException {
    rows.put(row.rowKey(), row.value());
    lastRow = row.main();
  }

  /** Completes the file, except for its trailer, and returns its revision. */
  private long writeAll(Optional<RecordedRaftState> identity) throws IOException {
    long complete = finishRows();
    boolean mayShrink = mayHaveCompactedRows();
    writeOtherBuckets(complete, identity);
    if (!mayShrink) {
      return complete;
    }
    long compactRevision = rules.bumpRevisions() > 0 ? complete : compactRevision();
    CompactedRows compacted = findCompacted(compactRevision);
    long remaining = compacted.remainingBytes(writer.sizeBytes());
    if (isWellAbove(remaining) && hasRoomFor(remaining)) {
      copyWithout(compacted);
      writeOtherBuckets(complete, identity);
    }
    return complete;
  }

  /**
   * A cluster's base is no larger than that cluster was, even if a bump compacts its history. A
   * snapshot file may be, since a restore may have written a whole log into it.
   */
  private boolean mayHaveCompactedRows() {
    return rules.omitsCompacted()
        && (compactRevision() > compactedTo
            || (rules.bumpRevisions() > 0 && (!baseFromCluster || isWellAbove(compactBytes))));
  }

  private boolean isWellAbove(long bytes) {
    return writer.sizeBytes() > bytes + bytes / NEGLIGIBLE_PARTS;
  }

  private long compactRevision() {
    return Math.min(side.compaction().scheduled(), order.completeRevision());
  }

  /** Keeps the file within a multiple of the source's size, however long the stream is. */
  private void limitGrowth() throws IOException {
    if (!rules.omitsCompacted() || writer.sizeBytes() < Math.max(SMALL_BYTES, 3 * compactBytes)) {
      return;
    }
    if (hasRoomFor(writer.sizeBytes())) {
      copyWithout(findCompacted(compactRevision()));
      compactedTo = compactRevision();
    }
    compactBytes = writer.sizeBytes();
  }

  /** Without room, a larger database is better than none. */
  private boolean hasRoomFor(long copyBytes) throws IOException {
    if (DiskReserve.Space.at(DurableFiles.parent(path)).hasFree(copyBytes + copyBytes / 10)) {
      return true;
    }
    LoggerFactory.getLogger(DatabaseBuilder.class)
        .atWarn()
        .addKeyValue("copyBytes", copyBytes)
        .log("the disk has no room to copy the database, so it keeps its compacted rows");
    return false;
  }

  /** No row can be added to this file afterwards. */
  private CompactedRows findCompacted(long compactRevision) throws IOException {
    writer.writeTrees();
    try (EtcdDatabase database = EtcdDatabase.open(path)) {
      return CompactedRows.find(database.rows(), compactRevision, DurableFiles.parent(path));
    }
  }

  private void copyWithout(CompactedRows compacted) throws IOException {
    long last = lastRow;
    copy(compacted::remainingOf);
    lastRow = last;
    intact = false;
  }

  private long finishRows() throws IOException {
    long complete = order.completeRevision();
    if (order.inBase() || complete == 0) {
      throw new LodestoneException(
          "the stream ended before its base was complete; nothing was written",
          "read the source again from the beginning");
    }
    if (lastRow > complete) {
      truncateAfter(complete);
    }
    if (complete > Math.max(1, Math.max(lastRow, side.compaction().scheduled()))) {
      throw new BrokenStreamException(
          "the stream is complete at revision "
              + complete
              + " but its last record is of "
              + lastRow);
    }
    if (rules.bumpRevisions() > 0) {
      addRow(new RevisionRecord(new Revision(bumped(complete), 0), false, ByteString.EMPTY));
    }
    return complete;
  }

  /**
   * Removes the rows after {@code complete}, by copying all others. That is rare, since streams
   * normally end with a complete revision.
   */
  private void truncateAfter(long complete) throws IOException {
    copy(all -> visitor -> all.scan(row -> row.main() <= complete && visitor.row(row)));
  }

  /** Begins the file again, with the rows that {@code selection} leaves. */
  private void copy(UnaryOperator<RowScan> selection) throws IOException {
    writer.writeTrees();
    writer.close();
    Path whole = path.resolveSibling(path.getFileName() + ".uncut");
    Files.move(path, whole, StandardCopyOption.ATOMIC_MOVE);
    try (EtcdDatabase database = EtcdDatabase.open(whole)) {
      startFile(path);
      selection
          .apply(database.rows())
          .scan(
              row -> {
                addRow(row);
                return true;
              });
    } finally {
      Files.delete(whole);
    }
  }

  private void writeOtherBuckets(long complete, Optional<RecordedRaftState> identity)
      throws IOException {
    side.writeLeases(bucket(EtcdBucket.LEASE), rules.leases());
    side.writeAuth(writer);
    SideStateWriter.writeMembers(
        bucket(EtcdBucket.MEMBERS),
        identity.isPresent() ? identity.get().members() : side.members());
    writeMeta(complete, identity);
    rows.sequence(intact ? INTACT_HISTORY : 0);
  }

  /** Writes the meta bucket, with its keys in ascending order. */
  private void writeMeta(long complete, Optional<RecordedRaftState> identity) throws IOException {
    BucketWriter meta = bucket(EtcdBucket.META);
    if (identity.isPresent()) {
      meta.put(EtcdBucket.CONF_STATE, confState(identity.get()));
      meta.put(
          EtcdBucket.CONSISTENT_INDEX, SideStateWriter.number(identity.get().consistentIndex()));
    }
    Compaction compaction = side.compaction();
    if (compaction.finished() >= 0) {
      meta.put(EtcdBucket.FINISHED_COMPACTION, RevisionBytes.of(compaction.finished()));
    }
    long scheduled = rules.bumpRevisions() > 0 ? bumped(complete) : compaction.scheduled();
    if (scheduled >= 0) {
      meta.put(EtcdBucket.SCHEDULED_COMPACTION, RevisionBytes.of(scheduled));
    }
    if (identity.isPresent()) {
      meta.put(EtcdBucket.TERM, SideStateWriter.number(identity.get().term()));
    }
  }

  private long bumped(long complete) {
    return rules.startRevision(complete);
  }

  private static ByteString confState(RecordedRaftState identity) {
    String voters =
        identity.members().stream()
            .map(Member::getID)
            .map(Long::toUnsignedString)
            .collect(Collectors.joining(","));
    return ByteString.copyFromUtf8("{\"voters\":[" + voters + "],\"auto_leave\":false}");
  }

  private BucketWriter bucket(EtcdBucket bucket) {
    return writer.bucket(bucket.bucketName());
  }

  /** Closes the file and leaves it where it is. */
  @Override
  public void close() throws IOException {
    writer.close();
  }
}
