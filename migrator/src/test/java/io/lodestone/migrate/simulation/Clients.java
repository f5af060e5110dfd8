package io.lodestone.migrate.simulation;

import io.lodestone.api.LeaseId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Clients that register under a lease, write keys and compete for one lock. Each trusts its lease
 * for one TTL after its last confirmed renewal, as etcd's own client does. A switch reaches some of
 * them late, and some never. Confined to its simulation.
 */
final class Clients {
  static final String LOCK = "lock";

  private static final long SECOND = 1_000_000_000L;
  private static final long[] TTL_SECONDS = {3, 8, 8, 12, 30};

  private final World world;
  private final List<Client> all = new ArrayList<>();

  /** The keys of all acknowledged writes. Each is written once. */
  private final List<String> acknowledged = new ArrayList<>();

  private SimulatedEtcd advertised;
  private long nextLease = 100;

  Clients(World world) {
    this.world = world;
    this.advertised = world.source;
  }

  void start(Invariants invariants) {
    for (int i = 0; i < 3; i++) {
      Client client = new Client("client" + i, invariants);
      all.add(client);
      world.simulation.after(world.seconds(0, 1), client::act);
    }
  }

  List<String> acknowledged() {
    return acknowledged;
  }

  /** The side to which the last switch has sent the clients. */
  SimulatedEtcd advertised() {
    return advertised;
  }

  /** Changes the address that clients look up. Some keep their connections. */
  void sendTo(SimulatedEtcd side) {
    world.facts.cutOver = true;
    advertised = side;
    for (Client client : all) {
      int kind = world.random().nextInt(5);
      if (kind < 2) {
        client.reconnect();
      } else if (kind == 2) {
        world.simulation.after(world.seconds(0, 10), client::reconnect);
      }
    }
  }

  /** Moves the clients that have stayed behind, as a restart of their connections does. */
  void reconnectAll() {
    all.forEach(Client::reconnect);
  }

  /** Lets one client die without releasing anything, and start again. */
  void crashOne() {
    all.get(world.random().nextInt(all.size())).forgetLease();
  }

  private final class Client {
    private final String name;
    private final Invariants invariants;
    private final long ttlSeconds = TTL_SECONDS[world.random().nextInt(TTL_SECONDS.length)];
    private SimulatedEtcd side = world.source;
    private Optional<LeaseId> lease = Optional.empty();
    private long renewedAt;
    private boolean holdsLock;
    private int writes;

    Client(String name, Invariants invariants) {
      this.invariants = invariants;
      this.name = name;
    }

    void reconnect() {
      if (!side.equals(advertised)) {
        side = advertised;
        world.simulation.trace(name + " moves to the " + side);
        invariants.clientArrived(side);
      }
    }

    void forgetLease() {
      lease = Optional.empty();
      holdsLock = false;
    }

    boolean trustsLease() {
      return lease.isPresent() && world.simulation.nanoTime() - renewedAt < ttlSeconds * SECOND;
    }

    void act() {
      keepLease();
      if (lease.isPresent()) {
        compete(lease.get());
      }
      if (world.random().nextInt(3) == 0) {
        String key = name + "/" + ++writes;
        if (side.put(key, "").isOk()) {
          acknowledged.add(key);
        }
      }
      world.simulation.after(world.seconds(0.5, 1), this::act);
    }

    private void keepLease() {
      long now = world.simulation.nanoTime();
      if (!trustsLease()) {
        forgetLease();
        LeaseId fresh = new LeaseId(nextLease++);
        if (side.grant(fresh, ttlSeconds).isOk() && side.put("members/" + name, "", fresh).isOk()) {
          lease = Optional.of(fresh);
          renewedAt = now;
        }
      } else if (now - renewedAt >= ttlSeconds * SECOND / 3) {
        Outcome renewal = side.renew(lease.orElseThrow());
        if (renewal.isOk()) {
          renewedAt = now;
          invariants.renewed(side, lease.orElseThrow());
        } else if (renewal == Outcome.LEASE_NOT_FOUND) {
          forgetLease();
        }
      }
    }

    private void compete(LeaseId own) {
      if (holdsLock) {
        if (world.random().nextInt(12) == 0 && side.takesWrites()) {
          holdsLock = false;
          StoredKey key = side.keys().get(LOCK);
          if (key != null && key.lease().equals(own)) {
            side.delete(LOCK);
          }
        }
      } else if (side.createIfAbsent(LOCK, name, own).isOk()) {
        world.simulation.trace(name + " takes the lock at the " + side + " with lease " + own);
        all.stream()
            .filter(other -> other.holdsLock && other.trustsLease())
            .forEach(
                other ->
                    invariants.secondHolder(
                        name + " took the lock from " + other.name + " at the " + other.side));
        holdsLock = true;
      }
    }
  }
}
