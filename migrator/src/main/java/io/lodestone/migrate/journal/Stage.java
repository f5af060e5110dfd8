package io.lodestone.migrate.journal;

/**
 * Where a migration stands, as far as it matters to safety. {@link Lifecycle} has the legal
 * transitions. A {@link Phase} only reports progress within a stage.
 */
public enum Stage {
  /** The destination is being filled. */
  PREPARING(Live.SOURCE),
  /** New members are joining the source's own cluster. */
  JOINING(Live.SOURCE),
  /** The source may be fenced. No client was sent to the destination. */
  FENCED(Live.CHANGING),
  /** The migration is given up, and new members are being removed. */
  ABORTING(Live.SOURCE),
  ABORTED(Live.SOURCE),
  /** Clients may have been sent to the destination, but the cutover command has not succeeded. */
  SWITCHING(Live.DESTINATION),
  /** The cutover command has succeeded. */
  SWITCHED(Live.DESTINATION),
  /** The source is retired, or its members are being removed. */
  FINISHING(Live.DESTINATION),
  DONE(Live.DESTINATION),
  /** Either side may be fenced, or both. Only the destination is sure to have all writes. */
  ROLLING_BACK(Live.CHANGING),
  /** The clients are sent back to the old members, and the new ones are removed. */
  REMOVING_NEW_MEMBERS(Live.SOURCE),
  /** The source has all writes and is to take over. It may be fenced, and no client was sent. */
  RETURNING(Live.CHANGING),
  /** The rollback command has run. Clients may still be at the destination. */
  RETURNED(Live.SOURCE),
  ROLLED_BACK(Live.SOURCE);

  /** The side that takes the clients' writes. */
  public enum Live {
    SOURCE,
    DESTINATION,
    /** A cutover or rollback is under way, so possibly neither does. */
    CHANGING
  }

  private final Live live;

  Stage(Live live) {
    this.live = live;
  }

  public Live live() {
    return live;
  }

  /** Whether nothing is left for a run to do. */
  public boolean isFinal() {
    return this == ABORTED || this == DONE || this == ROLLED_BACK;
  }

  /** Whether no client has been sent to the destination. */
  public boolean isBeforeCutover() {
    return compareTo(SWITCHING) < 0;
  }

  /** Whether a rollback has made the source of a move to a new cluster the live side again. */
  public boolean awaitsReturn() {
    return this == RETURNING || this == RETURNED;
  }
}
