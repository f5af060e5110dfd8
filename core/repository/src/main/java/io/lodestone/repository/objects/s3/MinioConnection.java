package io.lodestone.repository.objects.s3;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.FallbackProxySelector;
import io.lodestone.settings.HttpProxy;
import io.lodestone.tls.MachineTrust;
import io.lodestone.tls.TlsContexts;
import io.minio.ByteBuffer;
import io.minio.Checksum;
import io.minio.Http;
import io.minio.MinioAsyncClient;
import io.minio.MinioClient;
import io.minio.PutObjectAPIArgs;
import io.minio.PutObjectArgs;
import io.minio.credentials.Provider;
import io.minio.errors.MinioException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.net.ssl.X509TrustManager;
import okhttp3.Connection;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.jspecify.annotations.NullMarked;

/**
 * MinIO's clients for one server and region. Its usual client holds two more copies of an object
 * while it uploads it, so uploads use the lower level, which only the asynchronous client offers.
 * Thread-safe.
 */
@NullMarked
final class MinioConnection {
  private static final long CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final long TRANSFER_TIMEOUT_MILLIS = 60_000;

  private final FallbackProxySelector proxies =
      new FallbackProxySelector(ClientEnvironment.variables());
  private final URI server;
  private final MinioClient client;
  private final MinioAsyncClient uploads;

  /**
   * @param region without one, the clients request the bucket's from the server, which not every
   *     user may do
   */
  MinioConnection(BucketAddress address, Provider provider, Optional<String> region) {
    server = address.endpoint().orElseThrow();
    String endpoint = server.toString();
    OkHttpClient http = http(address, proxies);
    MinioClient.Builder usual =
        MinioClient.builder()
            .endpoint(endpoint)
            .credentialsProvider(provider)
            .httpClient(http, true);
    MinioAsyncClient.Builder asynchronous =
        MinioAsyncClient.builder()
            .endpoint(endpoint)
            .credentialsProvider(provider)
            .httpClient(http, false);
    region.ifPresent(usual::region);
    region.ifPresent(asynchronous::region);
    client = usual.build();
    uploads = asynchronous.build();
    if (!address.pathStyle()) {
      client.enableVirtualStyleEndpoint();
      uploads.enableVirtualStyleEndpoint();
    }
    client.setTimeout(CONNECT_TIMEOUT_MILLIS, TRANSFER_TIMEOUT_MILLIS, TRANSFER_TIMEOUT_MILLIS);
    uploads.setTimeout(CONNECT_TIMEOUT_MILLIS, TRANSFER_TIMEOUT_MILLIS, TRANSFER_TIMEOUT_MILLIS);
  }

  /**
   * Has the settings of MinIO's default client, and replaces it. That one takes seconds to read the
   * certificates of {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR}, even if none is needed.
   */
  private static OkHttpClient http(BucketAddress address, FallbackProxySelector proxies) {
    Map<String, String> environment = ClientEnvironment.variables();
    X509TrustManager trust = MachineTrust.forBucket(address.caFile(), environment::get);
    return new OkHttpClient.Builder()
        .protocols(List.of(Protocol.HTTP_1_1))
        .addInterceptor(new Http.StatusRetryInterceptor())
        .sslSocketFactory(TlsContexts.of(Optional.empty(), trust).getSocketFactory(), trust)
        .proxySelector(proxies)
        .proxyAuthenticator(
            (route, challenge) ->
                challenge.request().isHttps()
                    ? withLogin(challenge.request(), proxies).orElse(null)
                    : null)
        .addNetworkInterceptor(
            chain ->
                chain.proceed(
                    isReadByProxy(chain)
                        ? withLogin(chain.request(), proxies).orElse(chain.request())
                        : chain.request()))
        .build();
  }

  /** Without TLS there is no CONNECT, so each request has to log in. */
  private static boolean isReadByProxy(Interceptor.Chain chain) {
    Connection connection = chain.connection();
    return !chain.request().isHttps()
        && connection != null
        && connection.route().proxy().type() == Proxy.Type.HTTP;
  }

  /** Empty if there is no login, or if the proxy has rejected it already. */
  private static Optional<Request> withLogin(Request request, FallbackProxySelector proxies) {
    return proxies
        .authorization(request.url().uri())
        .filter(login -> request.header(HttpProxy.LOGIN_HEADER) == null)
        .map(login -> request.newBuilder().header(HttpProxy.LOGIN_HEADER, login).build());
  }

  boolean usesProxy() {
    return proxies.usesProxy(server);
  }

  /** For all requests but uploads. */
  MinioClient client() {
    return client;
  }

  /**
   * Uploads an object by one request, with its CRC-32C.
   *
   * @param request has the object's place and headers, and no content
   */
  void put(PutObjectArgs.Builder request, ByteString bytes) throws MinioException {
    ByteBuffer content = new Content(bytes);
    Map<Checksum.Algorithm, Checksum.Hasher> crc =
        Checksum.newHasherMap(new Checksum.Algorithm[] {Checksum.Algorithm.CRC32C});
    Checksum.update(crc, content);
    PutObjectArgs empty = request.data(new byte[0], 0).build();
    try {
      var unused =
          uploads
              .putObject(
                  new PutObjectAPIArgs(
                      empty,
                      content,
                      Http.DEFAULT_MEDIA_TYPE,
                      Checksum.makeHeaders(crc, false, false)))
              .join();
    } catch (CompletionException e) {
      uploads.throwMinioException(e);
    }
  }

  /** Also ends the threads and connections of the uploads, which share them. */
  void close() throws Exception {
    client.close();
  }

  /** Bytes that exist already, as the buffer that MinIO's client sends piece by piece. */
  private static final class Content extends ByteBuffer {
    private final ByteString bytes;

    Content(ByteString bytes) {
      super(bytes.size());
      this.bytes = bytes;
    }

    @Override
    public long length() {
      return bytes.size();
    }

    @Override
    public InputStream inputStream() {
      return bytes.newInput();
    }
  }
}
