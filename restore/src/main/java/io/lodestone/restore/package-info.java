/**
 * Restores: any source, at any point, into any target. Start at {@link
 * io.lodestone.restore.Restore}, which every front end calls. What is written becomes visible in
 * one step at the end or not at all; that is the sinks' promise. A restore runs on the calling
 * thread, and reads ahead on threads that end with it.
 *
 * <p>{@code FullRestore} checks the target, and {@code LineageResolver} and {@code
 * RecoveryPointIndex} find the base and the entries from headers alone. {@code LogStream} decodes
 * the entries that {@code ObjectPrefetcher} has fetched and hashed on other threads. {@code
 * MemberDirectorySink} writes the database bottom-up, in one pass and constant memory; at the
 * commit it adds a WAL for each member, syncs, and renames. Until then an existing directory holds
 * the empty segment {@code 0000000000000000-0000000000000001.wal}, on which etcd refuses to start.
 *
 * <p>{@code PartialRestore} reads the same stream into {@code SelectedKeys}, which {@code
 * KeyRestore} compares with the cluster. After damage, {@code MirroredLog} reads a second
 * repository, or {@code DetourFinder} tries another base; a detour reads its objects twice.
 */
package io.lodestone.restore;
