package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.backup.HistoryVote.Evidence;
import io.lodestone.client.DivergenceProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The end of a backup's log, with which members are compared before a new timeline begins.
 * Immutable.
 *
 * @param lastChange empty if it is unknown, and for the backup of a prefix
 * @param foundBy what has suggested another history
 */
@NullMarked
record LogEnd(
    long revision,
    Optional<RevisionRecord> lastChange,
    Optional<ByteString> prefix,
    Evidence foundBy) {
  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(5);

  /**
   * With the last change, {@link #isContinuedBy} sees every break that a watch can see. The watch's
   * report then counts for no more than a read: its member may have been refilled since.
   */
  Evidence evidence() {
    return lastChange.isPresent() ? Evidence.READ : foundBy;
  }

  /**
   * @param member a connection to one member alone
   */
  boolean isContinuedBy(EtcdConnection member) throws InterruptedException {
    long head =
        prefix.isEmpty() ? member.revision() : member.revision(KeyRange.prefix(prefix.get()));
    if (head < revision
        || lastChange.filter(new DivergenceProbe(member)::contradicts).isPresent()) {
      return false;
    }
    boolean mayHaveJumped = foundBy == Evidence.WATCH && prefix.isEmpty() && head > revision;
    return !mayHaveJumped || !skipsNextRevision(member);
  }

  /** A restore can raise the revision, which reads do not show. */
  private boolean skipsNextRevision(EtcdConnection member) throws InterruptedException {
    try (KeyspaceWatch watch =
        KeyspaceWatch.open(
            member, member.endpoints().get(0), KeyRange.all(), revision + 1, WATCH_TIMEOUT)) {
      return watch
          .poll(WATCH_TIMEOUT)
          .flatMap(response -> response.getEventsList().stream().findFirst())
          .filter(first -> first.getKv().getModRevision() != revision + 1)
          .isPresent();
    }
  }
}
