package io.lodestone.migrate.journal;

import io.lodestone.migrate.journal.JournalEntry.Event;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the control of a migration needs from its journal. Immutable.
 *
 * @param writersStoppedAt when the last cutover or rollback began to stop the writers
 * @param clientsSent whether the cutover command has ever succeeded
 * @param retired whether the source was retired
 * @param leasesHeld whether the live side held every lease when the clients were sent there
 * @param sameCluster whether the members of one cluster are replaced
 */
public record Position(
    Stage stage,
    Instant writersStoppedAt,
    boolean clientsSent,
    boolean retired,
    boolean leasesHeld,
    boolean sameCluster) {
  /** The fact by which an entry that changes the live side sets {@link #leasesHeld}. */
  public static final String LEASES_HELD = "leasesHeld";

  private static final Position START =
      new Position(Stage.PREPARING, Instant.EPOCH, false, false, false, false);

  public static Position of(List<JournalEntry> entries) {
    Position position = START;
    for (JournalEntry entry : entries) {
      position = position.after(entry);
    }
    return position;
  }

  public Position after(JournalEntry entry) {
    Stage next = Lifecycle.after(stage, entry);
    String held = entry.facts().get(LEASES_HELD);
    return new Position(
        next,
        stage.live() != next.live() && next.live() == Stage.Live.CHANGING
            ? entry.at()
            : writersStoppedAt,
        clientsSent || entry.event() == Event.OPENED,
        retired || entry.event() == Event.RETIRED,
        held == null ? leasesHeld : Boolean.parseBoolean(held),
        sameCluster || entry.event() == Event.REPLACING_MEMBERS);
  }

  /** The side that clients should use, as one word for reports. */
  public String liveSide() {
    return sameCluster && !stage.isFinal() ? "both" : stage.live().name().toLowerCase(Locale.ROOT);
  }

  /** Says which side takes writes. */
  public String describeWrites() {
    if (sameCluster) {
      return "the cluster takes writes";
    }
    return switch (stage.live()) {
      case SOURCE ->
          stage.isBeforeCutover()
              ? "the source takes writes"
              : "the source takes writes, and the destination is fenced";
      case DESTINATION -> "the destination takes writes, and the source is fenced";
      case CHANGING ->
          stage != Stage.ROLLING_BACK
              ? "the source has all writes, but may be fenced, so that neither side takes any"
              : "a rollback did not finish, so both sides may refuse writes; only the destination has all of them, so keep clients off the source";
    };
  }

  /** Says what can go wrong if no process runs the migration. */
  public Optional<String> describeRisk() {
    if (sameCluster || stage.isFinal() || stage.isBeforeCutover()) {
      return Optional.empty();
    }
    if (stage == Stage.FINISHING) {
      return Optional.of("no process releases the leases, so those of dead clients may not expire");
    }
    String other = stage.awaitsReturn() ? "destination" : "source";
    return Optional.of(
        leasesHeld
            ? "no process protects leases, but those of clients at the "
                + other
                + " are held, unless a member restarts that does not persist lease checkpoints; leases of dead clients may not expire"
            : "no process protects the leases of clients at the "
                + other
                + ", so a lock can get two holders");
  }
}
