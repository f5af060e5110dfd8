package io.lodestone.testkit.production;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A lock that must never have two holders. As with etcd's own client, a holder trusts its lock for
 * one TTL after each renewal, and does not read the key again. Thread-safe.
 */
final class ContendedLock {
  private static final String KEY = "lock";

  private final Duration ttl;
  private final Consumer<String> violations;

  /** Until when each holder trusts its lock, by {@code nanoTime}. */
  private final Map<Contender, Long> trustedUntil = new ConcurrentHashMap<>();

  /** The holder that has been asked to yield, until another client has taken the lock. */
  private final Set<Contender> yielding = ConcurrentHashMap.newKeySet();

  ContendedLock(Duration ttl, Consumer<String> violations) {
    this.ttl = ttl;
    this.violations = violations;
  }

  /** Returns one step of a new client, which takes the lock when it can and then keeps it. */
  Runnable newContender(AppClient client) {
    return new Contender(client);
  }

  /**
   * Returns the steps of clients that have the same leases and beliefs as another lock's holders.
   */
  List<Runnable> copyHolders(ContendedLock other, AppClient client) {
    List<Runnable> copies = new ArrayList<>();
    for (Contender holder : other.trustedUntil.keySet()) {
      Contender copy = new Contender(client);
      copy.lease = holder.lease;
      trustedUntil.put(copy, System.nanoTime());
      copies.add(copy);
    }
    return copies;
  }

  /** Makes the holder release the lock at its next step. It keeps its lease, as a session does. */
  void askHolderToYield() {
    yielding.addAll(trustedUntil.keySet());
  }

  /** Whether the lock has a holder that has not been asked to yield. */
  boolean isSettled() {
    return yielding.isEmpty() && holders() > 0;
  }

  long holders() {
    long now = System.nanoTime();
    return trustedUntil.values().stream().filter(until -> until - now > 0).count();
  }

  private final class Contender implements Runnable {
    private final AppClient client;
    private volatile long lease;

    Contender(AppClient client) {
      this.client = client;
    }

    @Override
    public void run() {
      long sent = System.nanoTime();
      if (lease == 0 || !client.renew(List.of(lease)).isEmpty()) {
        trustedUntil.remove(this);
        lease = client.grant(ttl);
      }
      if (yielding.contains(this)) {
        if (trustedUntil.remove(this) != null) {
          client.delete(KEY);
        }
      } else if (trustedUntil.containsKey(this)) {
        trust(sent);
      } else if (client.putIfAbsent(KEY, lease) == lease) {
        trust(sent);
        yielding.clear();
      }
    }

    private void trust(long renewalSent) {
      trustedUntil.put(this, renewalSent + ttl.toNanos());
      if (holders() > 1) {
        violations.accept("two clients hold one lock");
      }
    }
  }
}
