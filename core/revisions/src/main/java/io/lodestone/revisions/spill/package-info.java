/**
 * Sorted data that may be larger than memory. Start at {@link
 * io.lodestone.revisions.spill.SpillingMap}: it keeps its newest entries in memory, and writes them
 * to sorted temporary files when they become too many.
 */
package io.lodestone.revisions.spill;
