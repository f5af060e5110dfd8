package io.lodestone.migrate.simulation;

import com.google.common.base.Throwables;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What must hold after every step of a simulated migration. Confined to its simulation. */
final class Invariants {
  private static final String JOURNAL = World.DIRECTORY + "/journal";

  /** A lease that lost its protection can expire for so long afterwards. */
  private static final long AFTERMATH_NANOS = Duration.ofSeconds(65).toNanos();

  /** So long may writers wait while a process runs and both clusters are sound. */
  private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(45).toNanos();

  private static final String OPENED_EARLY = "a rollback had to lift the source's fence early";
  private static final String STRANDED_WRITES = "the live side has every write: " + OPENED_EARLY;

  private final World world;
  private final Operator operator;
  private final SimulatedEtcd source;
  private final SimulatedEtcd destination;
  private final List<String> violations = new ArrayList<>();

  private Position position = Position.of(List.of());
  private boolean begun;
  private Consumer<Stage> onStage = stage -> {};
  private long journalBytes;
  private long checkedVersion = -1;
  private long writableAt;

  /** When the status last said that a lock depends on a process, while none could protect it. */
  private long exposedAt = Long.MIN_VALUE / 2;

  private String exposure = "";

  /** Whether the source was open before a rollback had given it all writes, as the manual warns. */
  private boolean openedEarly;

  /** What the last journal has said, also if it is lost. */
  private boolean leasesHeld;

  private Stage lastKnownStage = Stage.PREPARING;

  Invariants(World world, Operator operator) {
    this.world = world;
    this.operator = operator;
    this.source = world.source;
    this.destination = world.destination;
  }

  /** Sets who is told when the journal reaches another stage. */
  void onStage(Consumer<Stage> observer) {
    onStage = observer;
  }

  /** Empty if the journal is lost, or has not begun. */
  Optional<Stage> stage() {
    return begun ? Optional.of(position.stage()) : Optional.empty();
  }

