package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These addresses are only parsed. */
final class ProviderUrlsTest {
  private static final String ACCOUNT = "0123456789abcdef".repeat(2);

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
      https://eu-west-1.console.aws.amazon.com/s3/buckets/vault?region=eu-west-1&prefix=etcd%2Fmy+prod/&tab=objects s3://vault/etcd/my%20prod
      https://my.vault.s3.eu-west-1.amazonaws.com/prod/ s3://my.vault/prod?region=eu-west-1
      https://s3.amazonaws.com/vault/prod?X-Amz-Signature=secret s3://vault/prod
      arn:aws:s3:::vault/prod s3://vault/prod
      https://ID.r2.cloudflarestorage.com/vault s3://vault?endpoint=https://ID.r2.cloudflarestorage.com&region=auto
      https://dash.cloudflare.com/ID/r2/default/buckets/vault/settings s3://vault?endpoint=https://ID.r2.cloudflarestorage.com&region=auto
      https://dash.cloudflare.com/ID/r2/eu/buckets/vault s3://vault?endpoint=https://ID.eu.r2.cloudflarestorage.com&region=auto
      https://s3.us-west-004.backblazeb2.com s3://BUCKET?endpoint=https://s3.us-west-004.backblazeb2.com&region=us-west-004&conditional-writes=false
      https://vault.fsn1.your-objectstorage.com s3://vault?endpoint=https://fsn1.your-objectstorage.com&region=fsn1
      https://vault.nyc3.cdn.digitaloceanspaces.com/prod s3://vault/prod?endpoint=https://nyc3.digitaloceanspaces.com
      https://cloud.digitalocean.com/spaces/vault?i=1&path=prod%2F s3://vault/prod?endpoint=https://REGION.digitaloceanspaces.com
      https://console.cloud.google.com/storage/browser/vault/prod;tab=objects?project=p s3://vault/prod?endpoint=https://storage.googleapis.com
      gs://vault/prod s3://vault/prod?endpoint=https://storage.googleapis.com
      https://vault.oss-cn-beijing.aliyuncs.com s3://vault?endpoint=https://oss-cn-beijing.aliyuncs.com&region=oss-cn-beijing
      https://firm.blob.core.windows.net/vault/prod?sig=secret azure://vault/prod?account=firm
      """)
  void printsAddressThatUrlMeans(String url, String address) {
    String meant = address.replace("ID", ACCOUNT);

    assertThatThrownBy(() -> ObjectStores.check(url.replace("ID", ACCOUNT)))
        .hasMessageNotContaining("secret")
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.hint()).isEqualTo("did you mean '" + meant + "'"));
    ObjectStores.check(meant);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://vault.s3.amazonaws.com.example.test/a",
        "https://key:secret@s3.amazonaws.com/vault"
      })
  void suggestsNothingForOtherUrl(String url) {
    assertThat(ProviderUrls.toAddress(url)).isEmpty();
  }

  @Test
  void neverSuggestsShellSyntax() {
    Random random = new Random(1);
    List<String> pieces =
        List.of("a", "/", "'", "$1", "\\", "?prefix=", "&", "%2F", "\n", "#", "`", "${host}");
    for (int i = 0; i < 2_000; i++) {
      String url =
          "gs://vault"
              + random
                  .ints(5, 0, pieces.size())
                  .mapToObj(pieces::get)
                  .collect(Collectors.joining());
      assertThat(ProviderUrls.toAddress(url).orElse(""))
          .as(url)
          .doesNotContain("'", "$", "\\", "\n", "`");
    }
  }
}
