package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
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

  /**
   * The name of an object in S3 has at most 1,024 bytes, and the part after the prefix up to 200.
   */
  private static final int MAX_PREFIX_BYTES = 800;

  private static final Pattern ENDPOINT =
      Pattern.compile("([A-Za-z0-9._-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?");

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
    Parts parts = Parts.of(text);
    AddressOptions options = options(text, parts, S3_OPTIONS);
    if (parts.authority.isEmpty()) {
      throw bad(text, "it has no bucket");
    }
    if (!BUCKET.matcher(parts.authority).matches()) {
      throw bad(text, "its bucket name is invalid");
    }
    Optional<URI> endpoint = options.text("endpoint").map(value -> endpoint(text, value));
    if (parts.authority.endsWith(DIRECTORY_BUCKET)) {
      throw new LodestoneException(
          parts.authority + " is a directory bucket, which does not list objects in order",
          "use a general purpose bucket: a repository depends on ordered listings");
    }
    S3Dialect dialect = S3Dialect.of(endpoint, options.text("dialect"));
    boolean inHost = dialect.wantsBucketInHost() && endpoint.filter(dialect::isAt).isPresent();
    return new BucketAddress(
        parts.authority,
        prefix(text, parts.path),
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
    Parts parts = Parts.of(text);
    AddressOptions options = options(text, parts, MINIO_OPTIONS);
    String path = parts.path.replaceFirst("^/+", "");
    int slash = path.indexOf('/');
    String bucket = slash < 0 ? path : path.substring(0, slash);
    if (parts.authority.isEmpty() || bucket.isEmpty()) {
      throw bad(text, "it must have a host and a bucket");
    }
    if (!BUCKET.matcher(bucket).matches()) {
      throw bad(text, "its bucket name is invalid");
    }
    String scheme = options.isOn("tls", true) ? "https://" : "http://";
    URI endpoint = endpoint(text, scheme + parts.authority);
    S3Dialect dialect = S3Dialect.of(Optional.of(endpoint), options.text("dialect"));
    if (dialect == S3Dialect.GCS) {
      throw bad(text, "Google Cloud Storage needs s3://, not minio://");
    }
    return new BucketAddress(
        bucket,
        slash < 0 ? "" : prefix(text, path.substring(slash)),
        Optional.of(endpoint),
        options.text("region"),
        !(dialect.wantsBucketInHost() && dialect.isAt(endpoint)),
        dialect,
        options.path("cacert"),
        options.isOn("conditional-writes", true),
        ServerSideEncryption.of(options),
        options.pastTime("as-of"));
  }

  static URI endpoint(String text, String value) {
    try {
      URI endpoint = new URI(value);
      String scheme = String.valueOf(endpoint.getScheme()).toLowerCase(Locale.ROOT);
      if (scheme.matches("https?")
          && ENDPOINT.matcher(String.valueOf(endpoint.getRawAuthority())).matches()) {
        return URI.create(scheme + ":" + endpoint.getRawSchemeSpecificPart());
      }
    } catch (URISyntaxException e) {
      throw bad(text, "its endpoint must look like https://host:port");
    }
    throw bad(text, "its endpoint must look like https://host:port");
  }

  /** Accepts all names of folders, except those that clients or servers would read differently. */
  static String prefix(String text, String path) {
    String trimmed = path.replaceAll("^/+|/+$", "");
    if (trimmed.isEmpty()) {
      return "";
    }
    for (String folder : trimmed.split("/", -1)) {
      if (folder.isEmpty() || folder.equals(".") || folder.equals("..")) {
        throw bad(text, "a folder in it is called '" + folder + "'");
      }
    }
    if (trimmed.codePoints().anyMatch(Character::isISOControl)) {
      throw bad(text, "it has a control character");
    }
    if (trimmed.getBytes(UTF_8).length > MAX_PREFIX_BYTES) {
      throw bad(text, "it is too long");
    }
    return trimmed + "/";
  }

  /**
   * {@code scheme://authority/path?options}. Not parsed by {@link URI}, since that refuses blanks,
   * which names of folders may have.
   */
  record Parts(String authority, String path, String options) {
    static Parts of(String text) {
      if (text.contains("#")) {
        throw bad(text, "it has a '#', which ends an address; write %23 if a name has one");
      }
      String behindScheme = text.strip().substring(text.strip().indexOf("://") + 3);
      int question = behindScheme.indexOf('?');
      String place = question < 0 ? behindScheme : behindScheme.substring(0, question);
      int slash = place.indexOf('/');
      return new Parts(
          slash < 0 ? place : place.substring(0, slash),
          slash < 0 ? "" : decoded(text, place.substring(slash)),
          question < 0 ? "" : behindScheme.substring(question + 1));
    }

    /** Decodes {@code %2F} and the like; a plus sign stays a plus sign. */
    private static String decoded(String text, String part) {
      try {
        return URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
      } catch (IllegalArgumentException e) {
        throw bad(text, "it has a '%' that does not start an escape; write %25 if a name has one");
      }
    }
  }

  static AddressOptions options(String text, Parts parts, Set<String> known) {
    return AddressOptions.parse(parts.options, known, value -> Parts.decoded(text, value));
  }

  /** {@link #prefix} as it has to be written in an address. */
  String writtenPrefix() {
    return written(prefix);
  }

  static String written(String prefix) {
    return prefix.replace("%", "%25").replace("#", "%23").replace("?", "%3F");
  }

  private static LodestoneException bad(String text, String reason) {
    if (text.strip().startsWith(ObjectStores.AZURE)) {
      return AzureAddress.bad(text, reason);
    }
    return new LodestoneException(
        "invalid repository address " + RedactedAddresses.address(text) + ": " + reason,
        "use /path, s3://bucket/prefix?endpoint=https://host:port or"
            + " minio://host:port/bucket/prefix; keys belong in AWS_ACCESS_KEY_ID and"
            + " AWS_SECRET_ACCESS_KEY, never in the address");
  }
}
