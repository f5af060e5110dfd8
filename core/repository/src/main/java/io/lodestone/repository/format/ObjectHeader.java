package io.lodestone.repository.format;

import java.util.Optional;

/**
 * The header of an object in a backup repository: of an entry, a part, a key index, an inspection
 * record or a file set.
 */
public sealed interface ObjectHeader
    permits PartHeader,
        EntryHeader,
        KeyIndexHeader,
        SortedIndexHeader,
        InspectionHeader,
        FileSetHeader {

  /** Facts about the frames inside the object itself, or about the filters of an index. */
  FrameStatistics content();

  /** How the content is encrypted; empty if it is not. */
  Optional<Encryption> encryption();

  /**
   * The header of the same object with its content encrypted: it must reveal nothing about keys.
   */
  ObjectHeader encrypted(Encryption by);
}
