package io.lodestone.migrate.plan;

import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.HostLookup;
import io.lodestone.client.UnavailableException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.OptionalDouble;
import java.util.function.BooleanSupplier;

/** Measures the distance to a machine, even if nothing listens there yet. Stateless. */
public final class RoundTrip {
  private static final int SAMPLES = 3;
  private static final int TIMEOUT_MILLIS = 1_000;

  private RoundTrip() {}

  /** The time of the first member's answer if it runs, else that of {@link #toPort}. */
  static OptionalDouble toCluster(EtcdConnection cluster) {
    Endpoint member = cluster.endpoints().get(0);
    OptionalDouble toPort = toPort(member);
    try {
      return toPort.isEmpty() ? toPort : fastest(() -> cluster.status(member).hasHeader());
    } catch (UnavailableException e) {
      return toPort;
    }
  }

  /** The milliseconds until a connection is accepted or refused; empty without an answer. */
  public static OptionalDouble toPort(Endpoint port) {
    return port.socket().isPresent() ? OptionalDouble.of(0) : fastest(() -> tryConnect(port));
  }

  private static boolean tryConnect(Endpoint port) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(HostLookup.addresses(port.host()).get(0), port.port()),
          TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return e instanceof ConnectException;
    }
  }

  private static OptionalDouble fastest(BooleanSupplier call) {
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < SAMPLES; i++) {
      long begun = System.nanoTime();
      if (!call.getAsBoolean()) {
        return OptionalDouble.empty();
      }
      fastest = Math.min(fastest, System.nanoTime() - begun);
    }
    return OptionalDouble.of(fastest / 1e6);
  }
}
