package io.lodestone.etcdfile.member;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.etcdfile.db.DatabaseBuilder;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.replay.CommittedLogStream;
import io.lodestone.etcdfile.replay.V2Data;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the data directory of a stopped etcd member as a stream of revisions. The member's database
 * is the base. The entries of its Raft log that are not in the database yet follow as changes.
 *
 * <p>Nothing is written to the directory. etcd must not run on it. If the directory was copied file
 * by file while etcd ran, the copy may be damaged, and that is not always noticed. Times are the
 * modification times of the database and the WAL files. Users, roles, alarms and members are
 * reported in the base, in their final state. Thread-safe.
 */
public final class MemberDirectorySource implements RevisionSource {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDirectorySource.class);

  private final Path snapDirectory;
  private final Path walDirectory;
  private final LogEnd end;
  private final Path scratchDirectory;

  /** Reads the log up to the last entry that is known to be committed. */
  public MemberDirectorySource(Path dataDir) {
    this(dataDir, LogEnd.COMMITTED);
  }

  public MemberDirectorySource(Path dataDir, LogEnd end) {
    this(dataDir, dataDir.resolve("member").resolve("wal"), end);
  }

  /** For members that run with {@code --wal-dir}. */
  public MemberDirectorySource(Path dataDir, Path walDirectory, LogEnd end) {
    this(
        dataDir.resolve("member").resolve("snap"),
        walDirectory,
        end,
        Path.of(System.getProperty("java.io.tmpdir")));
  }

  private MemberDirectorySource(
      Path snapDirectory, Path walDirectory, LogEnd end, Path scratchDirectory) {
    this.snapDirectory = snapDirectory;
    this.walDirectory = walDirectory;
    this.end = end;
    this.scratchDirectory = scratchDirectory;
  }

  /**
   * The same source, which makes temporary files in {@code directory} if the log touches more keys
   * than fit in memory. Without this, they are made in the system's temporary directory.
   */
  public MemberDirectorySource spillingTo(Path directory) {
    return new MemberDirectorySource(snapDirectory, walDirectory, end, directory);
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    requireLog();
    MemberLog log = readLog();
    if (V2Data.inFiles(snapDirectory, List.of(log)) == V2Data.PRESENT) {
      LOG.atWarn()
          .addKeyValue("directory", snapDirectory)
          .log("the member has v2 keys, which are left out; keep its files if you need them");
    }
    if (Files.notExists(snapDirectory.resolve("db")) && log.beginsWithEmptyStore()) {
      return openLogAlone(log, reason);
    }
    Path path = database(log);
    EtcdDatabase database = EtcdDatabase.open(path);
    try {
      CommittedLogStream tail =
          CommittedLogStream.open(database, log, end.index(log), scratchDirectory);
      StreamOrigin origin = new StreamOrigin(log.clusterId(), log.memberId(), "");
      BaseStart start = new BaseStart(origin, Files.getLastModifiedTime(path).toInstant(), reason);
      return new MemberDirectoryStream(database, start, tail);
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  /** Returns the Raft index of the log's last entry, whether or not that is committed. */
  public long lastRaftIndex() throws IOException {
    return readLog().lastIndex();
  }

  /** A young cluster's log has every write, so it needs no database. */
  private RevisionStream openLogAlone(MemberLog log, Reason reason) throws IOException {
    LOG.atWarn()
        .addKeyValue("directory", snapDirectory)
        .log("the member's database is missing; its WAL has every write, so only the WAL is read");
    StreamOrigin origin = new StreamOrigin(log.clusterId(), log.memberId(), "");
    BaseStart start = new BaseStart(origin, Instant.EPOCH, reason);
    EtcdDatabase database = emptyDatabase(start);
    try {
      return new MemberDirectoryStream(
          database,
          start,
          CommittedLogStream.after(0, "", database, log, end.index(log), scratchDirectory));
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  /** Its file is deleted at once, and stays readable while it is open. */
  private EtcdDatabase emptyDatabase(BaseStart start) throws IOException {
    try (ScratchDirectory scratch = ScratchDirectory.create(scratchDirectory, "empty");
        DatabaseBuilder builder =
            new DatabaseBuilder(scratch.path().resolve("db"), StoreImportOptions.EXACT)) {
      builder.accept(start);
      builder.accept(Compaction.NEVER);
      builder.accept(new Complete(1, start.capturedAt()));
      long unused = builder.finishSnapshot();
      return EtcdDatabase.open(scratch.path().resolve("db"));
    }
  }

  private MemberLog readLog() throws IOException {
    try {
      MemberLog log = MemberLog.read(walDirectory);
      if (Files.exists(snapDirectory.resolve("db"))) {
        log.checkEnd(consistentIndex(snapDirectory.resolve("db")));
      }
      return log;
    } catch (CorruptDataException e) {
      throw withDatabaseAlone(e, hint -> new CorruptDataException(e.getMessage(), hint, e));
    } catch (TruncatedDataException e) {
      throw withDatabaseAlone(e, hint -> new TruncatedDataException(e.getMessage(), hint, e));
    }
  }

  /** Adds to the hint of a failure what can be had without the log, if anything can. */
  private LodestoneException withDatabaseAlone(
      LodestoneException failure, Function<String, LodestoneException> withHint)
      throws IOException {
    Path path = snapDirectory.resolve("db");
    if (!Files.exists(path)) {
      return failure;
    }
    try (EtcdDatabase database = EtcdDatabase.open(path)) {
      return withHint
          .apply(
              failure.hint()
                  + "; or restore only the database, which ends at entry "
                  + database.consistentIndex()
                  + " and revision "
                  + database.revision())
          .remediedBy(new DatabaseAloneRemedy(path));
    } catch (LodestoneException e) {
      // The caller is reporting a failure already, and a damaged database offers no way out.
      return failure;
    }
  }

  private void requireLog() {
    Path database = snapDirectory.resolve("db");
    if (Files.exists(database) && !Files.isDirectory(walDirectory)) {
      throw new LodestoneException(
              "the member's WAL is missing: " + walDirectory + " is not a directory",
              "if it ran with --wal-dir, provide that directory too; if that disk is lost,"
                  + " restore only the database")
          .remediedBy(MemberRemedy.NAME_WAL_DIRECTORY, new DatabaseAloneRemedy(database));
    }
  }

  /** Always begins with a base, since the directory has no history before it. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.INITIAL);
  }

  /**
   * Finds the member's database. If the leader had sent a new one, and the member stopped before
   * moving it into place, the new one lies next to the old one.
   */
  private Path database(MemberLog log) throws IOException {
    Path database = snapDirectory.resolve("db");
    Path received =
        snapDirectory.resolve(String.format(Locale.ROOT, "%016x.snap.db", log.snapshotIndex()));
    if (Files.exists(database) && consistentIndex(database) >= log.snapshotIndex()) {
      return database;
    }
    if (Files.exists(received)) {
      return received;
    }
    if (!Files.exists(database)) {
      throw new LodestoneException(
          database + " does not exist", "specify the data directory of an etcd member");
    }
    throw new CorruptDataException(
        database
            + " is older than the raft snapshot at index "
            + log.snapshotIndex()
            + ", and "
            + received.getFileName()
            + " is missing",
        "copy the whole directory, or use another member's");
  }

  private static long consistentIndex(Path path) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(path)) {
      return database.consistentIndex();
    }
  }

  /**
   * Reads a member's database, then the changes from its log. Closes both. Confined to one reader.
   */
  private static final class MemberDirectoryStream implements RevisionStream {
    private final EtcdDatabase database;
    private final CommittedLogStream log;
    private final ItemReader<StreamItem> items;

    MemberDirectoryStream(EtcdDatabase database, BaseStart start, CommittedLogStream log)
        throws IOException {
      this.database = database;
      this.log = log;
      this.items =
          ItemReader.concat(
              List.of(
                  database.base(
                      start,
                      ItemReader.concat(
                          List.of(database.leases(), ItemReader.of(log.finalSideState())))),
                  log));
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException {
      return Optional.of(items.next().orElseGet(End::new));
    }

    @Override
    public void close() throws IOException {
      try {
        log.close();
      } finally {
        database.close();
      }
    }
  }
}
