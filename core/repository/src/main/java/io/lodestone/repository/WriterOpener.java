package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.lineage.ClusterHistory;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.storage.RepositoryStorage;
import io.lodestone.repository.write.ResumePositionFinder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the timeline that a writer continues or begins, and opens it. Thread-safe. {@link
 * Repository} documents the methods.
 */
@NullMarked
final class WriterOpener {
  private static final Logger LOG = LoggerFactory.getLogger(WriterOpener.class);

  private final RepositoryStorage storage;

  WriterOpener(RepositoryStorage storage) {
    this.storage = storage;
  }

  void beginAfter(Lineage used) throws IOException {
    if (storage.newest(used.clusterId()).isEmpty()) {
      new CheckResults(storage.log(used.nextTimeline())).clear();
    }
  }

  RepositoryWriter openWriter(
      long clusterId,
      ByteString prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    storage.requireKeys();
    storage.root().announce(RepositoryRoot.PART_VERSION);
    long history = Lineage.history(new ClusterId(clusterId), Optional.of(prefix));
    return openWriter(history, holder, timeout, settings);
  }

  RepositoryWriter openWriter(
      long clusterId, WriterIdentity holder, TakeoverTimeout timeout, WriterSettings settings)
      throws IOException {
    storage.root().requireConditions();
    storage.announceContents();
    Lineage lineage = storage.newest(clusterId).orElse(new Lineage(clusterId, 1));
    EntryLog log = storage.log(lineage);
    OptionalLong last = log.lastSeq();
    Optional<EntryHeader> end =
        last.isPresent() ? Optional.of(log.header(last.getAsLong())) : Optional.empty();
    boolean ended = end.flatMap(EntryHeader::successor).isPresent();
    if (last.isPresent()
        && !ended
        && storage.cipher().newest().isPresent()
        && !canContinue(log, lineage, last.getAsLong())) {
      FencedLogWriter.checkFree(log, lineage, holder, timeout, settings.clock());
      ended = true;
    }
    if (!ended
        && end.filter(header -> header.state().revision() == 1).isPresent()
        && isSuperseded(lineage)) {
      // Any empty cluster would fit this log, so a second loss of data would pass for the first.
      FencedLogWriter.checkFree(log, lineage, holder, timeout, settings.clock());
      ended = true;
    }
    Lineage open = ended ? lineage.nextTimeline() : lineage;
    return RepositoryWriter.open(storage.log(open), open, holder, timeout, settings);
  }

  /**
   * Whether the keyset vouches for the end of the log and for its newest base. Fails if the log has
   * other keys, before this agent takes it from an agent with the right ones.
   */
  private static boolean canContinue(EntryLog log, Lineage lineage, long last) throws IOException {
    try {
      ResumePositionFinder.requireVouched(log, last);
      ResumePosition unused = ResumePositionFinder.read(log, lineage, last);
      return true;
    } catch (UnauthenticatedException e) {
      LOG.atWarn()
          .addKeyValue("lineage", lineage)
          .addKeyValue("reason", e.getMessage())
          .log(
              "the backup so far is unencrypted or forged; starting a new lineage with a new base");
      return false;
    }
  }

  /** Whether a cluster with data has taken the place of a lineage. */
  private boolean isSuperseded(Lineage lineage) throws IOException {
    List<Lineage> all = storage.lineages();
    if (all.stream().allMatch(one -> one.clusterId() == lineage.clusterId())) {
      return false;
    }
    ClusterHistory history = ClusterHistory.of(storage.origins(), lineage, all);
    return history.members().stream()
        .anyMatch(one -> !one.isUnused() && history.supersedes(one.lineage(), lineage));
  }

  RepositoryWriter openWriterAfter(
      BackupVerdict verdict,
      Optional<ByteString> prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    storage.root().requireConditions();
    storage.announceContents();
    if (prefix.isPresent()) {
      storage.root().announce(RepositoryRoot.PART_VERSION);
    }
    Lineage damaged = verdict.lineage();
    FencedLogWriter.checkFree(storage.log(damaged), damaged, holder, timeout, settings.clock());
    new CheckResults(storage.log(damaged)).addDamage(verdict.damage());
    Lineage next = damaged.nextTimeline();
    return RepositoryWriter.open(storage.log(next), next, holder, timeout, settings);
  }
}
