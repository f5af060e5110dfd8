package io.lodestone.client;

import io.lodestone.api.LodestoneException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Settings of a connection to a cluster: endpoints, TLS, user and timeouts. Immutable; the string
 * form has no secrets.
 *
 * @param endpoints client addresses of members of one cluster, at least one
 * @param callTimeout how long one member may take to answer one request; reads then go to the next
 *     member
 */
public record ClientOptions(
    List<Endpoint> endpoints,
    TlsOptions tls,
    Optional<Credentials> credentials,
    Duration connectTimeout,
    Duration callTimeout) {

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  public ClientOptions {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new LodestoneException(
          "no endpoints were given for the cluster",
          "specify at least one member, for example http://127.0.0.1:2379");
    }
  }

  /**
   * Options for endpoints as {@link Endpoint#parse} reads them, without a user, with timeouts of 5
   * seconds.
   */
  public static ClientOptions of(String... endpoints) {
    return new ClientOptions(
        Arrays.stream(endpoints).map(Endpoint::parse).toList(),
        TlsOptions.ofPlatform(),
        Optional.empty(),
        DEFAULT_TIMEOUT,
        DEFAULT_TIMEOUT);
  }

  public ClientOptions withTls(TlsOptions options) {
    return new ClientOptions(endpoints, options, credentials, connectTimeout, callTimeout);
  }

  public ClientOptions withUser(String user, String password) {
    return new ClientOptions(
        endpoints, tls, Optional.of(new Credentials(user, password)), connectTimeout, callTimeout);
  }

  public ClientOptions withCredentials(Credentials login) {
    return new ClientOptions(endpoints, tls, Optional.of(login), connectTimeout, callTimeout);
  }

  /** The same options, but a refused login names {@code side}. */
  public ClientOptions forSide(ClusterSide side) {
    return credentials
        .map(
            login ->
                new Credentials(login.user(), login.secret(), Optional.of(side), login.origin()))
        .map(this::withCredentials)
        .orElse(this);
  }

  /** Whether any endpoint is reached over TLS. */
  public boolean usesTls() {
    return endpoints.stream().anyMatch(Endpoint::tls);
  }

  /** The same options for other endpoints. */
  public ClientOptions withEndpoints(List<Endpoint> others) {
    return new ClientOptions(others, tls, credentials, connectTimeout, callTimeout);
  }

  public ClientOptions withTimeouts(Duration connect, Duration call) {
    return new ClientOptions(endpoints, tls, credentials, connect, call);
  }
}
