package io.lodestone.kubernetes.client;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.Booleans;
import io.lodestone.tls.InsecureTrustManager;
import io.lodestone.tls.PemFiles;
import io.lodestone.tls.ReloadingTrustManager;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends HTTP requests with the TLS settings, proxy and credentials of a kubeconfig. If the server
 * refuses the credentials, it gets them once more, since tokens expire. Confined to one thread.
 */
final class ApiConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ApiConnection.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Kubeconfig kubeconfig;
  private Optional<LoggedInClient> client = Optional.empty();

  private record LoggedInClient(HttpClient http, UserCredentials credentials) {}

  ApiConnection(Kubeconfig kubeconfig) {
    this.kubeconfig = kubeconfig;
  }

  Kubeconfig kubeconfig() {
    return kubeconfig;
  }

  HttpResponse<InputStream> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    boolean fresh = client.isEmpty();
    if (fresh) {
      client = Optional.of(logIn());
    }
    HttpRequest.Builder signed = request.copy();
    client.get().credentials.addHeaders(signed);
    HttpResponse<InputStream> response =
        client.get().http.send(signed.build(), HttpResponse.BodyHandlers.ofInputStream());
    if (response.statusCode() != HttpURLConnection.HTTP_UNAUTHORIZED) {
      return response;
    }
    response.body().close();
    if (fresh) {
      throw new LodestoneException(
          "the API server at " + kubeconfig.server() + " rejected the credentials",
          kubeconfig.hint());
    }
    client = Optional.empty();
    return send(request);
  }

  private LoggedInClient logIn() throws InterruptedException {
    // As in kubectl, credentials are never sent without TLS.
    UserCredentials credentials =
        kubeconfig.server().startsWith("https:")
            ? UserCredentials.of(kubeconfig)
            : UserCredentials.NONE;
    HttpClient.Builder http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    kubeconfig.proxy().ifPresent(proxy -> http.proxy(ProxySelector.of(proxy)));
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(credentials.keyManagers(), new TrustManager[] {trustManager()}, null);
      return new LoggedInClient(http.sslContext(tls).build(), credentials);
    } catch (GeneralSecurityException | IOException e) {
      throw new LodestoneException(
          "the client certificate of the kubeconfig cannot be used", kubeconfig.hint(), e);
    }
  }

  private TrustManager trustManager() {
    KubeconfigEntry cluster = kubeconfig.cluster();
    if (cluster.text("insecure-skip-tls-verify").filter(Booleans::required).isPresent()) {
      LOG.atWarn()
          .log(
              "the kubeconfig sets insecure-skip-tls-verify: anyone can impersonate the API server");
      return new InsecureTrustManager();
    }
    ReloadingTrustManager authorities =
        cluster
            .pem("certificate-authority")
            .map(
                pem ->
                    ReloadingTrustManager.of(
                        PemFiles.certificates(pem, "certificate-authority of " + cluster.file())))
            .orElseGet(ReloadingTrustManager::ofPlatform);
    return cluster.text("tls-server-name").map(authorities::withServerName).orElse(authorities);
  }
}
