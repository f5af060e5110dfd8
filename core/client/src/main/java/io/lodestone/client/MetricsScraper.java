package io.lodestone.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Doubles;
import io.lodestone.tls.CertificateNames;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Reads a few numbers from {@code /metrics} on a member's client port, where etcd and stores serve
 * them. Uses the TLS settings of other calls to that member. Thread-safe.
 */
public final class MetricsScraper {
  /** The gauge with a member's {@code --quota-backend-bytes}. */
  public static final String QUOTA = "etcd_server_quota_backend_bytes";

  private static final int LARGEST_PAGE_BYTES = 8 << 20;

  private final ClientOptions options;

  public MetricsScraper(ClientOptions options) {
    this.options = options;
  }

  /**
   * The sum over all labels of each of the metrics {@code names} that the member has. Blocks for
   * about one call timeout at most.
   */
  public Map<String, Double> sums(Endpoint member, Set<String> names) throws IOException {
    long deadline = System.nanoTime() + options.callTimeout().toNanos();
    HttpURLConnection http = open(member, "/metrics");
    Map<String, Double> sums = new HashMap<>();
    try (BufferedReader page =
        new BufferedReader(
            new InputStreamReader(
                ByteStreams.limit(http.getInputStream(), LARGEST_PAGE_BYTES), UTF_8))) {
      for (String line = page.readLine(); line != null; line = page.readLine()) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException(member + " sends its metrics too slowly");
        }
        add(line, names, sums);
      }
    } finally {
      http.disconnect();
    }
    return sums;
  }

  /** The text of one of the member's pages, such as {@code /metrics} or {@code /version}. */
  public String page(Endpoint member, String path) throws IOException {
    HttpURLConnection http = open(member, path);
    try (InputStream page = http.getInputStream()) {
      byte[] text = page.readNBytes(LARGEST_PAGE_BYTES);
      if (page.read() >= 0) {
        throw new IOException(member + path + " has more than " + LARGEST_PAGE_BYTES + " bytes");
      }
      return new String(text, UTF_8);
    } finally {
      http.disconnect();
    }
  }

  private static void add(String line, Set<String> names, Map<String, Double> sums) {
    int nameEnd = CharMatcher.anyOf("{ ").indexIn(line);
    if (nameEnd > 0 && names.contains(line.substring(0, nameEnd))) {
      Optional.ofNullable(Doubles.tryParse(line.substring(line.lastIndexOf(' ') + 1)))
          .ifPresent(value -> sums.merge(line.substring(0, nameEnd), value, Double::sum));
    }
  }

  HttpURLConnection open(Endpoint member, String path) throws IOException {
    if (member.socket().isPresent()) {
      throw new IOException("metrics are not read through a Unix socket: " + member);
    }
    boolean lookedUp = member.host().endsWith(HostLookup.DOMAIN);
    String address =
        lookedUp ? HostLookup.addresses(member.host()).get(0).getHostAddress() : member.host();
    URL url = new URL(member.tls() ? "https" : "http", address, member.port(), path);
    HttpURLConnection http = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    http.setConnectTimeout(Math.toIntExact(options.connectTimeout().toMillis()));
    http.setReadTimeout(Math.toIntExact(options.callTimeout().toMillis()));
    http.setInstanceFollowRedirects(false);
    if (http instanceof HttpsURLConnection https) {
      TlsOptions tls = options.tls();
      https.setSSLSocketFactory(tls.toSslContext().getSocketFactory());
      if (tls.insecureSkipVerify() || tls.serverName().isPresent() || lookedUp) {
        String name = tls.serverName().orElse(member.certifiedName());
        https.setHostnameVerifier(
            (host, session) -> tls.insecureSkipVerify() || hasName(session, name));
      }
    }
    return http;
  }

  private static boolean hasName(SSLSession session, String name) {
    try {
      return CertificateNames.include((X509Certificate) session.getPeerCertificates()[0], name);
    } catch (SSLPeerUnverifiedException e) {
      return false; // the caller reports that the name does not fit
    }
  }
}
