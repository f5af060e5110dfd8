package io.lodestone.repository.objects.s3;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.AddressOptions;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * How an S3 server is asked to encrypt the objects that it stores.
 *
 * @param algorithm {@code AES256} (SSE-S3) or {@code aws:kms} (SSE-KMS)
 * @param kmsKeyId empty for the service's own key, which on Amazon is {@code aws/s3}
 * @param bucketKey whether S3 may reuse a data key, instead of calling KMS for each object
 */
record ServerSideEncryption(String algorithm, Optional<String> kmsKeyId, boolean bucketKey) {
  private static final String KMS = "aws:kms";

  /** Reads {@code sse=s3|kms} and {@code sse-kms-key-id=ID}, which implies {@code kms}. */
  static Optional<ServerSideEncryption> of(AddressOptions options) {
    Optional<String> key = options.text("sse-kms-key-id");
    Optional<String> algorithm =
        options.text("sse").map(ServerSideEncryption::algorithm).or(() -> key.map(any -> KMS));
    if (key.isPresent() && !algorithm.orElseThrow().equals(KMS)) {
      throw new LodestoneException(
          "option sse-kms-key-id of the repository address cannot be used with sse=s3",
          "write sse=kms, or omit the key");
    }
    if (key.filter(id -> !id.matches("[!-~]+")).isPresent()) {
      throw new LodestoneException(
          "option sse-kms-key-id of the repository address contains an invalid character",
          "use the key's ID, alias or ARN");
    }
    boolean bucketKey = options.isOn("sse-bucket-key", true);
    return algorithm.map(
        named -> new ServerSideEncryption(named, key, bucketKey && named.equals(KMS)));
  }

  private static String algorithm(String written) {
    return switch (written.toLowerCase(Locale.ROOT)) {
      case "s3", "aes256" -> "AES256";
      case "kms", KMS -> KMS;
      default ->
          throw new LodestoneException(
              "option sse of the repository address has an unknown value", "use s3 or kms");
    };
  }

  /** Whether the server is asked for a key service, and left to choose the key. */
  boolean usesDefaultKmsKey() {
    return algorithm.equals(KMS) && kmsKeyId.isEmpty();
  }

  Map<String, String> headers() {
    Map<String, String> headers = new HashMap<>();
    headers.put("x-amz-server-side-encryption", algorithm);
    kmsKeyId.ifPresent(id -> headers.put("x-amz-server-side-encryption-aws-kms-key-id", id));
    if (bucketKey) {
      headers.put("x-amz-server-side-encryption-bucket-key-enabled", "true");
    }
    return headers;
  }
}
