package io.lodestone.repository.objects;

import io.lodestone.settings.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a service needs in order to log in to a store for good. It has neither the variables nor the
 * home folder of the person who installs it. Immutable; prints without secrets.
 *
 * @param keys lasting keys; empty if the service gets its own, as from the role of its machine
 * @param variables further variables for the service, which may be secret
 * @param description the login in words, such as {@code the keys of the AWS profile default}
 */
@NullMarked
public record ServiceLogin(
    Optional<ObjectStoreCredentials> keys, Map<String, String> variables, String description) {
  public ServiceLogin {
    variables = Map.copyOf(variables);
  }

  /** Lasting keys that were found in variables. */
  public static ServiceLogin ofVariables(ObjectStoreCredentials keys) {
    return new ServiceLogin(Optional.of(keys), Map.of(), "the keys in the environment");
  }

  /**
   * The refusal of a login that ends by itself.
   *
   * @param hint the ways that work
   */
  public static InvalidConfigException expires(String login, String hint) {
    return new InvalidConfigException(
        "the agent cannot use " + login + ": it expires, and backups would then stop", hint);
  }

  @Override
  public String toString() {
    return description;
  }
}
