package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.etcdserverpb.AuthEnableRequest;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.sandbox.EtcdCluster.ClientTls;
import io.lodestone.testkit.SecuredEtcd;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A connection to a port on loopback that speaks etcd's API. */
final class Client implements AutoCloseable {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final long TIMEOUT_SECONDS = 30;

  private final ManagedChannel channel;
  private final Optional<String> password;

  /** All keys at one revision. */
  record Contents(long clusterId, long revision, Map<String, String> keys) {}

  private Client(NettyChannelBuilder channel, Optional<String> password) {
    this.channel = channel.directExecutor().build();
    this.password = password;
  }

  static Client admittedBy(Guard guard, int port) throws IOException {
    if (guard.usesTls()) {
      ClientTls root = SecuredEtcd.root();
      SslContextBuilder tls =
          trusting().keyManager(root.certificate().toFile(), root.key().toFile());
      return new Client(to(port).sslContext(tls.build()), Optional.empty());
    }
    Optional<Path> file = guard.passwordFile();
    return new Client(
        to(port).usePlaintext(),
        file.isPresent() ? Optional.of(Files.readString(file.get())) : Optional.empty());
  }

  /** Fails if a client without a login or a certificate can read a canary at {@code port}. */
  static void assertStrangerReadsNothing(String what, Guard guard, int port) throws IOException {
    try (Client plain = admittedBy(Guard.NONE, port)) {
      assertThat(plain.readsCanary()).as("a stranger can read %s", what).isFalse();
    }
    if (guard.usesTls()) {
      try (Client tls = new Client(to(port).sslContext(trusting().build()), Optional.empty())) {
        assertThat(tls.readsCanary()).as("a stranger can read %s over TLS", what).isFalse();
      }
    }
  }

  private static NettyChannelBuilder to(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port);
  }

  private static SslContextBuilder trusting() {
    return GrpcSslContexts.forClient().trustManager(SecuredEtcd.root().caFile().toFile());
  }

  private boolean readsCanary() {
    try {
      return kv().range(everything().setSerializable(true).build()).getKvsList().stream()
          .anyMatch(kv -> kv.getValue().toStringUtf8().contains(Cluster.CANARY));
    } catch (StatusRuntimeException refused) {
      return false;
    }
  }

  /** Whether a read succeeds now. */
  boolean isServed() {
    try {
      read(0);
      return true;
    } catch (StatusRuntimeException notYet) {
      channel.resetConnectBackoff();
      return false;
    }
  }

  /** Reads the keys at {@code revision}, or for 0 the newest. */
  @CanIgnoreReturnValue
  Contents read(long revision) {
    RangeResponse response = kv().range(everything().setRevision(revision).build());
    Map<String, String> keys = new TreeMap<>();
    response
        .getKvsList()
        .forEach(kv -> keys.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return new Contents(
        response.getHeader().getClusterId(), response.getHeader().getRevision(), keys);
  }

  void put(String key, String value) {
    kv().put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
  }

  void delete(String key) {
    kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /** Adds root with this client's password, if it has one, and turns authentication on. */
  void requireLogin() {
    if (password.isPresent()) {
      AuthGrpc.AuthBlockingStub auth = auth();
      auth.userAdd(
          AuthUserAddRequest.newBuilder().setName("root").setPassword(password.get()).build());
      auth.userGrantRole(
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  private AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private KVGrpc.KVBlockingStub kv() {
    Metadata headers = new Metadata();
    password.flatMap(this::logIn).ifPresent(token -> headers.put(TOKEN, token));
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns a token, or nothing if authentication is off. */
  private Optional<String> logIn(String secret) {
    try {
      return Optional.of(
          auth()
              .authenticate(
                  AuthenticateRequest.newBuilder().setName("root").setPassword(secret).build())
              .getToken());
    } catch (StatusRuntimeException e) {
      if (String.valueOf(e.getMessage()).contains("authentication is not enabled")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
