package io.lodestone.repository.objects.azure;

import io.lodestone.repository.objects.KeyNames;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StoreAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Addresses with {@code azure://}: containers of Azure Blob Storage. */
@NullMarked
public final class AzureBackend implements StorageBackend {
  private static final String ACCOUNT = "AZURE_STORAGE_ACCOUNT";
  private static final String KEY = "AZURE_STORAGE_KEY";
  private static final String SIGNATURE = "AZURE_STORAGE_SAS_TOKEN";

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

  @Override
  public List<String> variableGroups() {
    return List.of("AZURE_STORAGE_(KEY|SAS_TOKEN|CONNECTION_STRING)");
  }
}
