package io.lodestone.etcdfile.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.snappb.Snapshot;
import io.lodestone.etcdfile.bolt.BoltFile;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.member.DataCondition.State;
import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.etcdfile.wal.LogCheck;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether etcd can start on a stopped member's files. Only their content counts as
 * damage: a file that cannot be read is a failure. Writes nothing.
 *
 * <p>The quick check reads a few pages of the database, and the last WAL file. The full one reads
 * every page and record, and confirms whatever the quick one suspects. Neither sees changed bytes
 * within a key or value, since etcd's pages have no checksums. Each instance is used once.
 */
@NullMarked
public final class MemberDataCheck {
  /**
   * An empty file that is no part of the log. etcd clears a WAL directory that has no {@code
   * *.wal}; with only this one, it fails instead.
   */
  public static final String WAL_GUARD = "lodestone-recover-guard.wal";

  private static final Pattern NEWER_VERSION =
      Pattern.compile("(3\\.([89]|[1-9][0-9])|[4-9]\\.[0-9]+)\\.[0-9]+");
  private static final Pattern READS_SNAP_FILES = Pattern.compile("3\\.[456]\\..*");
  private static final Pattern WAL_FILE = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");
  private static final Set<String> MEMBER_FOLDERS = Set.of("snap", "wal", "wal.tmp");
  private static final long LARGEST_SNAP_FILE = 16 << 20;

  /** A start appends this many entries that change no key, so skipping them does no harm. */
  private static final int ENTRIES_OF_START = 2;

  private final Path member;
  private final Path snap;
  private final Path wal;
  private final boolean full;

  private final List<Member> members = new ArrayList<>();
  private String version = "";
  private ClusterId clusterId = ClusterId.UNKNOWN;
  private long memberId;
  private long lastLogIndex;
  private long appliedIndex;
  private long revision;
  private boolean corruptAlarm;

  private MemberDataCheck(Path dataDirectory, Path walDirectory, boolean full) {
    this.member = dataDirectory.resolve("member");
    this.snap = member.resolve("snap");
    this.wal = walDirectory;
    this.full = full;
  }

  public static DataCondition full(Path dataDirectory, Path walDirectory) throws IOException {
    return new MemberDataCheck(dataDirectory, walDirectory, true).run();
  }

  /**
   * Checks quickly if etcd has applied entries since the last check, and in full if not. Every
   * successful start applies some, so a start that failed leads to the full check.
   *
   * @param lastAppliedIndex what the last check found; 0 if there was none
   */
  public static DataCondition since(long lastAppliedIndex, Path dataDirectory, Path walDirectory)
      throws IOException {
    if (lastAppliedIndex > 0) {
      DataCondition quick = new MemberDataCheck(dataDirectory, walDirectory, false).run();
      // If the last WAL file has no entries, only the full check finds the end of the log.
      if (!quick.needsRepair()
          && quick.appliedIndex() > lastAppliedIndex
          && quick.lastLogIndex() >= quick.appliedIndex()) {
        return quick;
      }
    }
    return full(dataDirectory, walDirectory);
  }

  private DataCondition run() throws IOException {
    if (new EtcdStartBlocker(wal).isPlaced()) {
      throw new LodestoneException(
          "a restore into " + member + " has not finished", "run that restore again");
    }
    List<String> logFiles =
        namesIn(wal).stream()
            .filter(name -> name.endsWith(".wal") && !name.equals(WAL_GUARD))
            .toList();
    try {
      return logFiles.isEmpty() ? checkWithoutLog() : checkWithLog(logFiles);
    } catch (CorruptDataException | TruncatedDataException e) {
      return result(State.DAMAGED, String.valueOf(e.getMessage()));
    } catch (UnsupportedFormatException e) {
      if (logFiles.isEmpty()) {
        throw e;
      }
      return result(State.UNKNOWN_FORMAT, String.valueOf(e.getMessage()));
    }
  }

  /** A first start that failed leaves an unused database. */
  private DataCondition checkWithoutLog() throws IOException {
    if (!MEMBER_FOLDERS.containsAll(namesIn(member))) {
      throw unknown(member + " has no log, but unknown files");
    }
    readDatabase();
    return revision <= 1 && appliedIndex == 0
        ? result(State.MISSING, member + " has no data")
        : result(State.DAMAGED, wal + " has no log");
  }

