package io.lodestone.repository.objects.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStores;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses and credentials of Azure. Nothing here makes a client. */
final class AzureAddressTest {
  private static final String CONNECTION = "AZURE_STORAGE_CONNECTION_STRING";

  @Test
  void theEndpointFollowsFromTheAccount() {
    assertThat(
            account("azure://backups?account=acme", Map.of("AZURE_STORAGE_SAS_TOKEN", "sig=x"))
                .endpoint())
        .isEqualTo("https://acme.blob.core.windows.net");
    String china = "AccountName=acme;AccountKey=a2V5;EndpointSuffix=core.chinacloudapi.cn";
    assertThat(account("azure://backups/prod", Map.of(CONNECTION, china)).endpoint())
        .isEqualTo("https://acme.blob.core.chinacloudapi.cn");
  }

  @Test
  void anAddressThatABucketHoldsCannotLeadToAnotherAccount() {
    String here = "azure://backups/prod/?account=acme";
    assertThat(ObjectStores.namesOtherAccount("azure://copies", here)).isFalse();
    assertThat(ObjectStores.namesOtherAccount("azure://copies?account=acme", here)).isFalse();
    assertThat(ObjectStores.namesOtherAccount("azure://copies?account=other", here)).isTrue();
    assertThat(ObjectStores.namesOtherAccount("azure://copies?account=acme", "s3://b/")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "azure://acme.blob.core.windows.net/backups, AccountKey=SECRET, a container name",
    "azure://backups?sig=SECRET, AccountKey=SECRET, unknown option",
    "azure://backups?endpoint=https://host?sig=SECRET, AccountKey=SECRET, without a signature",
    "azure://backups, AccountKey=SECRET, no account is specified",
    "azure://backups, AccountName=acme, no credentials were found",
    "azure://backups, AccountName=SECRET;AccountKey=acme, 3 to 24 lowercase letters",
    "azure://backups, SECRET, not Name=value",
    "azure://backups?account=other, AccountName=acme;AccountKey=SECRET, the credentials are for acme",
    "azure://backups, AccountName=acme;AccountKey=a;BlobEndpoint=https://h?sig=SECRET, does not look"
  })
  void aMistakeIsNamedWithoutTheSecret(String address, String connection, String message) {
    assertThatThrownBy(() -> account(address, Map.of(CONNECTION, connection)))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("SECRET");
  }

  @Test
  void anyTextIsUnderstoodOrRefusedWithAHint() {
    List<String> pieces =
        List.of(
            "backups",
            "/",
            "?",
            "&",
            "=",
            ";",
            "%",
            "#",
            "..",
            " ",
            "account=",
            "acme",
            "endpoint=",
            "https://",
            ":",
            "AccountName=",
            "AccountKey=",
            "BlobEndpoint=");
    Random random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      String address = "azure://backups" + some(pieces, random);
      String connection = "AccountName=acme;AccountKey=a;" + some(pieces, random);
      try {
        assertThat(account(address, Map.of(CONNECTION, connection)).endpoint())
            .startsWith("http")
            .doesNotContain("?");
      } catch (LodestoneException e) {
        assertThat(e.hint()).as("%s with %s", address, connection).isNotEmpty();
      }
    }
  }

  private static String some(List<String> pieces, Random random) {
    return random
        .ints(random.nextInt(6), 0, pieces.size())
        .mapToObj(pieces::get)
        .collect(Collectors.joining());
  }

  private static AzureAccount account(String address, Map<String, String> environment) {
    return AzureAccount.of(AzureAddress.parse(address), Optional.empty(), environment);
  }
}
