package io.lodestone.mvcc.rocks;

import com.sun.management.UnixOperatingSystemMXBean;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.BulkWork;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/**
 * Creates the RocksDB options for this engine and explains each one. All native objects are added
 * to the {@link NativeResources} given to the constructor, which closes them.
 */
final class RocksOptions {
  private static final int BLOOM_BITS = 10;
  private static final double WRITE_BUFFER_BLOOM_SHARE = 0.01;

  /**
   * The most open files. There are fewer files after a load; otherwise each range would reopen
   * them.
   */
  private static final int MOST_OPEN_FILES = 1024;

  /** Used if the limit of open files is unknown. */
  private static final int USUAL_OPEN_FILES = 512;

  private static final long WAL_BYTES = 64 << 20;
  private static final long WRITE_BUFFER_BYTES = 16 << 20;
  private static final int BLOCK_BYTES = 8 << 10;

  /** RocksDB's default for the number of files that are merged at once. */
  private static final int MERGED_FILES = 4;

  /** How many sorted runs of the index are kept apart, each of which a seek has to look at. */
  private static final int INDEX_RUNS = 8;

  /**
   * How old a file of the history must be before it is rewritten only to drop its sequence numbers
   * and the rows that a read view kept. Most history is compacted sooner.
   */
  private static final Duration HISTORY_REWRITE_DELAY = Duration.ofDays(1);

  /**
   * RocksDB's default for the size from which overlapping files are merged too, however few they
   * are.
   */
  private static final long LEVEL_BYTES = 256 << 20;

  /**
   * The numbers of overlapping files that slow writes down, or stop them. There are fewer files
   * after a load.
   */
  private static final int SLOWING_FILES = 736;

  private static final int STOPPING_FILES = 800;

  /**
   * The cache size divided by this number is read ahead from each merged file. That is little,
   * since a load leaves very many files.
   */
  private static final long READAHEAD_SHARE = 1024;

  private static final long CACHE_SHARD_BYTES = 16 << 20;

  /** RocksDB's own limit if it chooses the number of shards itself. */
  private static final int MOST_CACHE_SHARD_BITS = 6;

  private final NativeResources natives;
  private final RocksSettings settings;
  private final Cache cache;
  private final boolean loading;

  RocksOptions(NativeResources natives, RocksSettings settings) {
    this.natives = natives;
    this.settings = settings;
    this.cache = natives.add(new LRUCache(settings.cacheBytes(), cacheShardBits(settings)));
    this.loading = settings.use() == RocksSettings.Use.LOADING;
  }

  /**
   * Makes the shards of the cache so few that the complete filter of a file, as earlier builds
   * wrote it, fits into one.
   */
  private static int cacheShardBits(RocksSettings settings) {
    long shards = Math.max(1, settings.cacheBytes() / CACHE_SHARD_BYTES);
    return Math.min(MOST_CACHE_SHARD_BITS, Long.SIZE - 1 - Long.numberOfLeadingZeros(shards));
  }

  DBOptions database() {
    // Write buffers are charged to the cache, so that one number bounds both.
    WriteBufferManager buffers =
        natives.add(new WriteBufferManager(settings.cacheBytes() / 2, cache));
    // Unsynced, each merged file of 64 MiB would stall an etcd on the same disk. 0 is no limit.
    long unsyncedBytes = BulkWork.isPaced() ? BulkFiles.STEP_BYTES : 0;
    return natives
        .add(new DBOptions())
        .setBytesPerSync(unsyncedBytes)
        .setWalBytesPerSync(unsyncedBytes)
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setParanoidChecks(true)
        .setWriteBufferManager(buffers)
        .setListeners(List.of(natives.add(new CompactionFailureListener())))
        .setMaxOpenFiles(openFiles())
        // Families that are seldom written would otherwise keep old logs, which are read at open.
        .setMaxTotalWalSize(WAL_BYTES)
        .setMaxBackgroundJobs(2)
        // This memory is not charged to the cache, so it has to be in proportion to the cache's
        // size.
        .setCompactionReadaheadSize(settings.cacheBytes() / READAHEAD_SHARE)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /**
   * The number of files that RocksDB may open: connections need the other half of what the process
   * may open.
   */
  private static int openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? (int) Math.min(MOST_OPEN_FILES, unix.getMaxFileDescriptorCount() / 2)
        : USUAL_OPEN_FILES;
  }

