package io.lodestone.sandbox;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports on which nobody listens. Linux gives ports of another range to outgoing
 * connections. So a server can be stopped, and started again on the same port. If another server
 * has taken the port meanwhile, try again with a new one.
 */
public final class FreePorts {
  private static final int ATTEMPTS = 1000;
  private static final int LOWEST = 10_000;

  /**
   * The first port that Linux gives to outgoing connections: its {@code ip_local_port_range} begins
   * here.
   */
  private static final int LOWEST_GIVEN = 32_768;

  private FreePorts() {}

  /** {@code count} different free ports. */
  public static List<Integer> take(int count) {
    List<Integer> ports =
        ThreadLocalRandom.current()
            .ints(ATTEMPTS, LOWEST, LOWEST_GIVEN)
            .distinct()
            .filter(FreePorts::isFree)
            .limit(count)
            .boxed()
            .toList();
    if (ports.size() < count) {
      throw new IllegalStateException("no free port on loopback");
    }
    return ports;
  }

  public static int take() {
    return take(1).get(0);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false; // somebody has it
    }
  }
}
