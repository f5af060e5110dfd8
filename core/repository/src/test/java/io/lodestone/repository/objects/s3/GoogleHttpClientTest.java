package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

final class GoogleHttpClientTest {
  /** The expected signature was computed by another program, from Google's description. */
  @Test
  void aRequestIsTranslatedAndSignedAnew() {
    Clock noon = Clock.fixed(Instant.parse("2026-12-24T12:00:00Z"), ZoneOffset.UTC);
    SdkHttpRequest amazons =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .uri(URI.create("https://storage.googleapis.com/backups/a%20b/1"))
            .putRawQueryParameter("x-id", "PutObject")
            .putHeader("Host", "storage.googleapis.com")
            .putHeader("If-None-Match", "*")
            .putHeader("x-amz-date", "20261224T120000Z")
            .putHeader("x-amz-checksum-crc32", "AAAAAA==")
            .putHeader("amz-sdk-request", "attempt=1")
            .putHeader("Authorization", "AWS4-HMAC-SHA256 ...")
            .build();
    try (GoogleHttpClient client =
        new GoogleHttpClient(
            Apache5HttpClient.create(),
            StaticCredentialsProvider.create(AwsBasicCredentials.create("GOOG1E", "secret")),
            noon)) {
      SdkHttpRequest googles =
          client.translated(
              amazons, Optional.of(ContentStreamProvider.fromUtf8String("some bytes")));
      assertThat(googles.headers().keySet())
          .containsExactlyInAnyOrder(
              "Host",
              "x-goog-if-generation-match",
              "Content-MD5",
              "x-goog-date",
              "x-goog-content-sha256",
              "Authorization");
      assertThat(googles.rawQueryParameters()).isEmpty();
      assertThat(googles.firstMatchingHeader("Authorization"))
          .hasValue(
              "GOOG4-HMAC-SHA256 Credential=GOOG1E/20261224/auto/storage/goog4_request,"
                  + " SignedHeaders=host;x-goog-content-sha256;x-goog-date;x-goog-if-generation-match,"
                  + " Signature=3161d61e84348433774888a7d9c271a0d3226804b150c0c5807d10b5e179b653");
    }
  }
}
