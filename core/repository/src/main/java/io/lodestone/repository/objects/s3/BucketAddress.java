package io.lodestone.repository.objects.s3;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.AddressOptions;
import io.lodestone.repository.objects.AddressText;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The address of a repository in an S3 bucket, parsed from a URI.
 *
 * @param prefix put before every object's name: empty, or ending with a slash
 * @param endpoint address of the S3 server; empty for AWS itself
 * @param pathStyle true if the bucket is part of the URL's path, false if it is part of the host
 *     name
 * @param dialect how the service is asked to create an object only if its name is free
 * @param caFile PEM file with the certificates that may have signed the server's; empty for those
 *     of the JDK
 * @param conditionalWrites false if the user has chosen ballots instead
 * @param asOf the time at which a versioned bucket is read; empty for the present
 */
record BucketAddress(
    String bucket,
    String prefix,
    Optional<URI> endpoint,
    Optional<String> region,
    boolean pathStyle,
    S3Dialect dialect,
    Optional<Path> caFile,
    boolean conditionalWrites,
    Optional<ServerSideEncryption> encryption,
    Optional<Instant> asOf) {
  private static final Set<String> S3_OPTIONS =
      Set.of(
          "endpoint",
          "region",
          "path-style",
          "dialect",
          "cacert",
          "conditional-writes",
          "sse",
          "sse-kms-key-id",
          "sse-bucket-key",
          "as-of");
  private static final Set<String> MINIO_OPTIONS =
      Set.of(
          "tls",
          "region",
          "dialect",
          "cacert",
          "conditional-writes",
          "sse",
          "sse-kms-key-id",
          "sse-bucket-key",
          "as-of");

  /** The end of the names of S3's directory buckets (S3 Express One Zone). */
  private static final String DIRECTORY_BUCKET = "--x-s3";

  private static final String HINT =
      "use /path, s3://bucket/prefix?endpoint=https://host:port or"
          + " minio://host:port/bucket/prefix; keys belong in AWS_ACCESS_KEY_ID and"
          + " AWS_SECRET_ACCESS_KEY, never in the address";

  /**
   * Excludes the colon and the at sign: if there is one, somebody has put credentials before the
   * bucket.
   */
  private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9._-]+");

  BucketAddress {
    if (dialect == S3Dialect.GCS && asOf.isPresent()) {
      throw new LodestoneException(
          "a bucket of Google Cloud Storage cannot be read as it was at another time",
          "restore its noncurrent versions with Google's tools, or use a second repository");
    }
    if (dialect == S3Dialect.GCS
        && encryption.filter(ServerSideEncryption::usesDefaultKmsKey).isPresent()) {
      throw new LodestoneException(
          "Google Cloud Storage has no sse=kms without a key",
          "add sse-kms-key-id=projects/.../cryptoKeys/NAME, or omit sse to use the bucket's default key");
    }
  }

  /** Parses {@code s3://bucket/prefix?endpoint=...&region=...&path-style=true&cacert=FILE}. */
  static BucketAddress ofS3(String text) {
    AddressText parts = new AddressText(text, HINT);
    AddressOptions options = parts.options(S3_OPTIONS);
    if (parts.authority().isEmpty()) {
      throw parts.invalid("it has no bucket");
    }
    if (!BUCKET.matcher(parts.authority()).matches()) {
      throw parts.invalid("its bucket name is invalid");
    }
    Optional<URI> endpoint = options.text("endpoint").map(parts::endpoint);
    if (parts.authority().endsWith(DIRECTORY_BUCKET)) {
      throw new LodestoneException(
          parts.authority() + " is a directory bucket, which does not list objects in order",
          "use a general purpose bucket: a repository depends on ordered listings");
    }
    S3Dialect dialect = S3Dialect.of(endpoint, options.text("dialect"));
    boolean inHost = dialect.wantsBucketInHost() && endpoint.filter(dialect::isAt).isPresent();
    return new BucketAddress(
        parts.authority(),
        parts.prefix(parts.path()),
        endpoint,
        options.text("region"),
        options.isOn("path-style", endpoint.isPresent() && !inHost),
        dialect,
        options.path("cacert"),
        options.isOn("conditional-writes", true),
        ServerSideEncryption.of(options),
        options.pastTime("as-of"));
  }

  /**
   * Parses {@code minio://host:port/bucket/prefix?tls=true|false&region=...&cacert=FILE}; TLS is
   * the default.
   */
  static BucketAddress ofMinio(String text) {
    AddressText parts = new AddressText(text, HINT);
    AddressOptions options = parts.options(MINIO_OPTIONS);
    String path = parts.path().replaceFirst("^/+", "");
    int slash = path.indexOf('/');
    String bucket = slash < 0 ? path : path.substring(0, slash);
    if (parts.authority().isEmpty() || bucket.isEmpty()) {
      throw parts.invalid("it must have a host and a bucket");
    }
    if (!BUCKET.matcher(bucket).matches()) {
      throw parts.invalid("its bucket name is invalid");
    }
    String scheme = options.isOn("tls", true) ? "https://" : "http://";
    URI endpoint = parts.endpoint(scheme + parts.authority());
    S3Dialect dialect = S3Dialect.of(Optional.of(endpoint), options.text("dialect"));
    if (dialect == S3Dialect.GCS) {
      throw parts.invalid("Google Cloud Storage needs s3://, not minio://");
    }
    return new BucketAddress(
        bucket,
        slash < 0 ? "" : parts.prefix(path.substring(slash)),
        Optional.of(endpoint),
        options.text("region"),
        !(dialect.wantsBucketInHost() && dialect.isAt(endpoint)),
        dialect,
        options.path("cacert"),
        options.isOn("conditional-writes", true),
        ServerSideEncryption.of(options),
        options.pastTime("as-of"));
  }

  /** {@link #prefix} as it has to be written in an address. */
  String writtenPrefix() {
    return AddressText.written(prefix);
  }
}
