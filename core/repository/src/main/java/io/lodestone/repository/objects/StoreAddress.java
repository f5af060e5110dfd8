package io.lodestone.repository.objects;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A place in a remote store, as its {@link StorageBackend} has parsed it. {@link ObjectStores} adds
 * resumed reads, new connections, ballots and the bucket check to its clients. Immutable.
 */
@NullMarked
public interface StoreAddress {
  /** What is put before every object's name: empty, or ending with a slash. */
  String prefix();

  /** The server that the address names; empty if that is left to the provider or the machine. */
  Optional<URI> endpoint();

  /**
   * Returns a function that opens a client, which lists the given number of objects by one request.
   *
   * @param credentials empty for those of the environment
   */
  IntFunction<ObjectStore> clients(Optional<ObjectStoreCredentials> credentials);

  /** False if the user has chosen ballots instead. */
  default boolean conditionalWrites() {
    return true;
  }

  /** Whether addresses of this kind take the option {@code as-of}. */
  default boolean takesPastTime() {
    return false;
  }

  /** Opens the store as it was at the time that the address names; empty if it names none. */
  default Optional<ObjectStore> past(Optional<ObjectStoreCredentials> credentials, int pageKeys) {
    return Optional.empty();
  }

  /**
   * Opens the check of old versions; empty if Lodestone cannot read them in this store.
   *
   * @param client one of the {@link #clients}, which stays open for longer
   */
  default Optional<VersionCheck> versionCheck(
      ObjectStore client, Optional<ObjectStoreCredentials> credentials) {
    return Optional.empty();
  }

  /** Sentences about options that may not do what the user expects, for the bucket's check. */
  default List<String> warnings() {
    return List.of();
  }

  /** Whether this names an account for the machine's credentials that {@code known} does not. */
  default boolean namesOtherAccount(Optional<StoreAddress> known) {
    return false;
  }
}
