package io.lodestone.repository.objects.s3;

import com.google.common.collect.ImmutableList;
import io.lodestone.api.LodestoneException;
import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The HTTP header that asks an S3 service to create an object only if its name is free. Some
 * services that are compatible with S3 have a header of their own for this, and refuse or ignore
 * S3's.
 */
enum S3Dialect {
  /** The dialect of Amazon, and of most other services. */
  S3("If-None-Match", "*"),

  /**
   * Alibaba Cloud OSS. The header has no effect in a bucket that keeps versions, or once did:
   * agents find that out when they start.
   */
  OSS("x-oss-forbid-overwrite", "true", "aliyuncs.com"),

  /** Tencent Cloud COS. Its header has no effect with versions either. */
  COS("x-cos-forbid-overwrite", "true", "myqcloud.com", "tencentcos.cn"),

  /** Google Cloud Storage by its XML API, which {@link GoogleHttpClient} speaks. */
  GCS("x-goog-if-generation-match", "0", "storage.googleapis.com");

  private static final int CONFLICT = 409;

  private final String header;
  private final String value;
  private final ImmutableList<String> domains;

  S3Dialect(String header, String value, String... domains) {
    this.header = header;
    this.value = value;
    this.domains = ImmutableList.copyOf(domains);
  }

  /**
   * The dialect of the service at {@code endpoint}, unless the address names one.
   *
   * @param named {@code s3}, {@code oss}, {@code cos} or {@code gcs}
   */
  static S3Dialect of(Optional<URI> endpoint, Optional<String> named) {
    if (named.isPresent()) {
      return Arrays.stream(values())
          .filter(dialect -> dialect.name().equalsIgnoreCase(named.get()))
          .findFirst()
          .orElseThrow(
              () ->
                  new LodestoneException(
                      "the repository address has an unknown dialect",
                      "use s3, oss (Alibaba), cos (Tencent) or gcs (Google)"));
    }
    return Arrays.stream(values())
        .filter(dialect -> endpoint.isPresent() && dialect.isAt(endpoint.get()))
        .findFirst()
        .orElse(S3);
  }

  /** Whether {@code endpoint} is one of the service's own hosts. */
  boolean isAt(URI endpoint) {
    String host = String.valueOf(endpoint.getHost()).toLowerCase(Locale.ROOT);
    return domains.stream().anyMatch(name -> host.equals(name) || host.endsWith("." + name));
  }

  /** Whether the service expects the bucket in the host's name, and refuses it in the path. */
  boolean wantsBucketInHost() {
    return this == OSS || this == COS;
  }

  /** Headers for each read. Without this one, OSS ignores a range that ends beyond the object. */
  Map<String, String> readHeaders() {
    return this == OSS ? Map.of("x-oss-range-behavior", "standard") : Map.of();
  }

  String header() {
    return header;
  }

  String value() {
    return value;
  }

  /** Whether this refusal says that an object of that name exists. */
  static boolean isAlreadyExists(int status, String code) {
    return status == S3Failures.PRECONDITION_FAILED
        || (status == CONFLICT && code.equals("FileAlreadyExists"));
  }
}
