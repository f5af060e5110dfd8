package io.lodestone.ports.http;

import com.google.protobuf.Descriptors;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.lodestone.concurrent.Threads;
import io.lodestone.ports.transport.RequestMemory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Offers the gRPC methods as JSON over HTTP, as etcd's gateway does. Thread-safe. */
public final class JsonGateway {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** Each printer needs several times the memory of the response that it prints. */
  private static final int MAX_PRINTERS = 4;

  private final GatewayPaths paths;
  private final int maxMessageBytes;
  private final RequestMemory memory;
  private final Executor printers;

  /** {@code services} already have their interceptors. */
  public JsonGateway(
      List<ServerServiceDefinition> services, int maxMessageBytes, RequestMemory memory) {
    this(services, maxMessageBytes, memory, newPrinters());
  }

  JsonGateway(
      List<ServerServiceDefinition> services,
      int maxMessageBytes,
      RequestMemory memory,
      Executor printers) {
    this.paths = new GatewayPaths(services);
    this.maxMessageBytes = maxMessageBytes;
    this.memory = memory;
    this.printers = printers;
  }

  /**
   * Threads that print large responses of streams. They end when idle. Flow control bounds their
   * queue: a response that waits here counts as not yet taken by its client.
   */
  private static Executor newPrinters() {
    int threads = Math.min(MAX_PRINTERS, Runtime.getRuntime().availableProcessors());
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Threads.numberedDaemons("json-printer"));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  boolean owns(String path) {
    return path.startsWith("/v3/") || path.startsWith("/v3beta/");
  }

  /**
   * Begins to serve a request whose path the gateway owns; empty if the response was already sent.
   */
  Optional<HttpRequestExchange> open(HttpRequest request, String path, HttpResponseWriter out) {
    Optional<GatewayMethod<?, ?>> rpc = paths.at(path);
    if (rpc.isEmpty()) {
      out.gateway(
          Status.NOT_FOUND, GatewayErrors.json(Status.NOT_FOUND.withDescription("Not Found")));
      return Optional.empty();
    }
    if (!request.method().equals(HttpMethod.POST)) {
      Status refusal = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");
      out.gateway(refusal, GatewayErrors.json(refusal));
      return Optional.empty();
    }
    return Optional.of(
        new GatewayExchange<>(
            rpc.get(), headers(request), out, maxMessageBytes, memory.share(), printers));
  }

  private static Metadata headers(HttpRequest request) {
    Metadata headers = new Metadata();
    String token = request.headers().get("Authorization");
    if (token != null) {
      headers.put(AUTHORIZATION, token);
    }
    return headers;
  }

  /**
   * Finds the gRPC method that belongs to a path of the JSON gateway, by the same table as etcd
   * 3.5. Immutable.
   */
  private static final class GatewayPaths {
    private static final Map<String, List<String>> TABLE = table();

    private final Map<String, GatewayMethod<?, ?>> byPath = new HashMap<>();

    /** Methods that are in the table but in none of {@code services} are not found. */
    GatewayPaths(List<ServerServiceDefinition> services) {
      for (ServerServiceDefinition service : services) {
        if (service.getServiceDescriptor().getSchemaDescriptor()
            instanceof ProtoServiceDescriptorSupplier schema) {
          service.getMethods().forEach(method -> add(method, schema.getServiceDescriptor()));
        }
      }
    }

    private void add(ServerMethodDefinition<?, ?> method, Descriptors.ServiceDescriptor service) {
      String name = method.getMethodDescriptor().getFullMethodName();
      for (String path : TABLE.getOrDefault(name, List.of())) {
        byPath.put(path, GatewayMethod.of(method, service));
      }
    }

    /** The method for {@code path}, also under {@code /v3beta/}. */
    Optional<GatewayMethod<?, ?>> at(String path) {
      return Optional.ofNullable(
          byPath.get(
              path.startsWith("/v3beta/") ? "/v3/" + path.substring("/v3beta/".length()) : path));
    }

    private static Map<String, List<String>> table() {
      Map<String, List<String>> table = new HashMap<>();
      add(table, "etcdserverpb.KV", "kv/", "Range range", "Put put", "DeleteRange deleterange");
      add(table, "etcdserverpb.KV", "kv/", "Txn txn", "Compact compaction");
      add(table, "etcdserverpb.Watch", "", "Watch watch");
      add(
          table,
          "etcdserverpb.Lease",
          "",
          "LeaseGrant lease/grant",
          "LeaseKeepAlive lease/keepalive");
      add(table, "etcdserverpb.Lease", "", "LeaseRevoke lease/revoke kv/lease/revoke");
      add(table, "etcdserverpb.Lease", "", "LeaseTimeToLive lease/timetolive kv/lease/timetolive");
      add(table, "etcdserverpb.Lease", "", "LeaseLeases lease/leases kv/lease/leases");
      add(table, "etcdserverpb.Cluster", "cluster/member/", "MemberAdd add", "MemberRemove remove");
      add(
          table,
          "etcdserverpb.Cluster",
          "cluster/member/",
          "MemberUpdate update",
          "MemberList list");
      add(table, "etcdserverpb.Cluster", "cluster/member/", "MemberPromote promote");
      add(table, "etcdserverpb.Maintenance", "maintenance/", "Alarm alarm", "Status status");
      add(table, "etcdserverpb.Maintenance", "maintenance/", "Defragment defragment", "Hash hash");
      add(table, "etcdserverpb.Maintenance", "maintenance/", "HashKV hashkv", "Snapshot snapshot");
      add(table, "etcdserverpb.Maintenance", "maintenance/", "MoveLeader transfer-leadership");
      add(table, "etcdserverpb.Maintenance", "maintenance/", "Downgrade downgrade");
      add(table, "etcdserverpb.Auth", "auth/", "AuthEnable enable", "AuthDisable disable");
      add(table, "etcdserverpb.Auth", "auth/", "AuthStatus status", "Authenticate authenticate");
      add(table, "etcdserverpb.Auth", "auth/user/", "UserAdd add", "UserGet get", "UserList list");
      add(
          table,
          "etcdserverpb.Auth",
          "auth/user/",
          "UserDelete delete",
          "UserChangePassword changepw");
      add(table, "etcdserverpb.Auth", "auth/user/", "UserGrantRole grant", "UserRevokeRole revoke");
      add(table, "etcdserverpb.Auth", "auth/role/", "RoleAdd add", "RoleGet get", "RoleList list");
      add(
          table,
          "etcdserverpb.Auth",
          "auth/role/",
          "RoleDelete delete",
          "RoleGrantPermission grant");
      add(table, "etcdserverpb.Auth", "auth/role/", "RoleRevokePermission revoke");
      add(table, "v3lockpb.Lock", "lock/", "Lock lock", "Unlock unlock");
      add(table, "v3electionpb.Election", "election/", "Campaign campaign", "Proclaim proclaim");
      add(table, "v3electionpb.Election", "election/", "Leader leader", "Observe observe");
      add(table, "v3electionpb.Election", "election/", "Resign resign");
      return table;
    }

    /** Each of {@code methods} is a method's name and its paths below {@code /v3/<prefix>}. */
    private static void add(
        Map<String, List<String>> table, String service, String prefix, String... methods) {
      for (String method : methods) {
        List<String> words = List.of(method.split(" ", -1));
        table.put(
            service + "/" + words.get(0),
            words.subList(1, words.size()).stream().map(path -> "/v3/" + prefix + path).toList());
      }
    }
  }
}
