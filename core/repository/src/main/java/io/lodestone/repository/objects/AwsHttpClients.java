package io.lodestone.repository.objects;

import io.lodestone.settings.EnvironmentProxy;
import io.lodestone.settings.HttpProxy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.MachineTrust;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Makes HTTP clients for the AWS SDK, with the {@link MachineTrust} and the environment's proxy.
 * The SDK's credential providers make their own clients for STS and single sign-on. They use this
 * class if the system property {@link #PROPERTY} has its {@link #NAME}. Stateless.
 */
@NullMarked
public final class AwsHttpClients implements SdkHttpService {
  public static final String PROPERTY = "software.amazon.awssdk.http.service.impl";

  /** A constant, so that a program can set the property without loading the SDK. */
  public static final String NAME = "io.lodestone.repository.objects.AwsHttpClients";

  private static final Logger LOG = LoggerFactory.getLogger(AwsHttpClients.class);

  /**
   * For services other than S3. The SDK alone would give them the proxy for http, so that counts
   * too.
   */
  @Override
  public Apache5HttpClient.Builder createHttpClientBuilder() {
    return builder(
        Optional.empty(),
        proxy("https", configuredEndpoints()).or(() -> proxy("http", configuredEndpoints())));
  }

  /**
   * For the clients of a bucket.
   *
   * @param caFile the only authority to trust; empty for those of the machine
   * @param endpoint empty for AWS itself
   */
  public static Apache5HttpClient.Builder forBucket(Optional<Path> caFile, Optional<URI> endpoint) {
    return builder(caFile, proxyOfBucket(endpoint));
  }

  /** Whether a client from {@link #forBucket} sends its requests to a proxy. */
  public static boolean usesProxy(Optional<URI> endpoint) {
    String host =
        endpoint
            .or(() -> endpointIn("AWS_ENDPOINT_URL_S3"))
            .or(() -> endpointIn("AWS_ENDPOINT_URL"))
            .map(EnvironmentProxy::host)
            .orElse("s3.amazonaws.com");
    return proxyOfBucket(endpoint)
        .filter(proxy -> proxy.nonProxyHosts().stream().noneMatch(host::matches))
        .isPresent();
  }

  private static Optional<ProxyConfiguration> proxyOfBucket(Optional<URI> endpoint) {
    return proxy(
        endpoint.map(URI::getScheme).orElse("https"),
        endpoint.map(List::of).orElseGet(AwsHttpClients::configuredEndpoints));
  }

  /** The SDK exempts only names from a proxy, so the networks of NO_PROXY are applied to these. */
  private static List<URI> configuredEndpoints() {
    return ClientEnvironment.variables().keySet().stream()
        .filter(name -> name.startsWith("AWS_ENDPOINT_URL"))
        .flatMap(name -> endpointIn(name).stream())
        .toList();
  }

  private static Optional<URI> endpointIn(String variable) {
    try {
      return Optional.of(new URI(ClientEnvironment.variables().getOrDefault(variable, "").strip()))
          .filter(url -> url.getAuthority() != null);
    } catch (URISyntaxException e) {
      return Optional.empty(); // The SDK reports it, if it needs that endpoint.
    }
  }

  private static Apache5HttpClient.Builder builder(
      Optional<Path> caFile, Optional<ProxyConfiguration> proxy) {
    TrustManager trust = MachineTrust.forBucket(caFile, ClientEnvironment.variables()::get);
    return Apache5HttpClient.builder()
        .tlsTrustManagersProvider(() -> new TrustManager[] {trust})
        .proxyConfiguration(proxy.orElseGet(() -> withoutDefaults().build()));
  }

  /** The JVM's properties win over the variables. */
  private static Optional<ProxyConfiguration> proxy(String scheme, List<URI> servers) {
    ProxyConfiguration jvm = withoutDefaults().useSystemPropertyValues(true).scheme(scheme).build();
    if (jvm.host() != null) {
      Set<String> exempt = new HashSet<>();
      jvm.nonProxyHosts()
          .forEach(name -> exempt.add("(.*\\.)?" + name.replaceFirst("^\\.(?!\\*)", "")));
      return Optional.of(
          at(jvm.host(), jvm.port(), exempt)
              .username(jvm.username())
              .password(jvm.password())
              .build());
    }
    EnvironmentProxy variables = new EnvironmentProxy(ClientEnvironment.variables()::get);
    try {
      // A proxy that really uses TLS sends no plain challenge, so its password stays here.
      boolean preemptive = !variables.asksForTls(scheme);
      return variables
          .forScheme(scheme)
          .map(proxy -> configure(proxy, variables.exemptHosts(servers), preemptive));
    } catch (InvalidConfigException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("connecting without a proxy");
      return Optional.empty();
    }
  }

  private static ProxyConfiguration configure(
      HttpProxy proxy, List<String> exempt, boolean preemptive) {
    ProxyConfiguration.Builder builder =
        at(proxy.address().getHostString(), proxy.address().getPort(), exempt);
    proxy
        .login()
        .ifPresent(
            login ->
                builder
                    .username(login.user())
                    .password(login.password())
                    .preemptiveBasicAuthenticationEnabled(preemptive));
    return builder.build();
  }

  private static ProxyConfiguration.Builder at(String host, int port, Collection<String> exempt) {
    return withoutDefaults()
        .endpoint(URI.create("http://" + host + ":" + port))
        .nonProxyHosts(Set.copyOf(exempt));
  }

  private static ProxyConfiguration.Builder withoutDefaults() {
    return ProxyConfiguration.builder()
        .useSystemPropertyValues(false)
        .useEnvironmentVariableValues(false);
  }
}
