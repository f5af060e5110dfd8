package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.Closeable;
import java.util.List;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what the services of a small shop would, for {@link ConsoleDemo}. Confined to one thread.
 */
final class DemoClients implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DemoClients.class);
  private static final List<String> SERVICES =
      List.of("cart", "catalog", "checkout", "payments", "search");
  private static final long LEASE_SECONDS = 3600;
  private static final int ORDERS = 500;

  private final EtcdConnection cluster;
  private final Random random = new Random(1);

  DemoClients(String... endpoints) {
    this.cluster = EtcdConnection.open(ClientOptions.of(endpoints));
  }

  /** Writes settings, and registrations with leases. */
  void fill() {
    long unused = cluster.revision(); // waits for a leader
    for (String service : SERVICES) {
      configure(service);
      put("/config/" + service + "/database", "postgres://db.internal:5432/" + service, 0);
      put("/config/" + service + "/log-level", "info", 0);
      for (int instance = 1; instance <= 2; instance++) {
        long lease =
            cluster
                .write(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                .getID();
        put(
            "/services/" + service + "/" + service + "-" + instance,
            "{\"address\":\"10.0." + SERVICES.indexOf(service) + "." + instance + ":8080\"}",
            lease);
      }
    }
    put("/features/new-checkout", "false", 0);
    put("/features/recommendations", "true", 0);
  }

  /** Makes the writes of one tick. Their number rises and falls. */
  void write(long tick) {
    try {
      long writes = 1 + Math.round(1.5 * (1 + Math.sin(tick / 90.0)) * random.nextDouble());
      for (int i = 0; i < writes; i++) {
        put(
            "/orders/" + (10_000 + random.nextInt(ORDERS)),
            "{\"items\":" + (1 + random.nextInt(9)) + ",\"state\":\"open\"}",
            0);
      }
      if (tick % 40 == 0) {
        configure(SERVICES.get(random.nextInt(3)));
      }
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("a write was refused, as it is after a cutover");
    }
  }

  void delete(String prefix) {
    KeyRange range = KeyRange.prefix(ByteString.copyFromUtf8(prefix));
    DeleteRangeResponse unused =
        cluster.write(
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build());
  }

  private void configure(String service) {
    ObjectNode limits =
        JsonTrees.object().put("service", service).put("replicas", 2 + random.nextInt(6));
    limits
        .putObject("timeouts")
        .put("connect", "250ms")
        .put("request", (1 + random.nextInt(5)) + "s");
    limits
        .putObject("rateLimit")
        .put("perSecond", 100 * (5 + random.nextInt(20)))
        .put("burst", 200);
    limits.putArray("regions").add("eu-central-1").add("eu-west-1");
    put("/config/" + service + "/limits", limits.toString(), 0);
  }

  private void put(String key, String value, long lease) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .setLease(lease)
            .build();
    PutResponse unused = cluster.write(KVGrpc.getPutMethod(), request);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
