package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.ComputeEngineCredentials;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.OAuth2Credentials;
import com.google.auth.oauth2.OAuth2CredentialsWithRefresh;
import com.google.auth.oauth2.ServiceAccountCredentials;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.FallbackProxySelector;
import io.lodestone.settings.EnvironmentProxy;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.HttpProxy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import io.lodestone.tls.MachineTrust;
import io.lodestone.tls.TlsContexts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Gets access tokens for Google's default credentials: with the key of a service account, or else
 * from the metadata server of a machine or a pod. Thread-safe.
 */
@NullMarked
final class GoogleTokens {
  static final String KEY_VARIABLE = "GOOGLE_APPLICATION_CREDENTIALS";
  static final String METADATA_VARIABLE = "GCE_METADATA_HOST";
  static final String HINT =
      "; for Google, you can also name a service account's key file in " + KEY_VARIABLE;

  private static final String SCOPE = "https://www.googleapis.com/auth/devstorage.read_write";

  private final Optional<Path> keyFile;
  private final Optional<String> metadataHost;
  private final Map<String, String> variables;
  private final OAuth2Credentials cache =
      OAuth2CredentialsWithRefresh.newBuilder().setRefreshHandler(this::newToken).build();

  private GoogleTokens(
      Optional<Path> keyFile, Optional<String> metadataHost, Map<String, String> variables) {
    this.keyFile = keyFile;
    this.metadataHost = metadataHost;
    this.variables = variables;
  }

  /**
   * Contacts nothing. Whoever has a token can use it, so it is sent only to Google or to this
   * machine, and the real metadata server is asked only for Google.
   */
  static Optional<GoogleTokens> of(BucketAddress bucket, Map<String, String> variables) {
    String endpoint = bucket.endpoint().map(URI::toString).orElse("");
    boolean atGoogle = endpoint.matches("https://([\\w-]+\\.)+googleapis\\.com(:443)?/?");
    boolean isLocal = endpoint.matches("https?://127\\.0\\.0\\.1:\\d+/?");
    if (bucket.dialect() != S3Dialect.GCS || !(atGoogle || isLocal)) {
      return Optional.empty();
    }
    boolean disabled =
        S3Backend.first(variables, "AWS_EC2_METADATA_DISABLED")
            .filter(Boolean::parseBoolean)
            .isPresent();
    return Optional.of(
        new GoogleTokens(
            S3Backend.first(variables, KEY_VARIABLE).map(FilePaths::parse),
            S3Backend.first(variables, METADATA_VARIABLE)
                .or(
                    () ->
                        Optional.of("metadata.google.internal")
                            .filter(any -> atGoogle && !disabled)),
            variables));
  }

  boolean hasSource() {
    return keyFile.isPresent() || metadataHost.isPresent();
  }

  boolean isInUse() {
    return cache.getAccessToken() != null;
  }

  /** Returns a token that is valid. Fails as the SDK's providers do if a server does not answer. */
  String token() {
    try {
      cache.refreshIfExpired();
      return Objects.requireNonNull(cache.getAccessToken()).getTokenValue();
    } catch (IOException e) {
      if (keyFile.isEmpty()) {
        throw SdkClientException.create(
            "Unable to load credentials from Google's metadata server: " + FailureText.reason(e),
            e);
      }
      if (e.getCause() instanceof HttpResponseException answer
          && Set.of(400, 401).contains(answer.getStatusCode())) {
        throw new LodestoneException(
            "Google refuses the key in %s: %s".formatted(keyFile.get(), oneLine(answer)),
            "check that the key and its service account still exist, and that this machine's clock is right",
            e);
      }
      throw SdkClientException.create("cannot get a token from Google: " + oneLine(e), e);
    }
  }

  private static String oneLine(IOException failure) {
    return String.valueOf(failure.getMessage()).replaceAll("\\s+", " ");
  }

  /** Reads the key each time, since it may have been replaced. */
  private AccessToken newToken() throws IOException {
    return (keyFile.isPresent() ? serviceAccount(keyFile.get()) : machine()).refreshAccessToken();
  }

  /** The library does not see an agent's variables, so the connection names the host. */
  private GoogleCredentials machine() {
    HttpTransport transport =
        new NetHttpTransport.Builder()
            .setConnectionFactory(
                url ->
                    (HttpURLConnection)
                        URI.create("http://" + metadataHost.orElseThrow() + url.getFile())
                            .toURL()
                            .openConnection(Proxy.NO_PROXY))
            .build();
    return ComputeEngineCredentials.newBuilder().setHttpTransportFactory(() -> transport).build();
  }

  private GoogleCredentials serviceAccount(Path file) {
    TrustManager trust = MachineTrust.forBucket(Optional.empty(), variables::get);
    HttpTransport transport =
        new NetHttpTransport.Builder()
            .setSslSocketFactory(TlsContexts.of(Optional.empty(), trust).getSocketFactory())
            .setConnectionFactory(this::connect)
            .build();
    InputStream key = new ByteArrayInputStream(read(file).getBytes(UTF_8));
    try {
      return ServiceAccountCredentials.fromStream(key, () -> transport)
          .createWithCustomRetryStrategy(false)
          .createScoped(SCOPE);
    } catch (IOException | IllegalArgumentException | ClassCastException e) {
      // The cause is left out, since a parser's message may quote the key.
      throw new InvalidConfigException(
          KEY_VARIABLE + ": " + file + " is not the key of a service account",
          "name a service account's JSON key, or unset the variable to use this machine's identity");
    }
  }

  private static String read(Path file) {
    try {
      return TextFile.read(file);
    } catch (IOException e) {
      throw new InvalidConfigException(
          KEY_VARIABLE + ": cannot read " + file + ": " + TextFile.reason(e), TextFile.hint(e), e);
    }
  }

  /** A proxy in the JVM's properties wins over that of the variables. */
  private HttpURLConnection connect(URL url) throws IOException {
    URI server = URI.create(url.toString());
    Optional<HttpProxy> proxy =
        FallbackProxySelector.jvmHasProxy(server)
            ? Optional.empty()
            : new EnvironmentProxy(variables::get).find(server);
    if (proxy.isEmpty()) {
      return (HttpURLConnection) url.openConnection();
    }
    HttpURLConnection connection =
        (HttpURLConnection) url.openConnection(new Proxy(Proxy.Type.HTTP, proxy.get().address()));
    proxy
        .get()
        .login()
        .map(HttpProxy.Login::toAuthenticator)
        .ifPresent(connection::setAuthenticator);
    return connection;
  }
}
