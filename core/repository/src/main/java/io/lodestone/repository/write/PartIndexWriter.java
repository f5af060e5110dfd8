package io.lodestone.repository.write;

import static com.google.common.base.Preconditions.checkState;

import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.Extent;
import io.lodestone.repository.format.IndexedBlock.Place;
import io.lodestone.repository.format.SortedIndexWriter;
import io.lodestone.repository.format.SortedIndexWriter.Block;
import io.lodestone.revisions.StreamItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the keys of an entry frame by frame, for the indexes of its parts. Confined to one
 * thread.
 */
@NullMarked
final class PartIndexWriter {
  private final long enoughBytes;
  private SortedIndexWriter index = new SortedIndexWriter();

  /** The frames that are in no part yet. */
  private final List<Block> frames = new ArrayList<>();

  private long bytesOfEndedFrames;

  /**
   * @param enoughBytes the memory for keys at which an index ends with its current part
   */
  public PartIndexWriter(long enoughBytes) {
    this.enoughBytes = enoughBytes;
  }

  /** The items that follow are in another frame. */
  public void beginFrame() {
    bytesOfEndedFrames += frames.isEmpty() ? 0 : frames.get(frames.size() - 1).memoryBytes();
    frames.add(new Block());
  }

  public void add(StreamItem item) {
    frames.get(frames.size() - 1).add(item);
  }

  /** Whether the current part has to end early, since its keys take too much memory. */
  public boolean isOverfull() {
    return index.memoryBytes() + bytesOfEndedFrames >= enoughBytes + enoughBytes / 2;
  }

  /** Records that all frames since the last part have become this one. */
  public void endPart(int number, CompressedFrames part) {
    List<Extent> extents = part.extents();
    checkState(extents.size() == frames.size(), "a frame was not indexed");
    for (int i = 0; i < extents.size(); i++) {
      index.add(Place.ofFrame(number, extents.get(i)), frames.get(i));
    }
    frames.clear();
    bytesOfEndedFrames = 0;
  }

  /** Records that a part will have neither records nor Completes. */
  public void skipPart(int number) {
    index.add(Place.ofFrame(number, new Extent(0, 0)), new Block());
  }

  public boolean isFull() {
    return index.memoryBytes() >= enoughBytes;
  }

  /** Returns the index of the parts that have ended since the last call, if there are any. */
  public Optional<SortedIndexWriter> take() {
    SortedIndexWriter taken = index;
    index = new SortedIndexWriter();
    return Optional.of(taken).filter(some -> !some.blocks().isEmpty());
  }

  /** Returns the frames that are in no part, as one block. */
  public Block inline() {
    Block all = new Block();
    frames.forEach(all::append);
    return all;
  }
}
