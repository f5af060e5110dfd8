package io.lodestone.repository.objects.azure;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.http.policy.AddHeadersPolicy;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import com.google.common.io.BaseEncoding;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.FallbackProxySelector;
import io.lodestone.tls.MachineTrust;
import io.lodestone.tls.TlsContexts;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.TrustManager;

/** Keeps the SDK's client of a container, and replaces it when the secret changes. Thread-safe. */
final class AzureClients {
  /** The first version in which a listing can begin at a name. */
  static final BlobServiceVersion VERSION = BlobServiceVersion.V2026_02_06;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(60);

  /** The JDK counts the upload of the body into the wait for the response. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  private static final RequestRetryOptions RETRIES =
      new RequestRetryOptions(
          RetryPolicyType.EXPONENTIAL,
          5,
          null,
          Duration.ofMillis(100),
          Duration.ofMillis(800),
          null);

  private final AzureAddress address;
  private final AzureAccount account;
  private final FallbackProxySelector proxies =
      new FallbackProxySelector(ClientEnvironment.variables());
  private final HttpClient http;
  private String secret;
  private BlobContainerClient client;

  AzureClients(AzureAddress address, AzureAccount account) {
    this.address = address;
    this.account = account;
    this.http = http(address, proxies);
    this.secret = account.secret().value();
    this.client = build(secret);
  }

  synchronized BlobContainerClient current() {
    String now = account.secret().value();
    if (!now.equals(secret)) {
      client = build(now);
      secret = now;
    }
    return client;
  }

  boolean usesProxy() {
    return proxies.usesProxy(URI.create(account.endpoint()));
  }

  private BlobContainerClient build(String keyOrSignature) {
    BlobContainerClientBuilder builder =
        new BlobContainerClientBuilder()
            .endpoint(account.endpoint())
            .containerName(address.container())
            .serviceVersion(VERSION)
            .httpClient(http)
            .retryOptions(RETRIES);
    proxies
        .authorization(URI.create(account.endpoint()))
        .map(login -> new HttpHeaders().set(HttpHeaderName.PROXY_AUTHORIZATION, login))
        .ifPresent(login -> builder.addPolicy(new AddHeadersPolicy(login)));
    if (AzureAccount.isSignature(keyOrSignature)) {
      return builder.sasToken(keyOrSignature).buildClient();
    }
    if (!BaseEncoding.base64().canDecode(keyOrSignature)) {
      throw AzureAccount.unusable(
          "the secret is neither an account key nor a shared access signature",
          "a key is in Base64; a signature looks like sv=...&sig=...");
    }
    return builder
        .credential(new StorageSharedKeyCredential(account.name(), keyOrSignature))
        .buildClient();
  }

  private static HttpClient http(AzureAddress address, FallbackProxySelector proxies) {
    TrustManager trust =
        MachineTrust.forBucket(address.caFile(), ClientEnvironment.variables()::get);
    var jdk =
        java.net.http.HttpClient.newBuilder()
            .sslContext(TlsContexts.of(Optional.empty(), trust))
            .proxy(proxies);
    return new JdkHttpClientBuilder(jdk)
        .connectionTimeout(CONNECT_TIMEOUT)
        .writeTimeout(TRANSFER_TIMEOUT)
        .readTimeout(TRANSFER_TIMEOUT)
        .responseTimeout(RESPONSE_TIMEOUT)
        .build();
  }
}
