package io.lodestone.repository.format;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The header of a {@link SortedIndex}. Immutable.
 *
 * @param name the object's full name, so that an index in the wrong place is noticed
 * @param content only {@code bytes} is set
 */
@NullMarked
public record SortedIndexHeader(
    String name, FrameStatistics content, Optional<Encryption> encryption) implements ObjectHeader {
  @Override
  public SortedIndexHeader encrypted(Encryption by) {
    return new SortedIndexHeader(name, content, Optional.of(by));
  }
}
