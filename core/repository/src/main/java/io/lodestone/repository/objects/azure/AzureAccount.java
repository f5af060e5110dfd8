package io.lodestone.repository.objects.azure;

import com.google.common.base.Splitter;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.tls.ReloadingSecret;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A storage account, and the secret that opens it. Only the given credentials and the variables of
 * Azure's command line are looked at; no identity service is asked.
 *
 * @param endpoint the account's URL, without a slash at its end
 * @param secret an account key, or a shared access signature (SAS)
 */
record AzureAccount(String name, String endpoint, ReloadingSecret secret) {
  private static final String PUBLIC_CLOUD = "core.windows.net";
  private static final Pattern SIGNATURE = Pattern.compile("(^|[?&])sig=");
  private static final Pattern URL = Pattern.compile("https?://[A-Za-z0-9.:\\[\\]/-]+");

  private static final String SET_VARIABLES =
      "set AZURE_STORAGE_ACCOUNT, and AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN; or"
          + " AZURE_STORAGE_CONNECTION_STRING";

  /** What one source of credentials says. */
  private record Source(
      Optional<String> account, Optional<ReloadingSecret> secret, Map<String, String> connection) {}

  /**
   * @param credentials the account's name as access key, and its key or a SAS as secret key
   */
  static AzureAccount of(
      AzureAddress address,
      Optional<ObjectStoreCredentials> credentials,
      Map<String, String> environment) {
    Source source =
        credentials
            .map(
                keys ->
                    new Source(Optional.of(keys.accessKey()), Optional.of(keys.secret()), Map.of()))
            .orElseGet(() -> fromVariables(environment));
    String name = name(address, source);
    ReloadingSecret secret =
        source.secret().orElseThrow(() -> unusable("no credentials were found", SET_VARIABLES));
    String endpoint =
        address
            .endpoint()
            .map(Object::toString)
            .orElseGet(() -> endpoint(name, source.connection()));
    return new AzureAccount(name, endpoint.replaceFirst("/+$", ""), secret);
  }

  static boolean isSignature(String secret) {
    return SIGNATURE.matcher(secret).find();
  }

  /** The key or signature that a client would take from these variables. */
  static Optional<String> secretIn(Map<String, String> environment) {
    return fromVariables(environment).secret().map(ReloadingSecret::value);
  }

  boolean isInPublicCloud() {
    return endpoint.equals(endpoint(name, Map.of()));
  }

  private static Source fromVariables(Map<String, String> environment) {
    Optional<String> text = first(environment, "AZURE_STORAGE_CONNECTION_STRING");
    if (text.isEmpty()) {
      return new Source(
          first(environment, "AZURE_STORAGE_ACCOUNT"),
          first(environment, "AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN")
              .map(ReloadingSecret::fixed),
          Map.of());
    }
    Map<String, String> connection = connection(text.get());
    return new Source(
        first(connection, "accountname"),
        first(connection, "accountkey", "sharedaccesssignature").map(ReloadingSecret::fixed),
        connection);
  }

  /** Parses {@code Name=value;Name=value}, with the names in lower case. */
  private static Map<String, String> connection(String text) {
    Map<String, String> settings = new HashMap<>();
    for (String setting : Splitter.on(';').trimResults().omitEmptyStrings().split(text)) {
      List<String> parts = Splitter.on('=').limit(2).trimResults().splitToList(setting);
      if (parts.size() < 2) {
        throw unusable(
            "AZURE_STORAGE_CONNECTION_STRING has a part that is not Name=value",
            "copy it again from the account's access keys");
      }
      settings.put(parts.get(0).toLowerCase(Locale.ROOT), parts.get(1));
    }
    return settings;
  }

  private static String name(AzureAddress address, Source source) {
    if (source
        .account()
        .filter(name -> !AzureAddress.ACCOUNT.matcher(name).matches())
        .isPresent()) {
      throw unusable(
          "the account in the credentials is not 3 to 24 lowercase letters and digits",
          "use the account name as the access key, and its key or a signature as the secret key");
    }
    String name =
        address
            .account()
            .or(source::account)
            .orElseThrow(
                () ->
                    unusable(
                        "no account is specified",
                        "add account=NAME to the address, or " + SET_VARIABLES));
    if (!source.account().orElse(name).equals(name)) {
      throw unusable(
          "the address is for the account "
              + name
              + ", but the credentials are for "
              + source.account().get(),
          "correct one of them");
    }
    return name;
  }

  private static String endpoint(String name, Map<String, String> connection) {
    String url =
        first(connection, "blobendpoint")
            .orElse(
                first(connection, "defaultendpointsprotocol").orElse("https")
                    + "://"
                    + name
                    + ".blob."
                    + first(connection, "endpointsuffix").orElse(PUBLIC_CLOUD));
    if (!URL.matcher(url).matches()) {
      throw unusable(
          "the endpoint in AZURE_STORAGE_CONNECTION_STRING does not look like https://host:port",
          "copy it again from the account's access keys");
    }
    return url;
  }

  private static Optional<String> first(Map<String, String> values, String... names) {
    return Arrays.stream(names)
        .map(name -> values.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  static RefusedStoreException unusable(String reason, String hint) {
    return new RefusedStoreException("cannot use Azure Blob Storage: " + reason, hint, null);
  }
}
