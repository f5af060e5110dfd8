package io.lodestone.mvcc.rocks;

/**
 * The memory limit of a store and the purpose for which it is opened. Immutable.
 *
 * @param cacheBytes memory for cached blocks, Bloom filters and write buffers together
 * @param use purpose for which the store is opened
 */
public record RocksSettings(long cacheBytes, Use use) {
  /** The purpose for which a store is opened. */
  public enum Use {
    /** Reads and writes as they come. */
    SERVING,
    /**
     * Many rows before the first read: more files may overlap. They are merged when the store is
     * opened for {@link #SERVING}.
     */
    LOADING
  }

  private static final long LEAST_CACHE = 8 << 20;

  private static final int FEWEST_LOADED_FILES = 128;

  /** The memory that is reckoned for each merged file. It needs less. */
  private static final long MERGED_FILE_BYTES = 64 << 10;

  public RocksSettings {
    if (cacheBytes < LEAST_CACHE) {
      throw new IllegalArgumentException(
          "a cache of " + cacheBytes + " bytes is below the minimum of " + LEAST_CACHE);
    }
  }

  /**
   * How many overlapping files a load leaves in a column family. If the load merged them, they
   * would be rewritten again and again. They are merged once when the store is opened for {@link
   * Use#SERVING}.
   */
  int loadedFiles() {
    return (int) Math.max(FEWEST_LOADED_FILES, (cacheBytes - LEAST_CACHE) / MERGED_FILE_BYTES);
  }

  public static RocksSettings serving(long cacheBytes) {
    return new RocksSettings(cacheBytes, Use.SERVING);
  }

  public static RocksSettings loading(long cacheBytes) {
    return new RocksSettings(cacheBytes, Use.LOADING);
  }
}
