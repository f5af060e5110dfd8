package io.lodestone.repository.chain;

import io.lodestone.repository.format.FrameReader;
import io.lodestone.revisions.StreamItem;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A piece of an entry's content: some frames, or the marks that stand in for them. Confined to one
 * thread.
 */
@NullMarked
public final class Items implements AutoCloseable {
  private final Supplier<Optional<StreamItem>> next;
  private final Runnable close;

  private Items(Supplier<Optional<StreamItem>> next, Runnable close) {
    this.next = next;
    this.close = close;
  }

  public static Items of(FrameReader frames) {
    return new Items(frames::next, frames::close);
  }

  public static Items of(List<? extends StreamItem> items) {
    Iterator<? extends StreamItem> rest = items.iterator();
    return new Items(() -> rest.hasNext() ? Optional.of(rest.next()) : Optional.empty(), () -> {});
  }

  /** The next item, or empty at the end. */
  public Optional<StreamItem> next() {
    return next.get();
  }

  @Override
  public void close() {
    close.run();
  }
}
