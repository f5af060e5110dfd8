package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.KeyNames;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StoreAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Addresses with {@code minio://}: any S3 server, through MinIO's client. */
@NullMarked
public final class MinioBackend implements StorageBackend {
  private static final KeyNames OWN_KEYS =
      new KeyNames("MINIO_ACCESS_KEY", List.of("MINIO_SECRET_KEY"));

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
  public List<String> variableGroups() {
    return List.of(S3Backend.LOGIN_VARIABLES);
  }
}
