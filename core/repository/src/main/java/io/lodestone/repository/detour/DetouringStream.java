package io.lodestone.repository.detour;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads a backup up to one revision by the usual way. If it meets damage, it begins again by a way
 * that {@link DetourFinder} has found intact, with a new base. Confined to one reader.
 */
public final class DetouringStream implements RevisionStream {

  /** Opens the stream of an intact way, or fails with what can be restored instead. */
  public interface Detour {
    RevisionStream open() throws IOException;
  }

  private final long revision;
  private final Detour detour;
  private final Consumer<Damage> unneeded;

  private volatile RevisionStream stream;
  private boolean detoured;
  private OptionalLong complete = OptionalLong.empty();
  private boolean ended;
  private OptionalLong finished = OptionalLong.empty();

  /**
   * @param unneeded receives damage that was met after the revision was complete
   */
  public DetouringStream(
      RevisionStream usual, long revision, Detour detour, Consumer<Damage> unneeded) {
    this.stream = usual;
    this.revision = revision;
    this.detour = detour;
    this.unneeded = unneeded;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    while (!ended) {
      try {
        Optional<StreamItem> item = stream.poll(maxWait);
        if (item.isPresent() && item.get() instanceof Complete mark) {
          complete = OptionalLong.of(mark.revision());
        }
        return detoured ? item.map(this::relativeToBase) : item;
      } catch (LodestoneException e) {
        avoid(e);
      }
    }
    return Optional.of(new End());
  }

  /** Entries after a skipped base name that base's finished compaction, not this stream's. */
  private StreamItem relativeToBase(StreamItem item) {
    if (!(item instanceof Compaction compaction)) {
      return item;
    }
    finished = finished.isPresent() ? finished : OptionalLong.of(compaction.finished());
    return new Compaction(compaction.scheduled(), finished.getAsLong());
  }

  private void avoid(LodestoneException failure) throws IOException {
    boolean reached = complete.equals(OptionalLong.of(revision));
    if (failure instanceof UnauthenticatedException forged && complete.isPresent()) {
      if (!reached) {
        throw forged.after(complete.getAsLong());
      }
      ended = true;
      unneeded.accept(new Damage(forged.object(), forged.getMessage()));
      return;
    }
    Damage damage = Damage.orRethrow(failure);
    if (reached) {
      ended = true;
      unneeded.accept(damage);
    } else if (detoured) {
      throw failure;
    } else {
      detoured = true;
      stream.close();
      stream = detour.open();
    }
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
