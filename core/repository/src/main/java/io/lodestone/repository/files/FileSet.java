package io.lodestone.repository.files;

import java.time.Instant;
import java.util.List;

/**
 * The kept files of one machine, as they were from a time on. Immutable.
 *
 * @param files in the order of their paths, so that a directory comes before its content
 */
public record FileSet(Instant at, List<KeptFile> files) {
  public FileSet {
    files = List.copyOf(files);
  }
}
