package io.lodestone.repository.objects;

import com.azure.core.http.HttpClient;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import com.google.common.io.BaseEncoding;
import io.lodestone.tls.ReloadingTrustManager;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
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
  private final HttpClient http;
  private String secret;
  private BlobContainerClient client;

  AzureClients(AzureAddress address, AzureAccount account) {
    this.address = address;
    this.account = account;
    this.http = http(address);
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

  private BlobContainerClient build(String keyOrSignature) {
    BlobContainerClientBuilder builder =
        new BlobContainerClientBuilder()
            .endpoint(account.endpoint())
            .containerName(address.container())
            .serviceVersion(VERSION)
            .httpClient(http)
            .retryOptions(RETRIES);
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

  private static HttpClient http(AzureAddress address) {
    var jdk = java.net.http.HttpClient.newBuilder();
    address.caFile().map(AzureClients::trusting).ifPresent(jdk::sslContext);
    return new JdkHttpClientBuilder(jdk)
        .connectionTimeout(CONNECT_TIMEOUT)
        .writeTimeout(TRANSFER_TIMEOUT)
        .readTimeout(TRANSFER_TIMEOUT)
        .responseTimeout(RESPONSE_TIMEOUT)
        .build();
  }

  private static SSLContext trusting(Path caFile) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new ReloadingTrustManager(caFile)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }
}
