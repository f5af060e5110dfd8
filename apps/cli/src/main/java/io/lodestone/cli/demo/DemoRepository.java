package io.lodestone.cli.demo;

import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.S3Server;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A repository of the demo, and its keys if it is in a bucket. */
@NullMarked
record DemoRepository(String kind, String address, Optional<ObjectStoreCredentials> keys) {
  static DemoRepository inDirectory(Path directory) {
    return new DemoRepository("file", "file:" + directory, Optional.empty());
  }

  static DemoRepository inBucket(S3Server s3, String prefix) {
    return new DemoRepository(
        "s3",
        "s3://%s/%s?endpoint=%s&path-style=true&region=us-east-1"
            .formatted(s3.bucket(), prefix, s3.endpoint()),
        Optional.of(new ObjectStoreCredentials(s3.accessKey(), s3.secretKey())));
  }

  ObjectStore open() {
    return keys.isPresent() ? ObjectStores.open(address, keys.get()) : ObjectStores.open(address);
  }

  /** The variables for commands that use the repository. */
  Map<String, String> environment() {
    return keys.map(
            known ->
                Map.of(
                    "AWS_ACCESS_KEY_ID",
                    known.accessKey(),
                    "AWS_SECRET_ACCESS_KEY",
                    known.secretKey(),
                    "AWS_EC2_METADATA_DISABLED",
                    "true"))
        .orElse(Map.of());
  }
}
