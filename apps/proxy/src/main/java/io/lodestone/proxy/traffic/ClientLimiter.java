package io.lodestone.proxy.traffic;

import io.lodestone.proxy.call.Effect;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the requests of each client: how many a second, by a token bucket that holds one second's
 * worth, and how many at once. Confined to the proxy thread.
 */
public final class ClientLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private final ClientLimit perSecond;
  private final ClientLimit inFlight;
  private final Map<String, Allowance> allowances = new HashMap<>();

  private static final class Allowance {
    private double tokens = Double.MAX_VALUE;
    private long refilledNanos = System.nanoTime();
    private long running;
  }

  /** An admitted request. */
  @FunctionalInterface
  public interface Permit {
    Permit UNCOUNTED = () -> {};

    /** To be called once, when the request has ended. */
    void release();
  }

  public ClientLimiter(ClientLimit perSecond, ClientLimit inFlight) {
    this.perSecond = perSecond;
    this.inFlight = inFlight;
  }

  /**
   * Admits a request; empty if the client is over a limit. A lock or a campaign does not count as
   * in flight, or waiting ones would keep out the request that ends their wait.
   */
  public Optional<Permit> admit(String client, Effect effect) {
    long rate = perSecond.of(client);
    long most = effect == Effect.WAIT ? 0 : inFlight.of(client);
    if (rate == 0 && most == 0) {
      return Optional.of(Permit.UNCOUNTED);
    }
    Allowance allowance = allowances.computeIfAbsent(client, any -> new Allowance());
    if ((most > 0 && allowance.running >= most) || (rate > 0 && !takeToken(allowance, rate))) {
      return Optional.empty();
    }
    if (most == 0) {
      return Optional.of(Permit.UNCOUNTED);
    }
    allowance.running++;
    return Optional.of(() -> allowance.running--);
  }

  private static boolean takeToken(Allowance allowance, long rate) {
    long now = System.nanoTime();
    allowance.tokens =
        Math.min(
            (double) rate,
            allowance.tokens + (now - allowance.refilledNanos) / NANOS_PER_SECOND * rate);
    allowance.refilledNanos = now;
    if (allowance.tokens < 1) {
      return false;
    }
    allowance.tokens--;
    return true;
  }

  /** Forgets the clients that have their full allowance again. */
  public void sweep() {
    long now = System.nanoTime();
    allowances
        .values()
        .removeIf(
            allowance ->
                allowance.running == 0 && now - allowance.refilledNanos > NANOS_PER_SECOND);
  }
}
