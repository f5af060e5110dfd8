package io.lodestone.settings;

/**
 * Normalizes the blanks in text that people have typed. No-break spaces and tabs also count as
 * blanks. Stateless.
 */
final class Blanks {
  private Blanks() {}

  /** Leaves one blank between words, and none at the ends. */
  static String plain(String text) {
    return text.replaceAll("[\\s\\p{Z}]+", " ").strip();
  }
}
