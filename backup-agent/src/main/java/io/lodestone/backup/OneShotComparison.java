package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.OptionalWrites;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spares a one-shot backup the scan of large members if their databases have equal hashes.
 *
 * <p>A snapshot and a watch deliver the rows of a database, so equal hashes prove that the backup
 * has no diverged member's data. They miss only a wrong index in a member's memory, which misleads
 * that member's clients. So one run a week scans anyway. The time of the last such scan is a sealed
 * note, and a note that is missing or forged makes the scan due. Immutable.
 *
 * @param firstBackup whether the lineage has no base yet; its first week then begins without a scan
 */
@NullMarked
record OneShotComparison(LineageNotes notes, boolean firstBackup, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OneShotComparison.class);
  private static final String SERIES = "scans";
  private static final Duration SCAN_INTERVAL = Duration.ofDays(7);

  /** The start of a week in which no scan is due. */
  record Note(Instant at) {}

  /** Compares the members by reading their keys. */
  interface Scan {
    MemberVote run() throws IOException, InterruptedException;
  }

  MemberVote vote(EtcdConnection cluster, ClusterSurvey survey, Scan scan)
      throws IOException, InterruptedException {
    Instant now = clock.instant();
    boolean inWeek = !firstBackup && isInWeek(now);
    Optional<MemberVote> hashed =
        firstBackup || inWeek ? compareHashes(cluster, survey) : Optional.empty();
    MemberVote vote = hashed.isPresent() ? hashed.get() : scan.run();
    if (!inWeek && vote.isUnanimous()) {
      OptionalWrites.tryWrite(
          "the time of the members' scan", LOG::warn, () -> notes.append(SERIES, new Note(now)));
    }
    return vote;
  }

  /** A note from the future would put off the scan for as long as a clock was ahead. */
  private boolean isInWeek(Instant now) throws IOException {
    return notes.newest(SERIES, Note.class, 1).stream()
        .anyMatch(note -> !now.isBefore(note.at()) && now.isBefore(note.at().plus(SCAN_INTERVAL)));
  }

  /** A user or a proxy that is refused the hash may still be able to scan. */
  private static Optional<MemberVote> compareHashes(EtcdConnection cluster, ClusterSurvey survey)
      throws IOException, InterruptedException {
    try {
      Optional<MemberVote> vote = MemberVote.ofEqualDatabases(cluster, survey);
      if (vote.isEmpty()) {
        LOG.atInfo().log("the members' hashes do not prove them equal; scanning their keys");
      }
      return vote;
    } catch (LodestoneException e) {
      LOG.atInfo()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot get the members' hashes; scanning their keys");
      return Optional.empty();
    }
  }
}