  void check() {
    long now = world.simulation.nanoTime();
    boolean sound = now >= world.facts.clustersSoundAt;
    readJournal();
    if (!lastKnownStage.isBeforeCutover()
        && (!leasesHeld || world.facts.forgotHolds)
        && (!hasRunner() || !sound)) {
      exposedAt = now;
      exposure = leasesHeld ? "a restart lost the holds" : "the leases could not be held";
    }
    if (!sound || !hasRunner() || !source.isFenced() || !destination.isFenced()) {
      writableAt = now;
    }
    require(now - writableAt < LONGEST_PAUSE_NANOS, "a running process leaves both sides fenced");
    long version = source.version() + destination.version() + journalBytes;
    if (version != checkedVersion) {
      checkedVersion = version;
      checkClusters();
    }
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.get(0) + " (" + world.setup + ")");
    }
  }

  private boolean hasRunner() {
    return world.runner.isPresent() && world.runner.get().isRunning();
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      violations.add(violation);
    }
  }

  /** Reports a violation, or counts the stated limit that excuses it. */
  private void failUnless(boolean excused, String excuse, String violation) {
    require(excused, violation);
    world.simulation.excuse(excuse);
  }

  private void readJournal() {
    long bytes = world.disk.size(JOURNAL);
    if (bytes == journalBytes) {
      return;
    }
    journalBytes = bytes;
    Stage before = position.stage();
    List<JournalEntry> entries;
    try {
      entries = Journal.read(world.disk.path(JOURNAL));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    position = Position.of(entries);
    begun =
        entries.stream()
            .anyMatch(entry -> entry.event() == Event.ENTERED || entry.event() == Event.FENCING);
    if (begun) {
      leasesHeld = position.leasesHeld();
      lastKnownStage = position.stage();
    }
    if (position.stage() != before) {
      world.simulation.trace("stage " + position.stage());
      onStage.accept(position.stage());
    }
  }

  private void checkClusters() {
    boolean sourceIsOpen = !source.isFenced() && !world.facts.sourceRetired;
    if (world.facts.cutOver) {
      require(!sourceIsOpen || destination.isFenced(), "both sides take writes");
    }
    if (sourceIsOpen && lastKnownStage == Stage.ROLLING_BACK && !openedEarly) {
      openedEarly = true;
      world.simulation.trace("the source is open before the decision");
      require(
          !source.settings().peerPortOpen() || !world.setup.keepsRollback() || operator.hasMerged(),
          "an exact rollback has lifted the source's fence early");
    }
    if (stage().isPresent()) {
      checkStatus(position.stage().live());
    }
  }

  /** The side that the status calls live takes writes, and has all that were acknowledged. */
  private void checkStatus(Stage.Live live) {
    if (live == Stage.Live.CHANGING) {
      requireAllWrites(position.stage() == Stage.ROLLING_BACK ? destination : source);
      return;
    }
    SimulatedEtcd side = live == Stage.Live.SOURCE ? source : destination;
    require(!side.isFenced(), "the status calls the " + side + " live, but it is fenced");
    requireAllWrites(side);
  }

  void requireAllWrites(SimulatedEtcd side) {
    List<String> keys = world.clients.acknowledged();
    // Keys are never deleted, so the newest one shows whether a side is behind.
    boolean complete = keys.isEmpty() || side.keys().containsKey(keys.get(keys.size() - 1));
    if (!complete) {
      failUnless(
          openedEarly && source.revision() > 1 && !world.shareHistory(source.revision()),
          STRANDED_WRITES,
          "the " + side + " lacks acknowledged writes");
    }
  }

  /** The same at the end, key by key. */
  void requireEveryWrite(SimulatedEtcd side) {
    for (String key : world.clients.acknowledged()) {
      boolean stranded = openedEarly && side.equals(destination) && source.keys().containsKey(key);
      if (!side.keys().containsKey(key)) {
        failUnless(stranded, STRANDED_WRITES, "the " + side + " has lost " + key);
      }
    }
    check();
  }

  /** After a failed rollback command, a client can arrive whose lease was released long ago. */
  void clientArrived(SimulatedEtcd side) {
    if (side.isFenced()
        && (lastKnownStage == Stage.RETURNED || lastKnownStage == Stage.ROLLED_BACK)) {
      exposedAt = world.simulation.nanoTime();
      exposure = "a client arrived at the fenced side";
    }
  }

  void secondHolder(String description) {
    failUnless(
        isWarned(),
        "a lock has one holder: " + warning(),
        "a lock has two holders: " + description);
  }

  private String warning() {
    return openedEarly ? OPENED_EARLY : exposure;
  }

  private boolean isWarned() {
    return world.simulation.nanoTime() - exposedAt < AFTERMATH_NANOS || openedEarly;
  }

  /**
   * A client that renews on the fenced side trusts its keys, whether or not a process ever returns.
   */
  void renewed(SimulatedEtcd side, LeaseId lease) {
    SimulatedEtcd other = side.equals(source) ? destination : source;
    if (world.facts.cutOver
        && side.isFenced()
        && !other.isFenced()
        && !other.equals(oldSide())
        && !other.isHeld(lease)
        && !(other.hasLease(lease) && hasRunner())) {
      failUnless(
          isWarned(),
          "a renewed lease is protected: " + warning(),
          "a lock can get two holders: lease "
              + lease
              + " is renewed at the "
              + side
              + ", but not held at the "
              + other);
    }
  }

  /** The side that the clients were last sent away from. */
  private SimulatedEtcd oldSide() {
    return world.clients.advertised().equals(source) ? destination : source;
  }

  /** Judges a command that has ended by itself. */
  void commandEnded(Operator.Invocation ended) {
    readJournal();
    if (ended.failure.isEmpty()) {
      return;
    }
    Exception failure = ended.failure.get();
    boolean expected = failure instanceof LodestoneException || failure instanceof IOException;
    require(expected, "a command has crashed: " + Throwables.getStackTraceAsString(failure));
    boolean ran = world.runner.equals(Optional.of(ended.process));
    if (ran && ended.command == Operator.Command.RUN && !ended.stopped) {
      require(
          stage().filter(stage -> !stage.isBeforeCutover() && !stage.isFinal()).isEmpty()
              || failure instanceof VerificationException
              || isJournalBehind(failure),
          "the run has ended after the cutover: " + failure.getMessage());
    }
    boolean undisturbed = ended.begunAt >= world.facts.clustersSoundAt;
    if (ran && undisturbed && !ended.stopped && !world.facts.sourceRetired) {
      require(
          !source.isFenced() || !destination.isFenced(), "a command has left both sides fenced");
    }
    if (ended.command == Operator.Command.ROLLBACK
        && ended.advice().equals(Optional.of(Operator.Command.MERGE))) {
      require(
          !isExactRollbackPossible() || !undisturbed,
          "a needless merge is advised: " + failure.getMessage());
    }
  }

  /** A run that has done everything fails if it cannot record that. */
  private boolean isJournalBehind(Exception failure) {
    return failure instanceof IOException
        && Arrays.stream(failure.getStackTrace())
            .anyMatch(frame -> frame.getMethodName().equals("flush"));
  }

  private boolean isExactRollbackPossible() {
    return world.setup.keepsRollback()
        && !world.facts.compacted
        && !world.facts.diskHasFailed
        && world.shareHistory(source.revision())
        && source.leases().stream().noneMatch(source::hasRunOut)
        && source.settings().members() > 1;
  }

  /** The side that the clusters alone show as live has all writes. */
  void requireTrue(LiveSide found) {
    switch (found.finding()) {
      case NOT_CUT_OVER, CUTOVER_INTERRUPTED, ROLLED_BACK -> requireAllWrites(source);
      case CUT_OVER, ROLLBACK_INTERRUPTED -> requireAllWrites(destination);
      case UNKNOWN -> {}
    }
  }

  /** Whether the clusters may have diverged, so that only a person can choose between them. */
  boolean mayHaveDiverged() {
    return !world.shareHistory(Math.min(source.revision(), destination.revision()));
  }
}
