package io.lodestone.restore.leases;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseEndingStream;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.revisions.leases.LeaseHolders;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads a source at rest, such as a snapshot file, and notices whether it has revisions after the
 * restored point. If so, it reads the source again to tell which leases end. Confined to one
 * reader; another thread may decide once that has finished.
 */
public final class LaterRevisions implements RevisionStream, LeaseEndingStream.Decision {
  private final RevisionSource source;
  private final OptionalLong until;
  private final Consumer<String> warnings;
  private final long highestSeen;
  private final RevisionStream stream;
  private volatile long highestRead;

  /**
   * Opens the source.
   *
   * @param until the restored point; empty for the source's end
   */
  public LaterRevisions(RevisionSource source, OptionalLong until, Consumer<String> warnings)
      throws IOException, InterruptedException {
    this.source = source;
    this.until = until;
    this.warnings = warnings;
    this.highestSeen = source.highestSeenRevision();
    this.stream = source.openAtBase(Reason.INITIAL);
  }

  /** Returns false if the point is the newest that the source knows, whatever it contains. */
  public boolean mayExist() {
    return until.isPresent() || highestSeen > 0;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    Optional<StreamItem> item = stream.poll(maxWait);
    if (item.isPresent() && item.get() instanceof RevisionRecord row) {
      highestRead = row.main();
    } else if (item.isPresent() && item.get() instanceof Complete mark) {
      highestRead = mark.revision();
    }
    return item;
  }

  @Override
  public Optional<LeaseEndings> decide(LeaseHolders point)
      throws IOException, InterruptedException {
    if (highestSeen > highestRead) {
      return Optional.of(endAll(point, "the copy lacks the revisions up to " + highestSeen));
    }
    if (highestRead <= until.orElse(highestRead)) {
      return Optional.empty();
    }
    try (RevisionStream whole = source.openAtBase(Reason.INITIAL)) {
      return Optional.of(point.endChanged(whole));
    } catch (LodestoneException e) {
      return Optional.of(endAll(point, "the later revisions cannot be read: " + e.getMessage()));
    }
  }

  private LeaseEndings endAll(LeaseHolders point, String reason) throws IOException {
    LeaseEndings all = point.endAll();
    if (!all.isEmpty()) {
      warnings.accept(HolderChanges.EFFECT_IF_UNKNOWN + ", since " + reason);
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
