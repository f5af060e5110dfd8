package io.lodestone.restore;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Finds until when a revision of a backup was its cluster's newest. */
@NullMarked
public record ChangeTimes(Repository repository, Consumer<String> warnings) {
  /** When the revision after this one was captured; empty if that part of the log is damaged. */
  public Optional<Instant> nextChange(Lineage of, long revision)
      throws IOException, InterruptedException {
    try (RevisionStream changes = new RepositorySource(repository, of).openAfter(revision)) {
      for (StreamItem item = changes.next(); !(item instanceof End); item = changes.next()) {
        if (item instanceof Complete mark && mark.revision() > revision) {
          return Optional.of(mark.at());
        } else if (item instanceof BaseStart) {
          return timeOfBase(of, revision);
        }
      }
    } catch (CorruptDataException | TruncatedDataException | MissingObjectException e) {
      warnings.accept("the log after revision " + revision + " is damaged: " + e.getMessage());
    }
    return timeOfBase(of, revision);
  }

  /** A revision that no log continues has the time of the first base that has it. */
  private Optional<Instant> timeOfBase(Lineage of, long revision) throws IOException {
    return RepositoryDescriber.restorable(repository, of).stream()
        .filter(range -> range.lastRevision() >= revision)
        .map(range -> range.lastRevision() == revision ? range.to() : range.from())
        .findFirst();
  }
}
