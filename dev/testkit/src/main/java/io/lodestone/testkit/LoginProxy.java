package io.lodestone.testkit;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;

/**
 * An HTTP proxy that demands a login, and is the only way to {@link #hiddenAddress}. It ends the
 * TLS of each tunnel itself, and passes everything to one plain server on loopback. Thread-safe.
 */
@NullMarked
public final class LoginProxy implements AutoCloseable {
  private static final String LOGIN =
      "Basic "
          + Base64.getEncoder().encodeToString("ann:p@ss+word".getBytes(StandardCharsets.UTF_8));

  private final InetAddress loopback = InetAddress.getLoopbackAddress();
  private final ServerSocket listening = new ServerSocket(0, 0, loopback);

  /** Holds a port without listening, so that direct connections are refused. */
  private final Socket hidden = new Socket();

  private final int serverPort;
  private final SSLContext tls;
  private volatile boolean loginInTunnel;

  public LoginProxy(int serverPort, SSLContext tls) throws IOException {
    this.serverPort = serverPort;
    this.tls = tls;
    hidden.bind(new InetSocketAddress(loopback, 0));
    start(
        () -> {
          while (!listening.isClosed()) {
            Socket client = listening.accept();
            start(() -> serve(client));
          }
        });
  }

  /** The value for {@code HTTPS_PROXY}, with the login. */
  public String url() {
    return "http://ann:p%40ss+word@127.0.0.1:" + listening.getLocalPort();
  }

  public String hiddenAddress() {
    return "127.0.0.1:" + hidden.getLocalPort();
  }

  /** Whether the first request in a tunnel has given the proxy's login away to the server. */
  public boolean sawLoginInTunnel() {
    return loginInTunnel;
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      String head = readHead(client.getInputStream());
      if (!head.contains(LOGIN)) {
        write(
            client,
            String.join(
                "\r\n",
                "HTTP/1.1 407 Proxy Authentication Required",
                "Proxy-Authenticate: Basic realm=\"test\"",
                "Connection: close",
                "Content-Length: 0",
                "\r\n"));
      } else if (head.startsWith("CONNECT ")) {
        write(client, "HTTP/1.1 200 OK\r\n\r\n");
        Socket inner = tls.getSocketFactory().createSocket(client, null, true);
        String first = readHead(inner.getInputStream());
        if (first.contains(LOGIN)) {
          loginInTunnel = true;
        }
        forward(first, inner);
      } else {
        forward(head, client);
      }
    }
  }

  private void forward(String head, Socket client) throws IOException {
    try (client;
        Socket server = new Socket(loopback, serverPort)) {
      write(server, head);
      start(
          () -> {
            try (server) {
              client.getInputStream().transferTo(server.getOutputStream());
            }
          });
      server.getInputStream().transferTo(client.getOutputStream());
    }
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private interface SocketWork {
    void run() throws IOException;
  }

  private static void start(SocketWork work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                // One side has hung up, which the other sees as a closed connection.
              }
            },
            "login-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    try (hidden) {
      listening.close();
    }
  }
}
