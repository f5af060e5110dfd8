package io.lodestone.migrate;

/** When the HashKV of the cutover's revision is compared. */
public enum HashTiming {
  /** While writers wait: for about a second for each GiB. */
  IN_FENCE,
  /** After the clients have moved. While writers wait, only running digests are compared. */
  AFTER_CUTOVER,
  /** In the fence if the database is so small that this takes some milliseconds. */
  BY_SIZE;

  private static final long SMALL_BYTES = 2 << 20;

  public boolean isInFence(long databaseBytes) {
    return this == IN_FENCE || (this == BY_SIZE && databaseBytes <= SMALL_BYTES);
  }
}
