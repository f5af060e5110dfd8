package io.lodestone.repository.objects.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.repository.objects.ServiceLogin;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AzureBackendTest {
  private final AzureBackend backend = new AzureBackend();

  private static Map<String, String> signatureUntil(LocalDate end) {
    return Map.of(
        "AZURE_STORAGE_ACCOUNT",
        "account",
        "AZURE_STORAGE_SAS_TOKEN",
        "sv=2026-02-06&se=" + end + "T00%3A00Z&sig=hidden");
  }

  @Test
  void refusesSignatureThatEndsSoon() {
    Map<String, String> shell = signatureUntil(LocalDate.now(ZoneOffset.UTC).plusDays(2));

    assertThatThrownBy(() -> backend.serviceLogin(shell))
        .hasMessageContaining("it expires")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void namesEndOfLongSignatureAndKeepsItsVariable() {
    Map<String, String> shell = signatureUntil(LocalDate.of(2999, 1, 2));

    ServiceLogin login = backend.serviceLogin(shell);

    assertThat(login.description()).contains("2999-01-02");
    assertThat(login.keys().map(backend::asVariables)).hasValue(shell);
  }

  @Test
  void givesConnectionStringToService() {
    Map<String, String> shell =
        Map.of("AZURE_STORAGE_CONNECTION_STRING", "AccountName=account;AccountKey=a2V5");

    assertThat(backend.serviceLogin(shell).variables()).isEqualTo(shell);
  }
}
