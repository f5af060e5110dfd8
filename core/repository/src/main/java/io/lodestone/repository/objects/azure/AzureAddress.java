package io.lodestone.repository.objects.azure;

import io.lodestone.repository.objects.AddressOptions;
import io.lodestone.repository.objects.AddressText;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.StoreAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * The address of a repository in a container of Azure Blob Storage.
 *
 * @param prefix put before every object's name: empty, or ending with a slash
 * @param account the storage account; empty if the credentials name it
 * @param endpoint the account's URL; empty for that in Azure's public cloud
 * @param caFile PEM file with the certificates that may have signed the server's
 */
record AzureAddress(
    String container,
    String prefix,
    Optional<String> account,
    Optional<URI> endpoint,
    Optional<Path> caFile)
    implements StoreAddress {
  static final Pattern ACCOUNT = Pattern.compile("[a-z0-9]{3,24}");

  private static final String HINT =
      "use azure://container/prefix?account=NAME; the key or signature belongs in"
          + " AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, never in the address";
  private static final Set<String> OPTIONS = Set.of("account", "endpoint", "cacert");
  private static final Pattern CONTAINER = Pattern.compile("(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*");

  /** Parses {@code azure://container/prefix?account=NAME&endpoint=URL&cacert=FILE}. */
  static AzureAddress parse(String text) {
    AddressText parts = new AddressText(text, HINT);
    AddressOptions options = parts.options(OPTIONS);
    if (!CONTAINER.matcher(parts.authority()).matches()) {
      throw parts.invalid("a container name must be 3 to 63 lowercase letters, digits and hyphens");
    }
    Optional<String> account = options.text("account");
    if (account.isPresent() && !ACCOUNT.matcher(account.get()).matches()) {
      throw parts.invalid("an account name must be 3 to 24 lowercase letters and digits");
    }
    Optional<URI> endpoint = options.text("endpoint").map(parts::endpoint);
    if (endpoint.filter(url -> url.getRawQuery() != null || url.getHost() == null).isPresent()) {
      throw parts.invalid("its endpoint must look like https://host:port, without a signature");
    }
    return new AzureAddress(
        parts.authority(), parts.prefix(parts.path()), account, endpoint, options.path("cacert"));
  }

  @Override
  public IntFunction<ObjectStore> clients(Optional<ObjectStoreCredentials> credentials) {
    AzureAccount owner = AzureAccount.of(this, credentials, ClientEnvironment.variables());
    return pageKeys -> new AzureObjectStore(this, owner, pageKeys);
  }

  @Override
  public boolean namesOtherAccount(Optional<StoreAddress> known) {
    Optional<AzureAddress> here =
        known.filter(AzureAddress.class::isInstance).map(AzureAddress.class::cast);
    return (account.isPresent() && !account.equals(here.flatMap(AzureAddress::account)))
        || (endpoint.isPresent() && !endpoint.equals(here.flatMap(AzureAddress::endpoint)));
  }
}
