package io.lodestone.repository.storage;

/** What the version in {@code repository.json} can allow or demand. */
public enum Feature {
  ENCRYPTION(1),
  /** Histories of the keys below a prefix. */
  PREFIXES(2),
  /** Writers create objects by ballots. This takes the place of {@link #NOTICES}. */
  BALLOTS(4),
  /** Every writer leaves takeover notices, so all may rely on them. */
  NOTICES(8);

  /** What it adds to the version. */
  final int number;

  Feature(int number) {
    this.number = number;
  }
}
