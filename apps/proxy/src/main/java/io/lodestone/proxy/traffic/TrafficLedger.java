package io.lodestone.proxy.traffic;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantResponse;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.proxypb.TrafficResponse;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3lockpb.LockRequest;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.RawMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Counts requests, bytes, watchers and leases by client, by method and by prefix. Confined to the
 * proxy thread.
 *
 * <p>A lease counts from its grant or first renewal through this proxy until it is revoked or its
 * TTL has passed. Once a key is attached, it counts under that write and its prefix.
 */
public final class TrafficLedger {
  /** How often {@link #sweep} is to be called. */
  public static final Duration SWEEP_INTERVAL = Duration.ofMinutes(15);

  private static final int MOST_CLIENTS = 5_000;
  private static final int MOST_METHODS = 100;
  private static final int MOST_PREFIXES = 1_000;
  private static final int MOST_COMBINATIONS = 10_000;
  private static final int MOST_LEASES = 100_000;

  private final KeyPrefixes keyPrefixes;
  private final TrafficTable<String> clients =
      new TrafficTable<>(MOST_CLIENTS, Function.identity());
  private final TrafficTable<String> methods =
      new TrafficTable<>(MOST_METHODS, Function.identity());
  private final TrafficTable<ByteString> prefixes =
      new TrafficTable<>(MOST_PREFIXES, TrafficLedger::prefixName);
  private final TrafficTable<Combination> combinations =
      new TrafficTable<>(MOST_COMBINATIONS, Combination::name);
  private final Map<Long, CountedLease> leases = new HashMap<>();

  private record Combination(String client, String method, ByteString prefix) {
    String name() {
      return client + " " + method + " " + prefixName(prefix);
    }
  }

  private static final class CountedLease {
    private TrafficAccount account;
    private boolean attached;
    private long renewedNanos;
    private long ttlSeconds;

    CountedLease(TrafficAccount account) {
      this.account = account;
    }
  }

  /**
   * @param prefixDepth how many folders of a key make its prefix; 0 to count no prefixes
   */
  public TrafficLedger(int prefixDepth) {
    this.keyPrefixes = new KeyPrefixes(prefixDepth);
  }

  private static String prefixName(ByteString prefix) {
    return prefix.isEmpty() ? "(none)" : KeyText.of(prefix);
  }

  /** Counts a request, and returns the account for whatever follows from it. */
  public TrafficAccount count(DownstreamCall call, Message request) {
    Combination key =
        new Combination(call.client(), call.method().getBareMethodName(), keyPrefixes.of(request));
    TrafficAccount account =
        new TrafficAccount(
            clients.row(key.client()),
            methods.row(key.method()),
            prefixes.row(key.prefix()),
            combinations.row(key));
    account.received(request);
    return account;
  }

  /** Follows the leases that a successful request has granted, revoked or used. */
  public void succeeded(TrafficAccount account, Message request, RawMessage response) {
    if (request instanceof LeaseGrantRequest) {
      LeaseGrantResponse grant = response.parse(LeaseGrantResponse.parser());
      renewed(account, grant.getID(), grant.getTTL());
    } else if (request instanceof LeaseRevokeRequest revoke) {
      renewed(account, revoke.getID(), 0);
    } else if (request instanceof PutRequest put) {
      attach(account, put.getLease());
    } else if (request instanceof TxnRequest txn) {
      txn.getSuccessList()
          .forEach(operation -> attach(account, operation.getRequestPut().getLease()));
    } else if (request instanceof LockRequest lock) {
      attach(account, lock.getLease());
    } else if (request instanceof CampaignRequest campaign) {
      attach(account, campaign.getLease());
    }
  }

  /** Records that a lease lives for {@code ttlSeconds} from now; 0 if it is gone. */
  public void renewed(TrafficAccount account, long id, long ttlSeconds) {
    CountedLease lease = leases.get(id);
    if (ttlSeconds <= 0) {
      Optional.ofNullable(leases.remove(id)).ifPresent(gone -> gone.account.addLeases(-1));
      return;
    }
    if (lease == null) {
      if (leases.size() >= MOST_LEASES) {
        return;
      }
      lease = new CountedLease(account);
      leases.put(id, lease);
      account.addLeases(1);
    }
    lease.renewedNanos = System.nanoTime();
    lease.ttlSeconds = ttlSeconds;
  }

  private void attach(TrafficAccount account, long id) {
    CountedLease lease = id == 0 ? null : leases.get(id);
    if (lease != null && !lease.attached) {
      lease.account.addLeases(-1);
      lease.account = account;
      lease.attached = true;
      account.addLeases(1);
    }
  }

  /** Stops counting the leases whose TTL has passed. */
  public void expireLeases() {
    long now = System.nanoTime();
    for (Iterator<CountedLease> all = leases.values().iterator(); all.hasNext(); ) {
      CountedLease lease = all.next();
      if (TimeUnit.NANOSECONDS.toSeconds(now - lease.renewedNanos) >= lease.ttlSeconds) {
        lease.account.addLeases(-1);
        all.remove();
      }
    }
  }

  /** Forgets clients and prefixes that have been idle since the last call. */
  public void sweep() {
    clients.sweep();
    prefixes.sweep();
    combinations.sweep();
  }

  public TrafficResponse report() {
    expireLeases();
    return TrafficResponse.newBuilder()
        .addAllClients(clients.toRows())
        .addAllMethods(methods.toRows())
        .addAllPrefixes(prefixes.toRows())
        .addAllCombinations(combinations.toRows())
        .build();
  }
}
