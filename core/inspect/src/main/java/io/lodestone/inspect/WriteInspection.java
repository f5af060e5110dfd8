package io.lodestone.inspect;

import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.inspect.SizeCounter.Line;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports which keys and prefixes are written most, by the newest revisions of a backup. A prefix
 * is a key up to its last slash.
 */
final class WriteInspection implements Inspection {
  static final int SHOWN = 5;
  private static final double HOT = 0.5;
  private static final long TOO_FEW = 1000;

  private final RepositorySource history;
  private final long newest;
  private final long revisions;

  /**
   * @param newest the newest revision that {@code history} has
   * @param revisions how many revisions before it are counted
   */
  WriteInspection(RepositorySource history, long newest, long revisions) {
    this.history = history;
    this.newest = newest;
    this.revisions = revisions;
  }

  @Override
  public String name() {
    return "requests";
  }

  @Override
  public List<InspectionFinding> inspect() throws IOException, InterruptedException {
    SizeCounter keys = new SizeCounter();
    SizeCounter prefixes = new SizeCounter();
    long writes = 0;
    try (RevisionStream stream = history.openAfter(Math.max(1, newest - revisions))) {
      boolean inBase = false;
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        inBase |= item instanceof BaseStart;
        if (item instanceof RevisionRecord row && !inBase) {
          writes++;
          String key = KeyText.of(row.key());
          keys.add(key, row.value().size());
          prefixes.add(SizeCounter.prefix(key), row.value().size());
        }
        inBase &= !(item instanceof Complete);
      }
    }
    List<InspectionFinding> seen = new ArrayList<>();
    seen.add(
        InspectionFinding.fine(
            "cluster",
            Quantities.count(writes, "write")
                + " in the last "
                + Quantities.count(revisions, "revision")));
    seen.addAll(top("key", keys, writes));
    seen.addAll(top("prefix", prefixes, writes));
    return seen;
  }

  private static List<InspectionFinding> top(String kind, SizeCounter tally, long writes) {
    return tally.top(SHOWN, Line::count).stream()
        .map(line -> toFinding(kind, line, writes))
        .toList();
  }

  private static InspectionFinding toFinding(String kind, Line line, long writes) {
    String subject = kind + " " + (line.name().isEmpty() ? "without a slash" : line.name());
    String seen = Quantities.count(line.count(), "write") + ", " + Quantities.bytes(line.bytes());
    return kind.equals("key")
        ? key(subject, seen, line.count(), writes)
        : InspectionFinding.fine(subject, seen);
  }

  /** The finding about a key: a warning if it has most of many writes. */
  static InspectionFinding key(String subject, String seen, long writes, long totalWrites) {
    boolean hot = totalWrites >= TOO_FEW && writes > HOT * totalWrites;
    return hot
        ? InspectionFinding.warning(
            subject,
            seen + ": more than half of the total",
            "find out who writes it so often; each write is a revision that all members keep"
                + " until compaction")
        : InspectionFinding.fine(subject, seen);
  }
}
