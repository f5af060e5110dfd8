package io.lodestone.migrate.replay;

import io.lodestone.migrate.cutover.FollowingMethod;
import io.lodestone.migrate.follow.CatchUpReplication;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.seed.DestinationSeeding;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Repeats each revision of the source as a transaction on the destination. Confined to the
 * migration's thread.
 */
public final class ApiReplay extends FollowingMethod {
  private Optional<DestinationReplay> filledThroughApi = Optional.empty();

  public ApiReplay(MigrationContext migration) {
    super(migration);
  }

  @Override
  protected RevisionStream writeBase() throws IOException, InterruptedException {
    if (options.seed().isPresent()) {
      return writeDirectories(new DestinationSeeding(options.seed().get(), tracker));
    }
    preflight(migration.journal().state().synthesizing());
    guardDestination();
    RevisionStream stream = openAtBase(sourceChanges());
    DestinationReplay replay = DestinationReplay.connect(migration);
    transition.adopt(replay::close);
    filledThroughApi = Optional.of(replay);
    long seeded = new CatchUpReplication(stream, replay, source::revision, tracker).takeBase();
    migration.journal().record(Event.SEEDED, Map.of("revision", Long.toString(seeded)));
    return stream;
  }

  @Override
  protected RunningDestination startDestination() throws IOException, InterruptedException {
    if (filledThroughApi.isPresent()) {
      return filledThroughApi.get();
    }
    if (options.seed().isPresent()) {
      startMembers();
    } else {
      DestinationSeeding.startUnlessRunning(migration);
      // Leases run out as soon as there is a leader, so their renewal must not wait for every
      // member.
      DestinationSeeding.awaitLeader(destination, options.settings().timeout(), tracker);
    }
    DestinationReplay replay = DestinationReplay.connect(migration);
    transition.adopt(replay::close);
    if (options.seed().isEmpty()) {
      awaitMembers();
    }
    if (!migration.journal().state().fenced()) {
      replay.sink().warnUnlessLeasesAreReleasable();
    }
    return replay;
  }
}
