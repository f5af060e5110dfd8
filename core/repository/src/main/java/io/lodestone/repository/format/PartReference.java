package io.lodestone.repository.format;

/**
 * The reference from an entry to one of its parts, the objects with pieces of its content.
 * Immutable.
 *
 * @param bytes size of the complete object
 */
public record PartReference(String set, int number, long bytes, Sha256 sha256) {
  private static final int MAX_NUMBER = 999_999;

  public PartReference {
    if (number < 1 || number > MAX_NUMBER || bytes < 0) {
      throw new IllegalArgumentException("part " + number + " of " + bytes + " bytes");
    }
  }
}
