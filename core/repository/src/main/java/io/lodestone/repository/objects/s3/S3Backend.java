package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.KeyNames;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ServiceLogin;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StoreAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Addresses with {@code s3://}: Amazon S3 and compatible services, through the AWS SDK. */
@NullMarked
public final class S3Backend implements StorageBackend {
  static final KeyNames KEYS = new KeyNames("AWS_ACCESS_KEY_ID", List.of("AWS_SECRET_ACCESS_KEY"));
  static final String LOGIN_VARIABLES =
      "(AWS|MINIO)_(ACCESS_KEY|SECRET|SESSION_TOKEN|PROFILE|ROLE_|WEB_IDENTITY).*";

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public List<String> examples() {
    return List.of("s3://bucket/prefix", "s3://bucket/prefix?endpoint=https://host:port");
  }

  @Override
  public StoreAddress parse(String address) {
    return new S3Address(BucketAddress.ofS3(address), S3Address.Library.AWS_SDK);
  }

  @Override
  public KeyNames keyNames() {
    return KEYS;
  }

  @Override
  public boolean takesMachineIdentity() {
    return true;
  }

  @Override
  public Optional<ObjectStoreCredentials> lastingKeys(Map<String, String> variables) {
    return KEYS.find(variables).filter(any -> first(variables, "AWS_SESSION_TOKEN").isEmpty());
  }

  /** Java takes its user's home from the system's list of users, as the service's Java will. */
  @Override
  public ServiceLogin serviceLogin(Map<String, String> variables) {
    return new AwsServiceLogin(variables, Path.of(System.getProperty("user.home"))).find();
  }

  @Override
  public List<String> variableGroups() {
    return List.of(LOGIN_VARIABLES, "AWS_ENDPOINT_URL(_S3)?");
  }

  @Override
  public String withDefaults(String address, Map<String, String> variables) {
    return withDefault(
        withDefault(address, "region", first(variables, "AWS_REGION", "AWS_DEFAULT_REGION")),
        "endpoint",
        endpointIn(variables));
  }

  static Optional<String> endpointIn(Map<String, String> variables) {
    return first(variables, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
  }

  /** The value of the first of these variables that is set. */
  static Optional<String> first(Map<String, String> variables, String... names) {
    return Stream.of(names)
        .map(name -> variables.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  private static String withDefault(String address, String option, Optional<String> value) {
    return value.isEmpty() || address.matches(".*[?&]" + option + "=.*")
        ? address
        : address + (address.contains("?") ? "&" : "?") + option + "=" + value.get();
  }
}
