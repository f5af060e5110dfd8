package io.lodestone.repository.format;

import java.util.Optional;

/**
 * The header of a part, an object that holds a piece of an entry's content. It says where the part
 * belongs and what it contains. Immutable.
 */
public record PartHeader(
    String lineage,
    String set,
    int number,
    FrameStatistics content,
    Optional<Encryption> encryption)
    implements ObjectHeader {

  @Override
  public PartHeader encrypted(Encryption by) {
    return new PartHeader(lineage, set, number, content, Optional.of(by));
  }
}
