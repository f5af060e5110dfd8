package io.lodestone.repository.format;

import java.util.Optional;

/**
 * The header of an inspection record, which holds the findings of one run of inspections.
 * Immutable.
 *
 * @param name the object's full name, so that a record in the wrong place is noticed
 * @param content only {@code bytes} is set: the length of the findings, which are not in frames
 */
public record InspectionHeader(
    String name, FrameStatistics content, Optional<Encryption> encryption) implements ObjectHeader {

  @Override
  public InspectionHeader encrypted(Encryption by) {
    return new InspectionHeader(name, content, Optional.of(by));
  }
}
