package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.auth.Bcrypt;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeysWithoutLease;
import io.lodestone.mvcc.EngineView;
import io.lodestone.restore.drill.DrillReport.SourceAnswer;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Has stock etcd judge a drill's result: it must start, serve the restored keys with their leases,
 * take a write and report it to a watcher. Used once.
 */
@NullMarked
final class EtcdWitness {
  private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(1);
  private static final int CHEAPEST_BCRYPT_COST = 4;
  private static final long LEASE_SECONDS = 600;

  private final Path program;
  private final String version;
  private final RestoredEtcdCheck further;
  private final String name = "lodestone-drill-" + UUID.randomUUID();
  private final String password = UUID.randomUUID().toString();
  private boolean needsLogin;

  EtcdWitness(Path program, RestoredEtcdCheck further) throws IOException, InterruptedException {
    this.further = further;
    this.program = program;
    this.version = StockEtcd.versionOf(program);
  }

  String version() {
    return version;
  }

  /**
   * Adds a root user to the drill's copy if authentication is on, since a backup has no passwords.
   */
  RevisionStream addLogin(RevisionStream stream) {
    return new RevisionStream() {
      private boolean userIsNext;

      @Override
      public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
        if (userIsNext) {
          userIsNext = false;
          return Optional.of(user());
        }
        Optional<StreamItem> item = stream.poll(maxWait);
        if (item.isPresent() && item.get() instanceof AuthState auth) {
          needsLogin = auth.enabled();
          userIsNext = needsLogin;
        }
        return item;
      }

      @Override
      public void close() throws IOException {
        stream.close();
      }
    };
  }

  private UserState user() {
    return new UserState(
        User.newBuilder()
            .setName(ByteString.copyFromUtf8(name))
            .setPassword(new Bcrypt(CHEAPEST_BCRYPT_COST).hash(password))
            .addRoles("root")
            .build());
  }

  /**
   * Returns what etcd finds wrong. Changes the data directory.
   *
   * @param expected the same state in a store
   */
  List<String> examine(String member, Path dataDirectory, EngineView expected)
      throws IOException, InterruptedException {
    List<String> faults = new ArrayList<>();
    try (StockEtcd etcd = StockEtcd.start(program, member, dataDirectory);
        EtcdConnection cluster =
            etcd.connect(options -> needsLogin ? options.withUser(name, password) : options)) {
      if (cluster.memberList().size() != 1) {
        faults.add("has members of the old cluster");
      }
      SourceAnswer hash = Drill.ask(cluster, expected, expected.revision());
      if (hash.hash().isPresent() && !hash.agrees()) {
        faults.add("has another HashKV");
      }
      long withoutLease =
          KeysWithoutLease.find(cluster, KeyRange.all(), RevisionStream.FOREVER).count();
      if (withoutLease > 0) {
        faults.add("would never expire " + Quantities.count(withoutLease, "key"));
      }
      writeAndWatch(cluster, expected.revision()).ifPresent(faults::add);
      further.run(cluster);
    } catch (LodestoneException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the drill was interrupted");
      }
      faults.add("does not serve the restored data: " + e.getMessage());
    }
    return faults.stream().map(fault -> "etcd " + version + " " + fault).toList();
  }

  /** Puts a key with a lease and revokes that, as the holder of a lock would. */
  private Optional<String> writeAndWatch(EtcdConnection cluster, long restoredRevision)
      throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8(name);
    long lease =
        cluster
            .write(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
            .getID();
    long written =
        cluster
            .write(
                KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setLease(lease).build())
            .getHeader()
            .getRevision();
    var unused =
        cluster.write(
            LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build());
    if (written <= restoredRevision) {
      return Optional.of("uses revision " + written + " again");
    }
    var watch =
        ClientCalls.blockingBidiStreamingCall(
            cluster.channel(cluster.endpoints().get(0)),
            WatchGrpc.getWatchMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(WATCH_TIMEOUT));
    try {
      watch.write(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(key)
                      .setStartRevision(restoredRevision + 1))
              .build());
      List<Event.EventType> seen = new ArrayList<>();
      while (seen.size() < 2 && watch.hasNext()) {
        Objects.requireNonNull(watch.read())
            .getEventsList()
            .forEach(event -> seen.add(event.getType()));
      }
      return seen.equals(List.of(Event.EventType.PUT, Event.EventType.DELETE))
          ? Optional.empty()
          : Optional.of("reports " + seen + " to the watcher of a put and a deletion");
    } catch (StatusException e) {
      return Optional.of("does not serve a watch: " + e.getMessage());
    } finally {
      watch.cancel("the drill is over", null);
    }
  }
}
