package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.KeyNames;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ServiceLogin;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StoreAddress;
import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Addresses with {@code minio://}: any S3 server, through MinIO's client. */
@NullMarked
public final class MinioBackend implements StorageBackend {
  private static final KeyNames OWN_KEYS =
      new KeyNames("MINIO_ACCESS_KEY", List.of("MINIO_SECRET_KEY"));
  private static final KeyNames OLD_KEYS =
      new KeyNames("AWS_ACCESS_KEY", List.of("AWS_SECRET_KEY"));

  @Override
  public String scheme() {
    return "minio";
  }

  @Override
  public List<String> examples() {
    return List.of("minio://host:port/bucket/prefix");
  }

  @Override
  public StoreAddress parse(String address) {
    return new S3Address(BucketAddress.ofMinio(address), S3Address.Library.MINIO);
  }

  @Override
  public KeyNames keyNames() {
    return S3Backend.KEYS;
  }

  /** The client takes the keys in the variables of the operator's pod. */
  @Override
  public boolean takesMachineIdentity() {
    return true;
  }

  /** As in the client, MinIO's own variables come first. */
  @Override
  public Optional<ObjectStoreCredentials> lastingKeys(Map<String, String> variables) {
    return OWN_KEYS.find(variables).or(() -> new S3Backend().lastingKeys(variables));
  }

  @Override
  public ServiceLogin serviceLogin(Map<String, String> variables) {
    Optional<ObjectStoreCredentials> keys =
        lastingKeys(variables)
            .or(() -> OLD_KEYS.find(variables).filter(any -> !isSession(variables)));
    String hint =
        "set "
            + S3Backend.KEYS
            + " to lasting keys, without AWS_SESSION_TOKEN; for a profile or a role, use an s3:// address";
    if (keys.isEmpty()) {
      throw isSession(variables)
          ? ServiceLogin.expires("the session in AWS_SESSION_TOKEN", hint)
          : new InvalidConfigException("no credentials were found for the agent", hint);
    }
    return ServiceLogin.ofVariables(keys.get());
  }

  private static boolean isSession(Map<String, String> variables) {
    return S3Backend.first(variables, "AWS_SESSION_TOKEN").isPresent();
  }

  @Override
  public List<String> variableGroups() {
    return List.of(S3Backend.LOGIN_VARIABLES);
  }
}
