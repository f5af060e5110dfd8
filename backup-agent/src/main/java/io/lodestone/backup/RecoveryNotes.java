package io.lodestone.backup;

import io.lodestone.client.EtcdConnection;
import io.lodestone.client.V2Probe;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records where a cluster has data that its backup lacks: in the agent's outage journal, and in
 * etcd's v2 store. Confined to one thread.
 */
@NullMarked
final class RecoveryNotes {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryNotes.class);
  private static final Duration INTERVAL = Duration.ofHours(1);

  private final EtcdConnection cluster;
  private final Repository repository;
  private final Optional<JournalLocation> journal;
  private Optional<Lineage> recorded = Optional.empty();
  private long recordedNanos;

  /**
   * @param journal empty if this backup keeps none
   */
  RecoveryNotes(EtcdConnection cluster, Repository repository, Optional<JournalLocation> journal) {
    this.cluster = cluster;
    this.repository = repository;
    this.journal = journal;
  }

  void recordIfDue(Lineage lineage) throws IOException {
    if (recorded.equals(Optional.of(lineage))
        && System.nanoTime() - recordedNanos < INTERVAL.toNanos()) {
      return;
    }

    LineageNotes notes = new RepositorySource(repository, lineage).notes();
    if (journal.isPresent()) {
      journal.get().record(notes);
    }
    V2Probe.Answer v2 =
        cluster.endpoints().stream()
            .map(new V2Probe(cluster)::ask)
            .filter(answer -> answer != V2Probe.Answer.UNKNOWN)
            .findFirst()
            .orElse(V2Probe.Answer.UNKNOWN);
    if (v2 != V2Probe.Answer.UNKNOWN) {
      new V2Note(v2 == V2Probe.Answer.HAS_KEYS).record(notes);
    }
    if (v2 == V2Probe.Answer.HAS_KEYS) {
      LOG.atWarn().addKeyValue("hint", V2Note.HINT).log(V2Note.NOT_BACKED_UP);
    }
    recorded = Optional.of(lineage);
    recordedNanos = System.nanoTime();
  }
}
