package io.lodestone.api;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Finds free loopback ports for servers that must know their port before they listen. Linux gives
 * ports of another range to outgoing connections. So a server can be stopped, and started again on
 * the same port. If another server has taken the port meanwhile, try again with a new one.
 *
 * <p>A port that is returned is in the state TIME_WAIT for a minute. So no process gets it from
 * this class again, while a server, which sets SO_REUSEADDR, can listen on it.
 */
@NullMarked
public final class LoopbackPorts {
  private static final int ATTEMPTS = 1000;
  private static final int LOWEST = 10_000;
  private static final int CONNECT_MILLIS = 1000;

  /**
   * The first port that Linux gives to outgoing connections: its {@code ip_local_port_range} begins
   * here.
   */
  private static final int LOWEST_GIVEN = 32_768;

  private LoopbackPorts() {}

  /** Returns {@code count} different free ports. */
  public static List<Integer> reserve(int count) throws IOException {
    List<Integer> ports =
        ThreadLocalRandom.current()
            .ints(ATTEMPTS, LOWEST, LOWEST_GIVEN)
            .distinct()
            .filter(LoopbackPorts::tryToReserve)
            .limit(count)
            .boxed()
            .toList();
    if (ports.size() < count) {
      throw new IOException("no free port on loopback");
    }
    return ports;
  }

  private static boolean tryToReserve(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    try (ServerSocket server = new ServerSocket();
        Socket client = new Socket()) {
      server.setReuseAddress(false); // refuses a port in TIME_WAIT
      server.bind(address);
      server.setReuseAddress(true); // lets servers use this one
      client.connect(address, CONNECT_MILLIS);
      server.accept().close(); // the side that closes first goes to TIME_WAIT
      return true;
    } catch (IOException e) {
      return false; // somebody has it
    }
  }
}
