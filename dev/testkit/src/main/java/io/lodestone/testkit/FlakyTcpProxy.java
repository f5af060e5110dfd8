package io.lodestone.testkit;

import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Forwards connections from clients to one server. To test network failures, it can cut the
 * connections, delay their data, or lose the data without an error. To test distance, it adds
 * latency, limits bandwidth and counts HTTP requests. Thread-safe.
 */
public final class FlakyTcpProxy implements AutoCloseable {
  private static final int PIECE_BYTES = 8192;

  private static final int BACKLOG = 50;
  private static final Pattern HTTP_REQUEST =
      Pattern.compile("(GET|HEAD|PUT|POST|DELETE) \\S+ HTTP/1\\.1\r\n");

  private final ServerSocket listening;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile Iterator<String> servers;
  private final AtomicLong passed = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private volatile State state = State.OPEN;
  private volatile long silentAfter = Long.MAX_VALUE;
  private volatile long pauseMillis;
  private volatile Duration roundTrip = Duration.ZERO;
  private final Bandwidth uplink = new Bandwidth();
  private final Bandwidth downlink = new Bandwidth();
  private final Set<Socket> dropped = ConcurrentHashMap.newKeySet();
  private final AtomicLongMap<String> requests = AtomicLongMap.create();
  private volatile Predicate<byte[]> fatal = piece -> false;

  private enum State {
    OPEN,
    CUT,
    SILENT
  }

  private FlakyTcpProxy(ServerSocket listening, String server) {
    this.listening = listening;
    this.servers = inTurn(List.of(server));
  }

  /** Starts a proxy for {@code server}, given as {@code host:port}. */
  public static FlakyTcpProxy to(String server) throws IOException {
    return open(new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress()), server);
  }

  /** Starts a proxy on the port of the server, but at another address of this machine. */
  public static FlakyTcpProxy at(String address, String server) throws IOException {
    int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
    return open(new ServerSocket(port, BACKLOG, InetAddress.getByName(address)), server);
  }

  /** Starts a proxy on the caller's socket, which the proxy closes. */
  public static FlakyTcpProxy open(ServerSocket listening, String server) {
    FlakyTcpProxy link = new FlakyTcpProxy(listening, server);
    start(link::accept);
    return link;
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "network-link");
    thread.setDaemon(true);
    thread.start();
  }

  /** {@code host:port} for the clients. */
  public String endpoint() {
    return listening.getInetAddress().getHostAddress() + ":" + listening.getLocalPort();
  }

  /** Ends every connection, and each new one at once. */
  public void cut() {
    state = State.CUT;
    sockets.forEach(FlakyTcpProxy::end);
  }

  /**
   * Loses all data that are sent from now on. Connections stay open, and new ones are accepted,
   * until {@link #cut}.
   */
  public void silence() {
    state = State.SILENT;
  }

  /**
   * Delays each piece of data, of 8 KiB at most, by {@code millis} in either direction; 0 for no
   * delay.
   */
  public void slowDown(long millis) {
    pauseMillis = millis;
  }

  /**
   * Works like {@link #silence}, but only once {@code bytes} bytes have passed, both directions
   * together.
   */
  public void silenceAfter(long bytes) {
    silentAfter = bytes;
  }

  /** Adds half of this time in each direction. A new connection takes one more round trip. */
  public void setRoundTrip(Duration time) {
    roundTrip = time;
  }

  /** Limits each direction to this rate, for all connections together; 0 for no limit. */
  public void limitBandwidth(long bitsPerSecond) {
    uplink.limit(bitsPerSecond);
    downlink.limit(bitsPerSecond);
  }

  /**
   * Acts like a firewall that has lost its state. Connections that are open now pass nothing more,
   * not even their end. New ones work, also after {@link #silence}.
   */
  public void dropConnectionsSilently() {
    dropped.addAll(sockets);
    state = State.OPEN;
  }

  /** How many HTTP/1.1 requests have passed without TLS, by method. */
  public Map<String, Long> httpRequests() {
    return Map.copyOf(requests.asMap());
  }

  /** Ends a connection instead of passing on a piece of its data that {@code piece} accepts. */
  public void cutAt(Predicate<byte[]> piece) {
    fatal = piece;
  }

  /** How many bytes have passed since the proxy was started or healed. */
  public long passedBytes() {
    return passed.get();
  }

  /** How many connections were ended at once, in all, because the proxy was cut. */
  public long refusedConnections() {
    return refused.get();
  }

  /** Lets new connections work again. Ends the old ones first, since they may have lost data. */
  public void heal() {
    cut();
    silentAfter = Long.MAX_VALUE;
    passed.set(0);
    state = State.OPEN;
  }

  /** Ends all connections, and leads later ones to another {@code host:port}. */
  public void redirect(String other) {
    cut();
    balance(List.of(other));
    heal();
  }

  /** Leads new connections to these servers in turn, like a load balancer. Open ones stay. */
  public void balance(List<String> backends) {
    servers = inTurn(backends);
  }

  private static Iterator<String> inTurn(List<String> backends) {
    return Iterators.cycle(List.copyOf(backends));
  }

  private void accept() {
    while (!listening.isClosed()) {
      try {
        connect(listening.accept());
      } catch (IOException e) {
        // the proxy is closed, or the server cannot be reached, which the client sees by its
        // connection
      }
    }
  }

  private void connect(Socket client) throws IOException {
    sockets.add(client);
    if (state == State.CUT) {
      refused.incrementAndGet();
      end(client);
      return;
    }
    String[] address = servers.next().split(":", 2);
    try {
      Socket onward = new Socket(address[0], Integer.parseInt(address[1]));
      sockets.add(onward);
      client.setTcpNoDelay(true);
      onward.setTcpNoDelay(true);
      start(() -> pass(client, onward, uplink));
      start(() -> pass(onward, client, downlink));
    } catch (IOException e) {
      end(client);
      throw e;
    }
  }

  private void pass(Socket from, Socket to, Bandwidth bandwidth) {
    DelayLine line = new DelayLine();
    start(() -> deliver(line, from, to));
    byte[] piece = new byte[PIECE_BYTES];
    try {
      InputStream in = from.getInputStream();
      TimeUnit.NANOSECONDS.sleep(roundTrip.toNanos()); // the TCP handshake
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        if (fatal.test(Arrays.copyOf(piece, read))) {
          return;
        }
        if (passed.get() >= silentAfter) {
          silence();
        }
        TimeUnit.MILLISECONDS.sleep(pauseMillis);
        if (state == State.OPEN && !dropped.contains(from)) {
          ByteString data = ByteString.copyFrom(piece, 0, read);
          countRequest(data);
          bandwidth.send(read);
          line.send(data, roundTrip.dividedBy(2));
          passed.addAndGet(read);
        }
      }
    } catch (IOException e) {
      // a reset is an end as well
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // nobody does; were it so, this connection would end
    } finally {
      line.end();
    }
  }

  private void countRequest(ByteString data) {
    Matcher request = HTTP_REQUEST.matcher(data.toString(StandardCharsets.ISO_8859_1));
    if (request.lookingAt()) {
      requests.incrementAndGet(request.group(1));
    }
  }

  private void deliver(DelayLine line, Socket from, Socket to) {
    try {
      line.deliver(data -> write(data, from, to));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!dropped.contains(from)) {
        end(from);
        end(to);
      }
    }
  }

  private static void write(ByteString data, Socket from, Socket to) {
    try {
      data.writeTo(to.getOutputStream());
    } catch (IOException e) {
      end(from); // passes the reset on to the sender
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    cut();
  }
}
