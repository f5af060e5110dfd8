package io.lodestone.operator.client;

import io.lodestone.backup.config.SettingsLocation;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A bucket's address and credentials, as pods need them. Pods have neither this shell's variables
 * nor its files, so region and endpoint move into the address, and a private CA into the Secret.
 * Immutable; prints without secrets.
 *
 * @param credentials the values for the Secret; empty if the shell has no long-lived keys
 */
public record BucketAccess(String address, Map<String, String> credentials) {
  private static final Pattern CA_OPTION = Pattern.compile("(?<=[?&])cacert=([^&]*)&?");

  public static BucketAccess of(String given, SettingsLocation shell) throws IOException {
    if (!ObjectStores.isRemote(given)) {
      throw new InvalidConfigException(
          "the operator cannot reach the folder " + given,
          "use an s3://, minio:// or azure:// address");
    }
    Matcher option = CA_OPTION.matcher(given.strip());
    Optional<String> authority =
        option.find()
            ? Optional.of(URLDecoder.decode(option.group(1), StandardCharsets.UTF_8))
            : shell.variable("AWS_CA_BUNDLE");
    String address = option.replaceFirst("").replaceFirst("[?&]$", "");
    if (address.startsWith("s3://")) {
      address =
          withDefault(
              address,
              "region",
              shell.variable("AWS_REGION").or(() -> shell.variable("AWS_DEFAULT_REGION")));
      address =
          withDefault(
              address,
              "endpoint",
              shell.variable("AWS_ENDPOINT_URL_S3").or(() -> shell.variable("AWS_ENDPOINT_URL")));
    }
    ObjectStores.check(address);
    Map<String, String> values = new TreeMap<>(keys(address, shell).orElse(Map.of()));
    if (!values.isEmpty() && authority.isPresent()) {
      values.put("ca.crt", TextFile.read(FilePaths.parse(authority.get())));
    }
    return new BucketAccess(address, Map.copyOf(values));
  }

  private static String withDefault(String address, String option, Optional<String> value) {
    return value.isEmpty() || address.matches(".*[?&]" + option + "=.*")
        ? address
        : address + (address.contains("?") ? "&" : "?") + option + "=" + value.get().strip();
  }

  private static Optional<Map<String, String>> keys(String address, SettingsLocation shell) {
    if (address.startsWith("azure://")) {
      return pair(shell, "AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_KEY")
          .or(() -> pair(shell, "AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_SAS_TOKEN"));
    }
    return pair(shell, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
        .filter(any -> shell.variable("AWS_SESSION_TOKEN").isEmpty());
  }

  private static Optional<Map<String, String>> pair(
      SettingsLocation shell, String id, String secret) {
    return shell
        .variable(id)
        .flatMap(
            first ->
                shell
                    .variable(secret)
                    .map(second -> Map.of(id, first.strip(), secret, second.strip())));
  }

  /** Returns the address without its options. */
  String location() {
    return address.replaceFirst("/*(\\?.*)?$", "");
  }

  @Override
  public String toString() {
    return address;
  }
}
