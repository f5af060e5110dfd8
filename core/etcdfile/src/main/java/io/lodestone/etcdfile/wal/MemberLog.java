package io.lodestone.etcdfile.wal;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.etcdfile.wal.WalEnd.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the Raft log of a stopped member as etcd does at boot. The log starts at the newest raft
 * snapshot that the WAL records. The entries after that count up to the commit index. The .snap
 * files are not needed, and etcd 3.8 writes none.
 *
 * <p>A crash may leave an incomplete write at the end of the last file: it is cut short, or sectors
 * of it were never written and are zero. Such a write ends the log. The same anywhere else is
 * damage, and so is any other wrong checksum. Immutable.
 */
public final class MemberLog {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);

  /** etcd begins another file as soon as one has this size. */
  private static final long SEGMENT_BYTES = 64_000_000;

  private final List<Path> segments;
  private final WalResumption start;
  private final LogSurvey survey;
  private final WalEnd end;
  private final long snapshotIndex;

  private MemberLog(List<Path> segments, WalResumption start, LogSurvey survey, WalEnd end) {
    this.start = start;
    this.segments = segments;
    this.survey = survey;
    this.end = end;
    this.snapshotIndex = survey.snapshotIndex();
  }

  /** Reads the log once. Fails if a record is damaged, or if needed entries are missing. */
  public static MemberLog read(Path walDirectory) throws IOException {
    List<Path> segments = LogFiles.segments(walDirectory);
    LogSurvey survey = new LogSurvey();
    MemberLog log;
    try (WalReader reader = new WalReader(segments)) {
      for (Optional<WalRecord> record = reader.next(); record.isPresent(); record = reader.next()) {
        survey.accept(record.get());
      }
      log = new MemberLog(segments, WalResumption.START, survey, reader.end());
    }
    log.requireTornEnd();
    if (survey.metadata().isEmpty()) {
      throw new TruncatedDataException(
          walDirectory + " holds a log without its first record",
          "the member never finished starting, or the copy is truncated; use another member's");
    }
    log.requireUnbroken(walDirectory);
    return log;
  }

  /**
   * Reads what is left of a damaged log: the entries from the start of a file up to the next
   * damage, then those from the next record that can be verified, and so on. Empty if nothing is
   * readable.
   */
  public static List<MemberLog> readIntactRuns(Path walDirectory) throws IOException {
    List<Path> rest = LogFiles.named(walDirectory);
    List<MemberLog> runs = new ArrayList<>();
    WalResumption start = WalResumption.START;
    LogSurvey survey = new LogSurvey();
    while (!rest.isEmpty()) {
      MemberLog run = readUntilDamage(rest, start, survey);
      if (run.survey.lastIndex() > 0) {
        runs.add(run);
      }
      // A file that does not continue the one before it may be intact itself.
      int damaged = rest.indexOf(run.end.segment());
      Optional<WalResumption> next =
          damaged > 0 && run.end.offset() == 0
              ? Optional.of(WalResumption.START)
              : WalResumption.after(run.end);
      rest = rest.subList(next.isPresent() ? damaged : damaged + 1, rest.size());
      start = next.orElse(WalResumption.START);
      survey = start.offset() > 0 ? survey.ofSameMember() : new LogSurvey();
    }
    return runs;
  }

  private static MemberLog readUntilDamage(
      List<Path> segments, WalResumption start, LogSurvey survey) throws IOException {
    try (WalReader reader = new WalReader(segments, start)) {
      for (Optional<WalRecord> record = reader.next(); record.isPresent(); record = reader.next()) {
        try {
          survey.accept(record.get());
        } catch (CorruptDataException e) {
          WalEnd end =
              new WalEnd(record.get().segment(), record.get().offset(), Cause.WRONG_CHECKSUM);
          return new MemberLog(segments, start, survey, end);
        }
      }
      return new MemberLog(segments, start, survey, reader.end());
    }
  }

  /**
   * Whether nothing suggests that entries followed the last one: the last file has the size that
   * etcd gives it in advance, and only zeros after that entry.
   */
  public boolean hasItsEnd() throws IOException {
    return endsInLastFile()
        && end.cause() == Cause.ZEROS
        && Files.size(end.segment()) >= SEGMENT_BYTES
        && WalRemainder.scan(end, survey.lastIndex()).records() == 0;
  }

  /** Whether the log alone makes the member's state, since it has every entry of its cluster. */
  public boolean beginsWithEmptyStore() {
    return !followsDamage() && survey.beginsWithEmptyStore();
  }

  /** Whether it begins after damage within a file. */
  public boolean followsDamage() {
    return start.offset() > 0;
  }

  /** The index from which the entries have no gap. */
  public long firstIndex() {
    return survey.unbrokenFrom();
  }

  /** The term of the last entry. */
  public long lastTerm() {
    return survey.lastTerm();
  }

  private void requireTornEnd() throws IOException {
    if (!endsInLastFile() && end.cause() == Cause.CUT) {
      throw new TruncatedDataException(end.description() + ", and more files follow", damageHint());
    }
    if (!endsInLastFile()) {
      throw new CorruptDataException(end.description() + ", and more files follow", damageHint());
    }
    if (!end.cause().mayBeTorn()) {
      throw new CorruptDataException(end.description(), damageHint());
    }
    WalRemainder remainder = WalRemainder.scan(end, survey.lastIndex());
    if (remainder.provesDamage()) {
      throw new CorruptDataException(
          end.description() + ", and " + remainder.description(), damageHint());
    }
    if (remainder.records() > 0
        || end.cause() == Cause.CUT
        || end.cause() == Cause.UNWRITTEN_SECTOR) {
      LOG.atWarn()
          .addKeyValue("reason", end.description())
          .addKeyValue("lastEntry", lastIndex())
          .log("the member's log ends with a torn write, which is skipped");
    }
  }

  private boolean endsInLastFile() {
    return end.segment().equals(segments.get(segments.size() - 1));
  }

  private String damageHint() {
    String other = "the log is damaged; use another copy or another member's directory";
    if (survey.lastIndex() == 0) {
      return other;
    }
    return other
        + "; or discard the writes after entry "
        + survey.lastIndex()
        + ": in a copy of the directory, "
        + (endsInLastFile() ? "" : "delete the later WAL files, and ")
        + "run truncate -s "
        + end.offset()
        + " "
        + end.segment().getFileName();
  }

  /**
   * Looks for signs that the log has lost its end. Fails if its last file is certainly missing, and
   * warns if a crash can also explain the signs.
   *
   * @param appliedIndex of the last entry that the member's database has
   */
  public void checkEnd(long appliedIndex) {
    boolean full = end.cause() == Cause.END_OF_FILE && end.offset() >= SEGMENT_BYTES;
    boolean behind = appliedIndex > lastIndex();
    if (full && behind) {
      throw new TruncatedDataException(
          "the WAL file after "
              + end.segment()
              + " is missing: the log ends at entry "
              + lastIndex()
              + ", and the database has entry "
              + appliedIndex,
          "copy the whole directory, or use another member's");
    }
    if (full || behind) {
      LOG.atWarn()
          .addKeyValue("lastFile", end.segment())
          .addKeyValue("lastEntry", lastIndex())
          .addKeyValue("entryOfDatabase", appliedIndex)
          .addKeyValue("hint", "check that the copy is complete, or use another member's directory")
          .log("the member's log may have lost its end, and with it the newest writes");
    }
  }

  private void requireUnbroken(Path walDirectory) {
    if (survey.lastIndex() > snapshotIndex && survey.unbrokenFrom() > snapshotIndex + 1) {
      throw new CorruptDataException(
          walDirectory
              + ": entries "
              + (snapshotIndex + 1)
              + " to "
              + (survey.unbrokenFrom() - 1)
              + " are missing after the raft snapshot",
          "a WAL file is missing; copy the whole directory, or use another member's");
    }
  }

  public long memberId() {
    return survey.metadata().map(Metadata::getNodeID).orElse(0L);
  }

  public long clusterId() {
    return survey.metadata().map(Metadata::getClusterID).orElse(0L);
  }

  /** The index up to which the database has everything; 0 without a raft snapshot. */
  public long snapshotIndex() {
    return snapshotIndex;
  }

  /** The last index that the member knew to be committed. */
  public long commitIndex() {
    return survey.commit();
  }

  /** The last index in the log; entries above {@link #commitIndex} may or may not be committed. */
  public long lastIndex() {
    return Math.max(survey.lastIndex(), snapshotIndex);
  }

  /**
   * The entries with indexes in {@code (after, upTo]}, without a gap. Fails if the log does not
   * contain all of them.
   */
  public LogEntries entries(long after, long upTo) throws IOException {
    if (upTo > after && (survey.unbrokenFrom() > after + 1 || survey.lastIndex() < upTo)) {
      throw new LodestoneException(
          "the log of "
              + segments.get(0).getParent()
              + " has entries "
              + survey.unbrokenFrom()
              + " to "
              + survey.lastIndex()
              + ", but "
              + (after + 1)
              + " to "
              + upTo
              + " are needed",
          "the database and the log do not belong together, or the log is truncated; use"
              + " another member's");
    }
    return new LogEntries(new WalReader(segments, start), survey, after, upTo);
  }

  /** Finds the WAL files of a member's Raft log by their names, and ignores other files. */
  static final class LogFiles {
    private static final int HEX = 16;
    private static final Pattern SEGMENT = Pattern.compile("([0-9a-f]{16})-[0-9a-f]{16}\\.wal");

    private LogFiles() {}

    /** All WAL files in order; fails if there is none, or if one is missing between two others. */
    static List<Path> segments(Path directory) throws IOException {
      List<Path> segments = named(directory);
      if (segments.isEmpty()) {
        throw new LodestoneException(
            directory + " contains no WAL file",
            "specify the data directory of an etcd member, and its --wal-dir if it has one");
      }
      for (int i = 1; i < segments.size(); i++) {
        if (sequence(segments.get(i)) != sequence(segments.get(i - 1)) + 1) {
          throw new TruncatedDataException(
              directory
                  + ": a WAL file is missing between "
                  + segments.get(i - 1).getFileName()
                  + " and "
                  + segments.get(i).getFileName(),
              "copy the whole directory, or use another member's");
        }
      }
      return segments;
    }

    /** All WAL files in order, with any gaps. */
    static List<Path> named(Path directory) throws IOException {
      return list(directory).stream().filter(path -> name(path).matches()).sorted().toList();
    }

    private static List<Path> list(Path directory) throws IOException {
      if (!Files.isDirectory(directory)) {
        throw new LodestoneException(
            directory + " is not a directory", "specify the data directory of an etcd member");
      }
      try (Stream<Path> files = Files.list(directory)) {
        return files.toList();
      }
    }

    private static Matcher name(Path path) {
      return SEGMENT.matcher(path.getFileName().toString());
    }

    private static long sequence(Path segment) {
      return Long.parseUnsignedLong(name(segment).replaceFirst("$1"), HEX);
    }
  }
}
