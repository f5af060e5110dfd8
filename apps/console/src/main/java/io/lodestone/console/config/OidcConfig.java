package io.lodestone.console.config;

import io.lodestone.tls.ReloadingSecret;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * An OpenID Connect provider, and which of its users have which role. Prints without the secret.
 *
 * @param clientSecret empty for a public client
 * @param caFile who signs the provider's certificate; empty for the machine's authorities
 * @param rolesClaim the claim whose values are looked up in {@code operators} and {@code viewers}
 */
public record OidcConfig(
    URI issuer,
    String clientId,
    Optional<ReloadingSecret> clientSecret,
    Optional<Path> caFile,
    List<String> scopes,
    String rolesClaim,
    List<String> operators,
    List<String> viewers) {
  public OidcConfig {
    scopes = List.copyOf(scopes);
    operators = List.copyOf(operators);
    viewers = List.copyOf(viewers);
  }

  /** The higher role that one of the claim's values gives; empty if none gives any. */
  public Optional<Role> roleOf(List<String> claimValues) {
    if (!Collections.disjoint(claimValues, operators)) {
      return Optional.of(Role.OPERATOR);
    }
    return Collections.disjoint(claimValues, viewers) ? Optional.empty() : Optional.of(Role.VIEWER);
  }

  @Override
  public String toString() {
    return clientId + " at " + issuer;
  }
}
