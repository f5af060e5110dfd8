package io.lodestone.testkit.kine;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantResponse;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseLeasesResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server with kine's restrictions, on a Unix socket. Thread-safe. */
@SuppressWarnings("deprecation") // Netty 4.1 has no other event loops.
public final class KineServer implements AutoCloseable {
  private final KineTable table = new KineTable();
  private final EventLoopGroup loop = new NioEventLoopGroup(1);
  private final String endpoint;
  private final Server server;

  /** Starts to listen on {@code socket}. */
  @SuppressWarnings("NullAway") // Null removes an option that a Unix socket lacks.
  public KineServer(Path socket) throws IOException {
    this.endpoint = "unix://" + socket;
    this.server =
        NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .permitKeepAliveTime(5, TimeUnit.SECONDS)
            .addService(new KineKv(table))
            .addService(new Watches())
            .addService(new Leases())
            .addService(new Members())
            .addService(new Maintenance())
            .build()
            .start();
  }

  public String endpoint() {
    return endpoint;
  }

  public long revision() {
    return table.revision();
  }

  /** Creates or updates a key. Its lease is the TTL, and 0 for none. */
  public void put(String key, String value, long ttlSeconds) {
    table.append(KineTable.put(key, ByteString.copyFromUtf8(value), ttlSeconds));
  }

  public void delete(String key) {
    table.append(KineTable.delete(key));
  }

  /** Refuses reads and watches below the present revision from now on. */
  public void compact() {
    table.compact(table.revision());
  }

  /** The keys that begin with a slash, as of {@code revision}. */
  public List<KeyValue> keysAt(long revision) {
    return table.list("/", "0", revision);
  }

  @Override
  public void close() {
    server.shutdownNow();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static void refuse(StreamObserver<?> client, String what) {
    client.onError(Status.UNKNOWN.withDescription(what + " is not supported").asException());
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
      return new KineWatches(table, client);
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
      KineKv.answer(
          client,
          () ->
              LeaseGrantResponse.newBuilder()
                  .setHeader(KineKv.header(0))
                  .setID(request.getTTL())
                  .setTTL(request.getTTL())
                  .build());
    }

    @Override
    public void leaseLeases(
        LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
      refuse(client, "lease leases");
    }
  }

  private final class Members extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
      Member self =
          Member.newBuilder().setName("kine").addClientURLs(endpoint).addPeerURLs(endpoint).build();
      KineKv.answer(
          client,
          () ->
              MemberListResponse.newBuilder().setHeader(KineKv.header(0)).addMembers(self).build());
    }
  }

  private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
      KineKv.answer(
          client,
          () ->
              StatusResponse.newBuilder()
                  .setHeader(KineKv.header(0))
                  .setDbSize(1 << 20)
                  .setVersion("3.5.13")
                  .build());
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> client) {
      refuse(client, "alarm");
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> client) {
      refuse(client, "hash kv");
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> client) {
      refuse(client, "snapshot");
    }
  }
}
