package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.cluster.LiveSideProbe;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.LoggerFactory;

/**
 * Writes a new journal for a migration whose directory is lost, from what its clusters show. A
 * caller that writes has the directory's lock.
 */
record LostJournal(
    MigrationOptions options, MigrationDirectory directory, Backend backend, Scheduler scheduler) {

  /** Whether the journal is missing, or has only runs that did not get past their checks. */
  static boolean isBlank(List<JournalEntry> entries) {
    return entries.stream()
        .allMatch(
            entry ->
                entry.event() == Event.BEGUN
                    || entry.event() == Event.FAILED
                    || MigrationOutcome.ABORTED.name().equals(entry.facts().get("outcome"))
                    || Phase.PREFLIGHT.name().equals(entry.facts().get("phase")));
  }

  static LiveSideProbe.Result findLiveSide(MigrationOptions options, Backend backend)
      throws InterruptedException {
    return new LiveSideProbe(
            backend.source(),
            backend.destination(),
            options.settings().fence(),
            backend::shareHistory)
        .inspect();
  }

  /** What the clusters show of a migration that has no journal. */
  record Evidence(LiveSideProbe.Result probed, boolean alarmed) {
    boolean rulesOutNewMigration() {
      return alarmed || !probed.side().remedies().isEmpty();
    }
  }

  /** Asks the clusters, unless there is a journal or no reason to. Changes nothing. */
  Optional<Evidence> findEvidence(MigrationRequest request)
      throws IOException, InterruptedException {
    if (options.settings().method() == MigrationMethod.BY_MEMBERS
        || !isBlank(directory.entriesIfBegun())
        || backend.source().isKine()) {
      return Optional.empty();
    }
    boolean alarmed = backend.source().alarms().contains(AlarmType.CORRUPT);
    if (request == MigrationRequest.CUTOVER && !alarmed && !destinationAnswers()) {
      return Optional.empty(); // The usual start.
    }
    return Optional.of(new Evidence(findLiveSide(options, backend), alarmed));
  }

  /**
   * Writes a journal if the clusters show a migration that {@code request} can continue. Fails if
   * they show one that it would harm.
   *
   * @param request {@code CUTOVER} also stands for a plain run
   */
  void rebuildIfNeeded(MigrationRequest request) throws IOException, InterruptedException {
    Optional<Evidence> evidence = findEvidence(request);
    if (evidence.isEmpty()) {
      return;
    }
    boolean runs = request == MigrationRequest.CUTOVER;
    boolean alarmed = evidence.get().alarmed();
    LiveSideProbe.Result probed = evidence.get().probed();
    LiveSide found = probed.side();
    boolean continues =
        switch (found.finding()) {
          case CUTOVER_INTERRUPTED -> request == MigrationRequest.ABORT;
          // Without a visible fence, the destination could be a copy that no client uses.
          case CUT_OVER -> request != MigrationRequest.ABORT && (alarmed || !runs);
          case ROLLBACK_INTERRUPTED -> request != MigrationRequest.ABORT;
          case ROLLED_BACK -> !runs && request != MigrationRequest.ABORT;
          case NOT_CUT_OVER, UNKNOWN -> false;
        };
    if (continues) {
      LoggerFactory.getLogger(LostJournal.class)
          .atWarn()
          .addKeyValue("found", found.summary())
          .log("the journal is missing; writing a new one");
      if (found.finding() == LiveSide.Finding.CUTOVER_INTERRUPTED) {
        fenceDestination();
        if (!backend.destination().hasPlaceholders() && sourceHoldsLeases()) {
          Journal.replace(
              directory.journalFile(),
              entries(LiveSide.Finding.ROLLED_BACK, probed.equalAt(), alarmed));
          throw new LodestoneException(
                  "the source holds its leases, so a rollback had begun; it has all writes",
                  "finish the migration, which reopens the source and releases those leases")
              .remediedBy(MigrationRemedy.FINISH);
        }
      }
      Journal.replace(directory.journalFile(), entries(found.finding(), probed.equalAt(), alarmed));
    } else if (evidence.get().rulesOutNewMigration()
        || (!runs && directory.entriesIfBegun().isEmpty())) {
      throw new LodestoneException(
              "no migration found in " + directory + "; " + found.summary(), found.hint())
          .remediedBy(found.remedies().toArray(Remedy[]::new));
    }
  }

  private boolean sourceHoldsLeases() throws InterruptedException {
    return backend.source().describe(backend.source().leases()).values().stream()
        .anyMatch(LeaseTtl::isHeld);
  }

  private boolean destinationAnswers() {
    try {
      backend.destination().requireAllMembers();
      return true;
    } catch (LodestoneException e) {
      return false; // The checks of the run report why, if it should run.
    }
  }

  /** No journal says that it has no clients, so it must not take writes beside the source. */
  private void fenceDestination() throws InterruptedException {
    if (backend.destination().hasPlaceholders()) {
      return;
    }
    long last = backend.destination().fence();
    if (last > backend.source().revision() || !backend.shareHistory(last)) {
      backend.destination().unfence();
      throw new LodestoneException(
              "a client has just written to the destination", "ask for the status again")
          .remediedBy(MigrationRemedy.STATUS);
    }
  }

  /** The shortest history that leads to the clusters' state. */
  private List<JournalEntry> entries(
      LiveSide.Finding finding, OptionalLong equalAt, boolean sourceIsFenced) {
    Instant now = scheduler.now();
    List<JournalEntry> entries = new ArrayList<>();
    entries.add(Journal.beginning(now, backend.source().id().toString()));
    entries.add(new JournalEntry(now, Event.FENCING, Map.of()));
    if (finding == LiveSide.Finding.CUTOVER_INTERRUPTED) {
      return entries;
    }
    String revision = Long.toString(equalAt.orElseThrow());
    entries.add(new JournalEntry(now, Event.FENCED, Map.of("revision", revision)));
    entries.add(new JournalEntry(now, Event.ENTERED, Map.of("phase", Phase.CUTOVER.name())));
    if (finding != LiveSide.Finding.CUT_OVER) {
      entries.add(new JournalEntry(now, Event.FENCING_DESTINATION, Map.of()));
    }
    if (finding == LiveSide.Finding.ROLLED_BACK) {
      if (!sourceIsFenced) {
        entries.add(new JournalEntry(now, Event.UNFENCED, Map.of()));
      }
      entries.add(
          new JournalEntry(
              now, Event.ENDED, Map.of("outcome", MigrationOutcome.ROLLED_BACK.name())));
    }
    return entries;
  }
}
