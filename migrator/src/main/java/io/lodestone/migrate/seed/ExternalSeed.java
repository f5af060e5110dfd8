package io.lodestone.migrate.seed;

import io.lodestone.api.Harm;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.cluster.PeerPorts;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a migration into a running cluster continue from data that others write with {@link
 * MemberSeed}. Each method may be repeated, but not while the migration runs. Immutable.
 */
public record ExternalSeed(MigrationOptions options) {
  /** Returns why the holds on the seed's leases could not be released through the peer ports. */
  public Optional<String> whyHoldsCannotBeReleased() {
    try (EtcdConnection destination = EtcdConnection.open(options.destination())) {
      return PeerPorts.whyUnreachable(destination, List.of(options.destination().tls()));
    }
  }

  /** Returns the harms of the seed. It keeps the destination's users, so it adds no guard. */
  public List<Harm> harms() {
    return Strangers.gainAccess(options.source(), options.destination())
        ? List.of(Strangers.harm())
        : List.of();
  }

  /** Records that the migration waits for its seed. */
  public void begin() throws IOException {
    try (MigrationDirectory.Lock lock = new MigrationDirectory(options.directory()).lock();
        Journal journal = lock.journal();
        EtcdConnection source = EtcdConnection.open(options.source())) {
      if (journal.state().source().isEmpty()) {
        journal.begin(source.clusterId().toString());
      }
      if (!journal.state().hasReached(Phase.SEED)) {
        journal.record(JournalEntry.Event.ENTERED, Map.of("phase", Phase.SEED.name()));
      }
    }
  }

  /**
   * Records that every member has its seed. Leaves a journal alone that has not waited for one: the
   * real journal is then lost, and the clients may have moved since.
   */
  public void complete(long revision) throws IOException {
    try (MigrationDirectory.Lock lock = new MigrationDirectory(options.directory()).lock();
        Journal journal = lock.journal()) {
      if (journal.state().phase().equals(Optional.of(Phase.SEED))
          && journal.state().seeded().isEmpty()) {
        journal.record(JournalEntry.Event.SEEDED, Map.of("revision", Long.toString(revision)));
      }
    }
  }
}
