package io.lodestone.peer;

import com.google.common.base.Throwables;
import com.google.protobuf.util.JsonFormat;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.client.HttpClientUrl;
import io.lodestone.concurrent.Threads;
import io.lodestone.settings.MemberUrls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Sends HTTP requests to the peer URLs of other members. Thread-safe. */
public final class PeerClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int THREADS = 4;
  private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, Threads.daemons("peer-client"));

  /**
   * These wait in {@link HttpClient#send}. Its asynchronous form would answer through the common
   * pool, which the embedding program may occupy.
   */
  private final ExecutorService callers =
      Executors.newCachedThreadPool(Threads.daemons("peer-request"));

  private final Optional<SSLContext> tls;
  private final HttpClient client;
  private final BlockingPost small;

  /** Clients for hosts whose names {@link HttpClient} does not accept, by name. */
  private final Map<String, HttpClient> named = new ConcurrentHashMap<>();

  /** Makes a client that uses {@code tls} if members' URLs are https. */
  public PeerClient(Optional<PeerTlsSettings> tls) {
    this.tls = tls.map(PeerTlsSettings::context);
    this.client = newClient(this.tls);
    this.small = new BlockingPost(this.tls, TIMEOUT);
  }

  private HttpClient newClient(Optional<SSLContext> context) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .executor(threads);
    context.ifPresent(builder::sslContext);
    return builder.build();
  }

  /**
   * The way to a member.
   *
   * @param url the peer URL, with the host's address if {@code client} would refuse its name
   */
  private record Route(HttpClient client, URI url) {}

  /** Blocks while the address of a host is looked up. */
  private Route route(String peerUrl) throws IOException {
    URI url = URI.create(peerUrl);
    if (url.getHost() != null) {
      return new Route(client, url);
    }
    String host = MemberUrls.address(url).getHostString();
    HttpClient its =
        named.computeIfAbsent(
            host, name -> newClient(tls.map(context -> new HostSslContext(context, name))));
    return new Route(its, HttpClientUrl.of(url));
  }

  /**
   * Requests the version of a member. Empty if the server at this URL is no member of etcd; fails
   * if no server responds.
   */
  public Optional<PeerVersion> version(String peerUrl) throws IOException, InterruptedException {
    Route route = route(peerUrl);
    HttpRequest request = request(route, "/version", Map.of()).build();
    HttpResponse<String> response = fetch(route, request, BodyHandlers.ofString());
    return response.statusCode() == HttpURLConnection.HTTP_OK
        ? PeerVersion.parse(response.body())
        : Optional.empty();
  }

  /** Requests the members that a member knows, without their ids. */
  List<Member> members(String peerUrl) throws IOException, InterruptedException {
    Route route = route(peerUrl);
    HttpRequest request = request(route, "/members", Map.of()).build();
    String json = fetch(route, request, BodyHandlers.ofString()).body();
    MemberListResponse.Builder list = MemberListResponse.newBuilder();
    JsonFormat.parser().ignoringUnknownFields().merge("{\"members\":" + json + "}", list);
    return list.getMembersList();
  }

  /**
   * Opens a member's stream, to be closed by the caller; etcd keeps it alive with a heartbeat every
   * few seconds. Fails with a {@link MemberRemovedException} if this replica is no member any more.
   */
  InputStream open(StreamKind kind, PeerIdentity asker, long member, String peerUrl)
      throws IOException, InterruptedException {
    Route route = route(peerUrl);
    HttpRequest request =
        request(route, kind.path(asker.memberId()), asker.headers())
            .header(PeerIdentity.TO, Long.toHexString(member))
            .build();
    HttpResponse<InputStream> response = fetch(route, request, BodyHandlers.ofInputStream());
    if (response.statusCode() == HttpURLConnection.HTTP_OK) {
      return response.body();
    }
    response.body().close();
    if (response.statusCode() == HttpURLConnection.HTTP_GONE) {
      throw new MemberRemovedException(peerUrl);
    }
    throw new RefusedException(peerUrl, response.statusCode());
  }

  /** Posts a message. The future completes with the HTTP status. Never blocks. */
  CompletableFuture<Integer> post(byte[] message, PeerIdentity sender, String peerUrl) {
    return CompletableFuture.supplyAsync(() -> postAndWait(message, sender, peerUrl), callers);
  }

  /** Posts a message, and waits until the member has taken it. */
  void send(byte[] message, PeerIdentity sender, String peerUrl)
      throws IOException, InterruptedException {
    Route route = route(peerUrl);
    if (message.length <= BlockingPost.MOST_BYTES && route.client.equals(client)) {
      requireAccepted(
          route, small.send(URI.create(route.url + "/raft"), sender.headers(), message));
      return;
    }
    send(
        route,
        request(route, "/raft", sender.headers())
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofByteArray(message)));
  }

  /** Posts a framed message with a database, and waits until the member has stored both. */
  void sendSnapshot(byte[] message, Path database, PeerIdentity sender, String peerUrl)
      throws IOException, InterruptedException {
    Route route = route(peerUrl);
    HttpRequest.BodyPublisher body =
        HttpRequest.BodyPublishers.concat(
            HttpRequest.BodyPublishers.ofByteArray(message),
            HttpRequest.BodyPublishers.ofFile(database));
    Duration timeout =
        TIMEOUT.plusMinutes(1).plusSeconds(Files.size(database) / SLOWEST_BYTES_PER_SECOND);
    send(route, request(route, "/raft/snapshot", sender.headers()).timeout(timeout).POST(body));
  }

  private static void send(Route route, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    requireAccepted(
        route, route.client.send(request.build(), BodyHandlers.discarding()).statusCode());
  }

  private static void requireAccepted(Route route, int status) throws RefusedException {
    if (status != HttpURLConnection.HTTP_NO_CONTENT) {
      throw new RefusedException(route.url.toString(), status);
    }
  }

  /** Whether a server has answered, but does not accept this client or its cluster. */
  public static boolean isRefusal(IOException failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause -> cause instanceof RefusedException || cause instanceof SSLException);
  }

  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String peerUrl, int status) {
      super(
          status == HttpURLConnection.HTTP_PRECON_FAILED
              ? peerUrl + " is a member of another cluster"
              : peerUrl + " responded with status " + status);
    }
  }

  private int postAndWait(byte[] message, PeerIdentity sender, String peerUrl) {
    try {
      Route route = route(peerUrl);
      HttpRequest request =
          request(route, "/raft", sender.headers())
              .header("Content-Type", "application/protobuf")
              .timeout(TIMEOUT)
              .POST(HttpRequest.BodyPublishers.ofByteArray(message))
              .build();
      return route.client.send(request, BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }

  private static HttpRequest.Builder request(
      Route route, String path, Map<String, String> headers) {
    HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(route.url + path));
    headers.forEach(builder::header);
    return builder;
  }

  /** Waits for the head of a response. Its body may arrive at any later time. */
  private <T> HttpResponse<T> fetch(
      Route route, HttpRequest request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    Future<HttpResponse<T>> answer = callers.submit(() -> route.client.send(request, body));
    try {
      return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no response within " + TIMEOUT.toSeconds() + " s", e);
    } finally {
      answer.cancel(true);
    }
  }

  /** Ends all requests in progress. */
  @Override
  public void close() {
    callers.shutdownNow();
    threads.shutdownNow();
  }

  /**
   * A TLS context for connections to one host. The certificate must be valid for the host's name,
   * although the URLs have its address. Thread-safe.
   */
  private static final class HostSslContext extends SSLContext {
    HostSslContext(SSLContext context, String host) {
      super(new Named(context, host), context.getProvider(), context.getProtocol());
    }

    /** Passes everything on, except for the name of the host. */
    private static final class Named extends SSLContextSpi {
      private final SSLContext context;
      private final String host;

      private Named(SSLContext context, String host) {
        this.context = context;
        this.host = host;
      }

      @Override
      protected SSLEngine engineCreateSSLEngine(String address, int port) {
        return context.createSSLEngine(host, port);
      }

      @Override
      protected SSLEngine engineCreateSSLEngine() {
        return context.createSSLEngine();
      }

      @Override
      protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
          throws KeyManagementException {
        throw new KeyManagementException("the context is initialized");
      }

      @Override
      protected SSLSocketFactory engineGetSocketFactory() {
        return context.getSocketFactory();
      }

      @Override
      protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return context.getServerSocketFactory();
      }

      @Override
      protected SSLSessionContext engineGetServerSessionContext() {
        return context.getServerSessionContext();
      }

      @Override
      protected SSLSessionContext engineGetClientSessionContext() {
        return context.getClientSessionContext();
      }

      @Override
      protected SSLParameters engineGetDefaultSSLParameters() {
        return context.getDefaultSSLParameters();
      }

      @Override
      protected SSLParameters engineGetSupportedSSLParameters() {
        return context.getSupportedSSLParameters();
      }
    }
  }
}
