package io.lodestone.repository.objects.azure;

import com.google.common.collect.Maps;
import io.lodestone.repository.objects.KeyNames;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ServiceLogin;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StoreAddress;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Addresses with {@code azure://}: containers of Azure Blob Storage. */
@NullMarked
public final class AzureBackend implements StorageBackend {
  private static final String ACCOUNT = "AZURE_STORAGE_ACCOUNT";
  private static final String KEY = "AZURE_STORAGE_KEY";
  private static final String SIGNATURE = "AZURE_STORAGE_SAS_TOKEN";
  private static final String SECRETS = "AZURE_STORAGE_(KEY|SAS_TOKEN|CONNECTION_STRING)";
  private static final Pattern EXPIRY = Pattern.compile("(?:^|[?&])se=(\\d{4}-\\d\\d-\\d\\d)");

  /** A signature that a person has delegated lasts for seven days at most. */
  private static final int SHORT_DAYS = 8;

  @Override
  public String scheme() {
    return "azure";
  }

  @Override
  public List<String> examples() {
    return List.of("azure://container/prefix");
  }

  @Override
  public StoreAddress parse(String address) {
    return AzureAddress.parse(address);
  }

  @Override
  public KeyNames keyNames() {
    return new KeyNames(ACCOUNT, List.of(KEY, SIGNATURE));
  }

  @Override
  public Map<String, String> asVariables(ObjectStoreCredentials keys) {
    String secret = keys.secretKey();
    return Map.of(
        ACCOUNT, keys.accessKey(), AzureAccount.isSignature(secret) ? SIGNATURE : KEY, secret);
  }

  /** A connection string, or a secret whose account is in the address, stays in its variable. */
  @Override
  public ServiceLogin serviceLogin(Map<String, String> variables) {
    Optional<ObjectStoreCredentials> keys = lastingKeys(variables);
    Map<String, String> kept =
        keys.isPresent() ? Map.of() : Maps.filterKeys(variables, name -> name.matches(SECRETS));
    Optional<LocalDate> end =
        keys.map(ObjectStoreCredentials::secretKey)
            .or(() -> AzureAccount.secretIn(variables))
            .flatMap(AzureBackend::expiry);
    if (end.filter(LocalDate.now(ZoneOffset.UTC).plusDays(SHORT_DAYS)::isAfter).isPresent()) {
      throw ServiceLogin.expires(
          "a signature that ends on " + end.get(),
          "set " + KEY + " instead, or use a signature that lasts for months");
    }
    return new ServiceLogin(
        keys,
        kept,
        end.map(day -> "a signature, which you must replace before " + day)
            .orElse("the secret in the environment"));
  }

  /** Empty for an account key, and for a signature whose end is in a stored access policy. */
  private static Optional<LocalDate> expiry(String secret) {
    try {
      return EXPIRY.matcher(secret).results().findFirst().map(end -> LocalDate.parse(end.group(1)));
    } catch (DateTimeParseException e) {
      throw AzureAccount.unusable("the end of the signature is not a date", "copy it again");
    }
  }

  @Override
  public List<String> variableGroups() {
    return List.of(SECRETS);
  }
}
