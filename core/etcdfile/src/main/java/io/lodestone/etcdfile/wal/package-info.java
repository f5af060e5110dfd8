/**
 * The raft log on a member's disk: WAL files and .snap files.
 *
 * <p>Start at {@link io.lodestone.etcdfile.wal.NewClusterLog} for writing the log of a new cluster
 * and {@link io.lodestone.etcdfile.wal.MemberLog} for reading that of a stopped member. A torn end
 * is tolerated unless the records behind it show that acknowledged writes would be lost, which etcd
 * does not check. Damage is named with its file and offset.
 */
package io.lodestone.etcdfile.wal;
