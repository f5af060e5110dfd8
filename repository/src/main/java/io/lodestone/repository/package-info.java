/**
 * Backups of etcd clusters in an object store: the revision log itself, cut into entries. The
 * format and its promises are in {@code docs/formats/repository.md}.
 *
 * <p>Start at {@link Repository}. {@link RepositoryWriter} is the sink of a backup, {@link
 * RepositorySource} the source of a restore, {@link BackupContents} reads keys without a restore.
 * {@link LineageResolver} decides which history and point a person means, and {@link BackupVerdict}
 * says whether a backup can be relied on. Writers and streams are confined to one thread at a time,
 * everything else here is immutable or thread-safe.
 *
 * <p>This package is the API. The work is done in a package for each feature: {@code write}, {@code
 * point}, {@code detour}, {@code lookup}, {@code lineage}, {@code retention}, {@code copy}, {@code
 * verify} and {@code notes}. Their types are public for this module only, and may change.
 *
 * <p><b>Supported API.</b>
 */
package io.lodestone.repository;
