package io.lodestone.repository.format;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The header of a machine's kept files. Immutable.
 *
 * @param name the object's full name, so that the files of another machine or time are noticed
 * @param content only {@code bytes} is set
 */
@NullMarked
public record FileSetHeader(String name, FrameStatistics content, Optional<Encryption> encryption)
    implements ObjectHeader {
  @Override
  public FileSetHeader encrypted(Encryption by) {
    return new FileSetHeader(name, content, Optional.of(by));
  }
}
