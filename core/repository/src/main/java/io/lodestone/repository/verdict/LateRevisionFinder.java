package io.lodestone.repository.verdict;

import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.LineageOutline;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Succession.Cause;
import io.lodestone.repository.lineage.Succession.Position;
import io.lodestone.repository.lineage.SuccessionLog;
import io.lodestone.repository.notes.LateRevisions;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Finds {@link LateRevisions} by comparing a succession with the lineages that it replaced. */
@NullMarked
public record LateRevisionFinder(Repository repository, Lineage lineage) {
  private static final Set<Cause> RESTORES = Set.of(Cause.RECOVERY, Cause.RESTORE, Cause.PROMOTION);

  public LateRevisions find() throws IOException {
    Origins origins = new Origins(repository.log(lineage));
    for (Succession start : recordsOfLastRestore(origins)) {
      for (Position then : start.replaced()) {
        Position now = LineageOutline.read(origins, then.parsedLineage()).end();
        // Writes from after the restore are those of an original that runs beside its copy.
        if (now.at().isAfter(then.at()) && !now.at().isAfter(start.at())) {
          OptionalLong restored = restoredEnd(start, then);
          if (restored.isPresent() && restored.getAsLong() < now.revision()) {
            return new LateRevisions(then.lineage(), restored.getAsLong(), now.revision(), false);
          }
        }
      }
    }
    return LateRevisions.NONE;
  }

  /**
   * Returns the newest first. A recovery that is continued records itself again if the replaced
   * lineage has grown, and only its earlier record shows that those revisions came late.
   */
  private List<Succession> recordsOfLastRestore(Origins origins) throws IOException {
    List<Succession> restores =
        Lists.reverse(new SuccessionLog(origins).read()).stream()
            .filter(one -> one.successor().parsedLineage().clusterId() == lineage.clusterId())
            .filter(one -> RESTORES.contains(one.cause()))
            .toList();
    return restores.stream().takeWhile(one -> isSameRestore(one, restores.get(0))).toList();
  }

  private static boolean isSameRestore(Succession one, Succession other) {
    return one.successor().equals(other.successor())
        && one.startRevision() == other.startRevision()
        && one.source().map(Position::revision).equals(other.source().map(Position::revision));
  }

  /** Empty if an earlier point was restored on purpose. */
  private OptionalLong restoredEnd(Succession restore, Position replaced) throws IOException {
    Position source = restore.source().orElse(replaced);
    return source.lineage().equals(replaced.lineage())
            && (source.revision() >= replaced.revision()
                || source.revision() >= backedUpThen(replaced))
        ? OptionalLong.of(source.revision())
        : OptionalLong.empty();
  }

  /** The recorded revision also counts those that only a member had. */
  private long backedUpThen(Position replaced) throws IOException {
    try {
      return new RepositorySource(repository, replaced.parsedLineage())
          .at(replaced.at())
          .revision();
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      return replaced.revision(); // That part of the log has expired, or is damaged.
    }
  }
}
