package io.lodestone.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.lodestone.testkit.OwnThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.SocketFactory;

/**
 * Relays plain HTTP to an API server, but answers as one that is still filling its cache to the
 * first connections for each path, and again for each watch. Thread-safe.
 */
final class BusyApiServer implements AutoCloseable {
  private static final int REFUSALS = 3;
  private static final String STATUS =
      "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":429,"
          + "\"reason\":\"TooManyRequests\",\"message\":\"storage is (re)initializing\"}";

  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Map<String, Integer> connections = new ConcurrentHashMap<>();
  private final URI server;
  private final SocketFactory tls;

  private BusyApiServer(Config real) throws Exception {
    server = URI.create(real.getMasterUrl());
    tls = SSLUtils.sslContext(null, SSLUtils.trustManagers(real)).getSocketFactory();
  }

  static BusyApiServer before(Config real) throws Exception {
    BusyApiServer relay = new BusyApiServer(real);
    untilClosed(
        () -> {
          while (true) {
            Socket client = relay.listening.accept();
            untilClosed(() -> relay.serve(client));
          }
        });
    return relay;
  }

  String url() {
    return "http://127.0.0.1:" + listening.getLocalPort();
  }

  boolean hasRefusedAWatch() {
    return connections.keySet().stream().anyMatch(request -> request.endsWith(" watch"));
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      String head = head(client.getInputStream());
      String request = head.split("[ ?]", 3)[1] + (head.contains("watch=true") ? " watch" : "");
      if (connections.merge(request, 1, Integer::sum) <= REFUSALS) {
        String answer =
            "HTTP/1.1 429 Too Many Requests\r\nConnection: close\r\nContent-Length: "
                + STATUS.length()
                + "\r\n\r\n"
                + STATUS;
        client.getOutputStream().write(answer.getBytes(ISO_8859_1));
        return;
      }
      try (Socket real = tls.createSocket(server.getHost(), server.getPort())) {
        real.getOutputStream().write(head.getBytes(ISO_8859_1));
        untilClosed(() -> real.getInputStream().transferTo(client.getOutputStream()));
        client.getInputStream().transferTo(real.getOutputStream());
      }
    }
  }

  private static String head(InputStream request) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = request.read();
      if (next < 0) {
        throw new IOException("the client has left within its request");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private interface SocketWork {
    void run() throws IOException;
  }

  /** The work ends with an exception once its socket is closed. */
  private static void untilClosed(SocketWork work) {
    var unused =
        OwnThread.run(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
