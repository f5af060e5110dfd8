package io.lodestone.etcdfile.wal;

import com.google.common.collect.Iterables;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.api.etcdserverpb.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a check of a stopped member's WAL has read. Unlike {@link MemberLog}, which protects a
 * restore, it accepts everything that a crash can explain, since etcd repairs that itself.
 *
 * @param snapshotIndex of the newest Raft snapshot that the files record; 0 without one
 * @param needsSnapshot whether entries before that snapshot are absent
 */
@NullMarked
public record LogCheck(
    long clusterId, long memberId, long snapshotIndex, long lastIndex, boolean needsSnapshot) {

  /** Checks every file. Throws for damage, and for records of an unknown type. */
  public static LogCheck ofAllFiles(Path directory) throws IOException {
    LogSurvey survey = read(MemberLog.LogFiles.segments(directory));
    if (survey.unbrokenFrom() > survey.snapshotIndex() + 1) {
      throw damage(directory + " lacks the entries before " + survey.unbrokenFrom());
    }
    return of(survey, directory);
  }

  /** Checks only the file that etcd wrote last, and that none is missing between the others. */
  public static LogCheck ofLastFile(Path directory) throws IOException {
    return of(read(List.of(Iterables.getLast(MemberLog.LogFiles.segments(directory)))), directory);
  }

  /** Returns the cluster that the first record of any file names; 0 if none is readable. */
  public static long clusterIdIn(Path directory) throws IOException {
    for (Path segment : MemberLog.LogFiles.named(directory)) {
      try (WalReader reader = new WalReader(List.of(segment))) {
        Optional<WalRecord> first = reader.next().filter(it -> it.type() == RecordType.METADATA);
        if (first.isPresent()) {
          return first.get().parse(Metadata.parser()).getClusterID();
        }
      }
    }
    return 0;
  }

  private static LogCheck of(LogSurvey survey, Path directory) {
    Metadata ids =
        survey
            .metadata()
            .orElseThrow(() -> damage(directory + " holds a log without its first record"));
    long snapshot = survey.snapshotIndex();
    return new LogCheck(
        ids.getClusterID(),
        ids.getNodeID(),
        snapshot,
        Math.max(snapshot, survey.lastIndex()),
        snapshot > 0 && (survey.unbrokenFrom() > 1 || survey.lastIndex() < snapshot));
  }

  private static LogSurvey read(List<Path> segments) throws IOException {
    LogSurvey survey = new LogSurvey();
    try (WalReader reader = new WalReader(segments)) {
      for (Optional<WalRecord> record = reader.next(); record.isPresent(); record = reader.next()) {
        if (record.get().type() > RecordType.SNAPSHOT) {
          throw new UnsupportedFormatException(
              record.get().segment() + " has a record of the unknown type " + record.get().type(),
              "if a newer etcd wrote it, use a newer Lodestone");
        }
        survey.accept(record.get());
      }
      WalEnd end = reader.end();
      if (!end.segment().equals(Iterables.getLast(segments))
          || !end.cause().mayBeTorn()
          || WalRemainder.scan(end, survey.lastIndex()).followsSyncedRecord()) {
        throw damage(end.description());
      }
    }
    return survey;
  }

  private static CorruptDataException damage(String message) {
    return new CorruptDataException(message, "replace the member's data");
  }
}
