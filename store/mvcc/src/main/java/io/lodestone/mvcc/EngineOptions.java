package io.lodestone.mvcc;

import java.time.Duration;

/**
 * Settings of an {@link Engine}. Immutable.
 *
 * @param minLeaseTtl shorter leases are granted with this TTL; etcd's is 1.5 election timeouts,
 *     rounded up to seconds
 * @param memberId id of this member; if the quota is exceeded, the alarm names it
 * @param quotaBytes the limit for {@link Engine#sizeBytes}; 0 for etcd's default of 2 GiB, negative
 *     for none
 * @param bcryptCost cost of hashing passwords that Raft's log has in plain text, as logs from
 *     before etcd 3.5 do
 * @param cacheBytes memory for blocks and write buffers together
 * @param maxResponseBytes size limit for the keys and values in one response; a request that would
 *     return more is refused
 */
public record EngineOptions(
    Duration minLeaseTtl,
    long memberId,
    long quotaBytes,
    int bcryptCost,
    long cacheBytes,
    long maxResponseBytes) {
  /**
   * The share of the heap for one response: it is copied while it is sent, and other requests need
   * memory too.
   */
  private static final int RESPONSE_PART = 4;

  private static final int HEAD_CACHE_PART = 4;
  private static final int HEAD_CACHE_HEAP_PART = 16;

  /** gRPC counts the bytes of a message in 31 bits. */
  private static final long LARGEST_RESPONSE_BYTES = Integer.MAX_VALUE - (1 << 20);

  /** Limits each response to a quarter of the heap. */
  public EngineOptions(
      Duration minLeaseTtl, long memberId, long quotaBytes, int bcryptCost, long cacheBytes) {
    this(
        minLeaseTtl,
        memberId,
        quotaBytes,
        bcryptCost,
        cacheBytes,
        Math.min(LARGEST_RESPONSE_BYTES, Runtime.getRuntime().maxMemory() / RESPONSE_PART));
  }

  /** Memory in the heap for the revisions of recently written keys. */
  long headCacheBytes() {
    return Math.min(
        cacheBytes / HEAD_CACHE_PART, Runtime.getRuntime().maxMemory() / HEAD_CACHE_HEAP_PART);
  }

  public static final EngineOptions DEFAULT =
      new EngineOptions(Duration.ofSeconds(2), 0, 0, 10, 64 << 20);
}
