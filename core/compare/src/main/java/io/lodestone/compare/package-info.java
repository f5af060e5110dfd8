/**
 * Compares running clusters. {@link io.lodestone.compare.ClusterComparison} compares two clusters,
 * or a replica with its source; {@link io.lodestone.compare.MemberComparison} compares the members
 * of one cluster. Both ask every member for its {@code HashKV}. Where hashes differ, a digest over
 * a snapshot of each side decides, and names the keys. {@link io.lodestone.compare.MemberScan}
 * compares members without HashKV, which halts them, and {@link
 * io.lodestone.compare.DatabaseHashes} can prove such a scan needless. Jobs reach those three
 * through {@link io.lodestone.compare.MemberAgreement}.
 *
 * <p>Invariant: a hash counts only together with its compact revision, and never where a member may
 * have answered from a cache of an earlier compaction.
 */
@NullMarked
package io.lodestone.compare;

import org.jspecify.annotations.NullMarked;
