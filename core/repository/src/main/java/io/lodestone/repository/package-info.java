/**
 * Backups of etcd clusters in an object store: the revision log itself, cut into entries. The
 * format and its promises are in {@code docs/formats/repository.md}. This package has only the
 * exceptions of the supported API.
 *
 * <p>Open a {@code storage.Repository}, and pass it to a feature: {@code write} appends to a
 * backup, {@code resolve} chooses a point, {@code source} and {@code contents} read it, {@code
 * verdict} and {@code verify} check it, and {@code retention} and {@code copy} maintain it. Writers
 * and streams are confined to one thread at a time.
 */
package io.lodestone.repository;
