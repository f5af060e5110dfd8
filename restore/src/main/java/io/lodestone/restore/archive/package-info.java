/**
 * Reads etcd snapshots as distributions leave them: compressed, archived or encrypted, in a file,
 * on standard input or in a bucket.
 *
 * <p>Start at {@link io.lodestone.restore.archive.SnapshotArchive}, which unpacks one snapshot.
 * {@link io.lodestone.restore.archive.SnapshotImport} writes many into a repository.
 *
 * <p>Formats are recognized by content. The names of an archive's entries appear in messages only:
 * no file is ever created under one. Everything runs on the calling thread.
 *
 * <p>{@code ArchiveWalker} reads the nested layers once, and {@code SnapshotExtractor} writes only
 * the database, never under its entry's name. {@code ImportedLineages} finds a snapshot's lineage
 * by {@code BaseComparison}. Front ends open a repository through {@code RepositoryOrSnapshot},
 * which imports a snapshot into a {@code TemporaryStore}.
 */
@NullMarked
package io.lodestone.restore.archive;

import org.jspecify.annotations.NullMarked;
