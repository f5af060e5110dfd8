package io.lodestone.restore.machine.controlplane;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.tls.InsecureTrustManager;
import io.lodestone.tls.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;

/** The {@code kube-apiserver} of a machine, with the flags of its manifest or unit. Immutable. */
public record ApiServer(Service service, Map<String, String> flags) {
  private static final int PROBE_TIMEOUT_MILLIS = 5000;

  /** A starting server forbids requests, also the administrator's, until it has read its roles. */
  private static final Duration RBAC_DELAY = Duration.ofSeconds(15);

  /** Returns the API server that depends on this member, if the machine has one. */
  public static Optional<ApiServer> of(Machine machine, Installation installation)
      throws IOException {
    return among(machine, installation.dependents());
  }

  public static Optional<ApiServer> among(Machine machine, List<Service> services)
      throws IOException {
    for (Service service : services) {
      List<String> command = service.command(machine);
      if (command.stream().anyMatch(word -> Machine.baseName(word).equals("kube-apiserver"))) {
        return Optional.of(new ApiServer(service, EtcdSettings.flags(command).values()));
      }
    }
    return Optional.empty();
  }

  /** Waits until it is ready. Fails with the end of its log if it is not in time. */
  public void awaitReady(Machine machine, Duration timeout)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    for (Optional<String> reason = probe(); reason.isPresent(); reason = probe()) {
      if (waited.elapsed().compareTo(timeout) > 0) {
        throw new LodestoneException(
            "etcd is back, but "
                + service.describe()
                + " is not ready ("
                + reason.get()
                + "). Its log ends with:\n"
                + service.recentLog(machine),
            "fix the cause, then run the command again to resume");
      }
      TimeUnit.MILLISECONDS.sleep(500);
    }
  }

  private URL probeUrl() throws IOException {
    String bound = flags.getOrDefault("bind-address", "0.0.0.0");
    String host = Set.of("0.0.0.0", "::").contains(bound) ? "127.0.0.1" : bound;
    return new URL(
        "https", host, Integer.parseInt(flags.getOrDefault("secure-port", "6443")), "/readyz");
  }

  /** Whether its port is open. */
  public boolean isListening() throws IOException {
    URL url = probeUrl();
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), PROBE_TIMEOUT_MILLIS);
      return true;
    } catch (SocketException e) {
      return false; // The connection was refused or reset.
    }
  }

  /**
   * Returns why it is not ready. Like the kubelet's probe, this sends no credentials and verifies
   * no certificate.
   */
  public Optional<String> probe() throws IOException, InterruptedException {
    URL url = probeUrl();
    Stopwatch waited = Stopwatch.createStarted();
    try {
      int code = statusOf(url);
      while (code == 403 && waited.elapsed().compareTo(RBAC_DELAY) < 0) {
        TimeUnit.MILLISECONDS.sleep(500);
        code = statusOf(url);
      }
      // A server that refuses anonymous requests shows only that it serves.
      return Set.of(200, 401, 403).contains(code)
          ? Optional.empty()
          : Optional.of(url + " returns " + code);
    } catch (IOException e) {
      return Optional.of(url + ": " + e.getMessage());
    }
  }

  private static int statusOf(URL url) throws IOException {
    HttpsURLConnection https = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
    https.setSSLSocketFactory(
        TlsContexts.of(Optional.empty(), new InsecureTrustManager()).getSocketFactory());
    https.setHostnameVerifier((name, session) -> true);
    https.setConnectTimeout(PROBE_TIMEOUT_MILLIS);
    https.setReadTimeout(PROBE_TIMEOUT_MILLIS);
    try {
      return https.getResponseCode();
    } finally {
      https.disconnect();
    }
  }
}