  private DataCondition checkWithLog(List<String> logFiles) throws IOException {
    if (logFiles.stream().noneMatch(WAL_FILE.asMatchPredicate())) {
      throw unknown(wal + " has files with unknown names");
    }
    clusterId = new ClusterId(LogCheck.clusterIdIn(wal));
    readDatabase();
    LogCheck log = full ? LogCheck.ofAllFiles(wal) : LogCheck.ofLastFile(wal);
    memberId = log.memberId();
    lastLogIndex = log.lastIndex();
    String received = String.format(Locale.ROOT, "%016x.snap.db", log.snapshotIndex());
    if (appliedIndex < log.snapshotIndex() && !namesIn(snap).contains(received)) {
      return result(
          State.DAMAGED, snap.resolve("db") + " is missing, or older than the Raft snapshot");
    }
    if (log.needsSnapshot()
        && READS_SNAP_FILES.matcher(version).matches()
        && !hasIntactSnapFile()) {
      return result(State.DAMAGED, snap + " has no intact Raft snapshot");
    }
    // A lone member would skip as many new writes. For a follower, only the leader can tell.
    if (members.size() == 1
        && members.get(0).getID() == log.memberId()
        && appliedIndex > log.lastIndex() + ENTRIES_OF_START) {
      return result(
          State.DAMAGED,
          wal
              + " ends at entry "
              + log.lastIndex()
              + ", but the database has entry "
              + appliedIndex);
    }
    return result(State.SOUND, "the data passed the " + (full ? "full" : "quick") + " check");
  }

  /** etcd creates a database that is absent or empty, and fills it from the log. */
  private void readDatabase() throws IOException {
    Path path = snap.resolve("db");
    if (!namesIn(snap).contains("db") || Files.size(path) == 0 || !hasKeyBucket(path)) {
      return;
    }
    try (EtcdDatabase database = EtcdDatabase.open(path)) {
      version = database.clusterVersion().orElse("");
      if (NEWER_VERSION.matcher(version).matches()) {
        throw unknown(path + " was written by etcd " + version);
      }
      appliedIndex = database.consistentIndex();
      readMembersAndAlarms(database);
      revision = database.revision();
      if (full) {
        database.checkAllPages();
      }
    }
  }

  private static boolean hasKeyBucket(Path path) throws IOException {
    try (BoltFile file = BoltFile.open(path)) {
      return file.root().bucket(ByteString.copyFromUtf8("key")).isPresent();
    }
  }

  private void readMembersAndAlarms(EtcdDatabase database) throws IOException {
    ItemReader<StreamItem.SideState> items = database.alarmsAndMembers();
    for (var item = items.next(); item.isPresent(); item = items.next()) {
      if (item.get() instanceof StreamItem.MemberState row) {
        members.add(row.member());
      } else if (item.get() instanceof StreamItem.AlarmState row) {
        corruptAlarm |= row.alarm().getAlarm() == AlarmType.CORRUPT;
      }
    }
  }

  private boolean hasIntactSnapFile() throws IOException {
    for (String name : namesIn(snap)) {
      if (name.endsWith(".snap") && mayBeIntact(snap.resolve(name))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBeIntact(Path snapFile) throws IOException {
    if (Files.size(snapFile) > LARGEST_SNAP_FILE) {
      return true;
    }
    try {
      Snapshot snapshot = Snapshot.parseFrom(Files.readAllBytes(snapFile));
      CRC32C crc = new CRC32C();
      crc.update(snapshot.getData().asReadOnlyByteBuffer());
      return !snapshot.getData().isEmpty() && (int) crc.getValue() == snapshot.getCrc();
    } catch (InvalidProtocolBufferException e) {
      return false; // etcd skips such a file too.
    }
  }

  /**
   * Unlike {@link Files#exists}, this does not take a directory that may not be read for absent.
   */
  private static List<String> namesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  private static UnsupportedFormatException unknown(String message) {
    return new UnsupportedFormatException(
        message, "if a newer etcd wrote them, use a newer Lodestone");
  }

  private DataCondition result(State state, String detail) {
    return new DataCondition(
        state,
        detail,
        clusterId,
        appliedIndex,
        revision,
        members,
        corruptAlarm,
        memberId,
        lastLogIndex);
  }
}
