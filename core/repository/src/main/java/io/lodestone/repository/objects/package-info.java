/**
 * Objects by name: the one seam between the backup format and the places it is kept in.
 *
 * <p>Start at {@link ObjectStore}, which says what every store must promise; {@link ObjectStores}
 * opens one from a URI. Each remote kind is a {@link StorageBackend} in a package below this one.
 * Cloud SDKs are used here and nowhere else. Stores are thread-safe.
 *
 * <p>Services differ in how they create an object only if its name is free: Amazon and Azure by
 * {@code If-None-Match}, Alibaba by {@code x-oss-forbid-overwrite}, Tencent by {@code
 * x-cos-forbid-overwrite}, and Google by {@code x-goog-if-generation-match}. Users of Backblaze B2
 * report the answer {@code NotImplemented}. Azure lists from a given name only since API version
 * 2026-02-06.
 */
package io.lodestone.repository.objects;
