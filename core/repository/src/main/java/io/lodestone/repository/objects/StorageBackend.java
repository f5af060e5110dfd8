package io.lodestone.repository.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A kind of remote object store. It owns its scheme, the form of its addresses, and its
 * credentials. To add one, implement this in a package of its own, and name the class in {@code
 * META-INF/services/io.lodestone.repository.objects.StorageBackend}.
 *
 * <p>Every command loads all backends, so creating one must not load its SDK. Stateless.
 */
@NullMarked
public interface StorageBackend {
  /** The part of an address before {@code ://}. */
  String scheme();

  /** The usual forms of its addresses, for hints. */
  List<String> examples();

  /** Parses an address with this scheme, or fails with a hint. Contacts nothing. */
  StoreAddress parse(String address);

  /** The names of its keys, as variables and in a Kubernetes Secret. */
  KeyNames keyNames();

  /** Whether it can log in without keys, with the identity of a machine or a pod. */
  default boolean takesMachineIdentity() {
    return false;
  }

  /** The keys in these variables; empty if there are none, or if they belong to a session. */
  default Optional<ObjectStoreCredentials> lastingKeys(Map<String, String> variables) {
    return keyNames().find(variables);
  }

  /**
   * Finds the login that a service can keep, of those that a client with these variables would use.
   * Contacts nothing. Fails with a hint if that login will expire.
   */
  ServiceLogin serviceLogin(Map<String, String> variables);

  /** Returns keys by their {@link #keyNames}. */
  default Map<String, String> asVariables(ObjectStoreCredentials keys) {
    return Map.of(
        keyNames().access(), keys.accessKey(), keyNames().secrets().get(0), keys.secretKey());
  }

  /**
   * Regular expressions for names of variables. Those that match the same one belong together, as a
   * token and its keys do, and are never taken from different places.
   */
  List<String> variableGroups();

  /** Adds to an address what these variables say about it, for a process that lacks them. */
  default String withDefaults(String address, Map<String, String> variables) {
    return address;
  }
}