  /** The default family first, which RocksDB requires and we leave empty; then ours, in order. */
  List<ColumnFamilyDescriptor> families() {
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    descriptors.add(
        new ColumnFamilyDescriptor(
            RocksDB.DEFAULT_COLUMN_FAMILY,
            // After a full disk, RocksDB waits until the largest write buffer would fit.
            natives.add(new ColumnFamilyOptions()).setWriteBufferSize(WRITE_BUFFER_BYTES)));
    for (ColumnFamily family : ColumnFamily.values()) {
      descriptors.add(new ColumnFamilyDescriptor(family.nameBytes(), family(family)));
    }
    return descriptors;
  }

  private ColumnFamilyOptions family(ColumnFamily family) {
    BlockBasedTableConfig table =
        table(natives)
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    if (family == ColumnFamily.INDEX) {
      // Only cursors read the index, and they use no filter.
      table.setFilterPolicy(null).setPartitionFilters(false);
    }
    ColumnFamilyOptions options =
        natives.add(family == ColumnFamily.REVISIONS ? history() : new ColumnFamilyOptions());
    int files = smallerFiles();
    options
        .setTableFormatConfig(table)
        // Spares the first put of a key a search of the write buffer.
        .setMemtableWholeKeyFiltering(true)
        .setMemtablePrefixBloomSizeRatio(family == ColumnFamily.HEAD ? WRITE_BUFFER_BLOOM_SHARE : 0)
        .setWriteBufferSize(WRITE_BUFFER_BYTES)
        .setLevel0FileNumCompactionTrigger(loading ? settings.loadedFiles() : MERGED_FILES * files)
        .setMaxBytesForLevelBase(
            loading ? settings.loadedFiles() * WRITE_BUFFER_BYTES : LEVEL_BYTES)
        .setLevel0SlowdownWritesTrigger(SLOWING_FILES * files)
        .setLevel0StopWritesTrigger(STOPPING_FILES * files)
        // The same in all levels, so that a file which overlaps no other is moved, not rewritten.
        .setCompressionType(CompressionType.LZ4_COMPRESSION);
    if (family == ColumnFamily.INDEX && !loading) {
      // Each flush adds few bytes all over the index. Levels would rewrite all of it for them.
      options
          .setCompactionStyle(CompactionStyle.UNIVERSAL)
          .setLevel0FileNumCompactionTrigger(INDEX_RUNS * files);
    }
    return options;
  }

  /** RocksDB's Java API has no setter for this option. */
  private static ColumnFamilyOptions history() {
    Properties named = new Properties();
    named.setProperty(
        "bottommost_file_compaction_delay", Long.toString(HISTORY_REWRITE_DELAY.toSeconds()));
    return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named);
  }

  /**
   * How many times smaller a file is than a full write buffer, since all buffers share half of the
   * cache. The number of files that are merged at once grows by this factor. Otherwise, the same
   * rows would be rewritten more often by this factor.
   */
  private int smallerFiles() {
    return (int) Math.max(1, WRITE_BUFFER_BYTES / (settings.cacheBytes() / 2));
  }

  /** The options for table files that are written outside of a store. */
  static Options tableFiles(NativeResources natives) {
    return natives
        .add(new Options())
        .setTableFormatConfig(table(natives).setNoBlockCache(true))
        .setCompressionType(CompressionType.LZ4_COMPRESSION);
  }

  private static BlockBasedTableConfig table(NativeResources natives) {
    return new BlockBasedTableConfig()
        .setBlockSize(BLOCK_BYTES)
        .setFilterPolicy(natives.add(new BloomFilter(BLOOM_BITS)))
        // Splits filters into small blocks. As one block, the filter of a file with a million keys
        // may not fit the cache, and would be read from the disk for each key that is looked up.
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setFormatVersion(6);
  }
}
