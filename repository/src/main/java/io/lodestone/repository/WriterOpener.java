package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.storage.RepositoryStorage;
import io.lodestone.repository.write.ResumePositionFinder;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the timeline that a writer continues or begins, and opens it. Thread-safe. {@link
 * Repository} documents the methods.
 */
@NullMarked
final class WriterOpener {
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
    long history = Lineage.history(clusterId, Optional.of(prefix));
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
    boolean ended = last.isPresent() && log.header(last.getAsLong()).successor().isPresent();
    if (last.isPresent() && !ended && storage.cipher().newest().isPresent()) {
      // An agent with other encryption keys must fail before it takes the log from an agent with
      // the right ones.
      ResumePosition unused = ResumePositionFinder.read(log, lineage, last.getAsLong());
    }
    Lineage open = ended ? lineage.nextTimeline() : lineage;
    return RepositoryWriter.open(storage.log(open), open, holder, timeout, settings);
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
