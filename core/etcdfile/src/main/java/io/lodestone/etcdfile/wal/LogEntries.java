package io.lodestone.etcdfile.wal;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Optional;

/** Reads a range of entries from a member's Raft log, in order. Confined to one thread. */
public final class LogEntries implements AutoCloseable {
  private final WalReader reader;
  private final LogSurvey survey;
  private final long after;
  private final long upTo;
  private long lastReturned;
  private Instant fileTime = Instant.EPOCH;

  LogEntries(WalReader reader, LogSurvey survey, long after, long upTo) {
    this.reader = reader;
    this.survey = survey;
    this.after = after;
    this.upTo = upTo;
    this.lastReturned = after;
  }

  /** The next valid entry; empty after the last. */
  public Optional<Entry> next() throws IOException {
    if (upTo <= lastReturned) {
      return Optional.empty();
    }
    for (Optional<WalRecord> record = reader.next(); record.isPresent(); record = reader.next()) {
      if (record.get().type() == RecordType.ENTRY) {
        Entry entry = record.get().parse(Entry.parser());
        if (entry.getIndex() > after
            && entry.getIndex() <= upTo
            && survey.isValid(record.get().ordinal(), entry.getIndex())) {
          fileTime = Files.getLastModifiedTime(record.get().segment()).toInstant();
          lastReturned = entry.getIndex();
          return Optional.of(entry);
        }
      }
    }
    throw new CorruptDataException(
        reader.end().description() + ", though it could be read a moment ago",
        "stop the member before reading its directory, and check the disk");
  }

  /**
   * The modification time of the file that has the last returned entry. It is the only time in a
   * log, and not earlier than the time of the file's entries.
   */
  public Instant fileTime() {
    return fileTime;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
