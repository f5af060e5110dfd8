package io.lodestone.proxy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.proxy.call.CallMetadata;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A client with a connection of its own, to a proxy or a member. */
final class TestClient implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ManagedChannel connection;
  private Channel channel;

  TestClient(String endpoint) {
    this(
        NettyChannelBuilder.forTarget(endpoint)
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build());
  }

  TestClient(ManagedChannel connection) {
    this.connection = connection;
    this.channel = connection;
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static RangeRequest.Builder key(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  static RangeRequest.Builder prefix(String prefix) {
    KeyRange range = KeyRange.prefix(bytes(prefix));
    return RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end());
  }

  static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  TestClient login(String user) {
    String token =
        AuthGrpc.newBlockingStub(connection)
            .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("pw").build())
            .getToken();
    channel =
        ClientInterceptors.intercept(
            connection,
            MetadataUtils.newAttachHeadersInterceptor(
                CallMetadata.ANONYMOUS.withToken(token).toHeaders()));
    return this;
  }

  Channel channel() {
    return channel;
  }

  KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns the revision of the put. */
  long put(String key, String value) {
    return kv().put(putOf(key, value).build()).getHeader().getRevision();
  }

  Future<PutResponse> putLater(String key, String value) {
    return KVGrpc.newFutureStub(channel).put(putOf(key, value).build());
  }

  /** Each key with its value, as {@code key=value}. */
  List<String> read(RangeRequest.Builder request) {
    return kv().range(request.build()).getKvsList().stream().map(TestClient::text).toList();
  }

  static String text(KeyValue kv) {
    return kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8();
  }

  void compact(long revision) {
    kv().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  long grant(long ttlSeconds) {
    return leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build()).getID();
  }

  TestStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAlives() {
    return new TestStream<>(channel, LeaseGrpc.getLeaseKeepAliveMethod());
  }

  /**
   * @param from 0 for the changes from now on
   */
  TestWatch watch(String prefix, long from) throws InterruptedException {
    return new TestWatch(channel, TestWatch.of(prefix).setStartRevision(from));
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
