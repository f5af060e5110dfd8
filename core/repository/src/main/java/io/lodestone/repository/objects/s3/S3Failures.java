package io.lodestone.repository.objects.s3;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.ServerFailures;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Turns error responses of an S3 server into exceptions, with a hint for the user. Both S3 clients
 * use it. S3's error code decides before the HTTP status does, since one status can stand for
 * temporary and for permanent failures. For example, a 400 can mean that the connection was slow,
 * and a 501 that the server will never do what was asked. Never shows secrets.
 *
 * <p>The codes are those of Amazon S3's API reference, "Error responses", and those of the services
 * that issue credentials.
 */
final class S3Failures {
  static final int FORBIDDEN = 403;
  static final int NOT_FOUND = 404;
  static final int PRECONDITION_FAILED = 412;

  /** The request was signed for another region than the bucket's. */
  static final String OTHER_REGION = "AuthorizationHeaderMalformed";

  static final String SET_KEYS = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

  /** The statuses with which Amazon refuses a request that went to another region. */
  private static final Set<Integer> WRONG_REGION = Set.of(301, 307, 400);

  private static final int CONFLICT = 409;
  private static final int REDIRECTION = 300;
  private static final int TEMPORARY_REDIRECT = 307;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int REQUEST_TIMEOUT = 408;

  /** Error codes after which the same request may succeed later, whatever the status. */
  private static final Set<String> TRY_AGAIN =
      Set.of(
          // The request did not arrive completely.
          "RequestTimeout",
          "RequestTimeoutException",
          "ConnectionClosedByRequester",
          "IncompleteBody",
          "BadDigest",
          "XAmzContentSHA256Mismatch",
          "XAmzContentChecksumMismatch",
          // Another client was changing the object or the bucket.
          "OperationAborted",
          "ConditionalRequestConflict",
          "PriorRequestNotComplete",
          // The server is overloaded, or has a failure of its own.
          "SlowDown",
          "Busy",
          "RequestLimitExceeded",
          "BandwidthLimitExceeded",
          "TooManyRequests",
          "TooManyRequestsException",
          "ServiceUnavailable",
          "InternalError",
          "TemporaryRedirect",
          // This machine's clock may be wrong after a pause, until it is set.
          "RequestTimeTooSkewed",
          "RequestExpired",
          "RequestInTheFuture",
          // Codes of services that issue credentials: the old token is about to be renewed.
          "IDPCommunicationError",
          "ExpiredTokenException");

  /**
   * Error codes after which the server will refuse the same request again, although the status
   * suggests otherwise.
   */
  private static final Set<String> GIVE_UP =
      Set.of("NotImplemented", "InvalidBucketState", "BucketNotEmpty", "MethodNotAllowed");

  private S3Failures() {}

  /** Whether an answer has a header that only an object store sends, such as its request's id. */
  static boolean isFromStore(Set<String> headers) {
    return headers.stream()
        .anyMatch(name -> name.matches("(?i)x-(amzn?|oss|cos|goog|guploader)-.*"));
  }

  private static boolean isTransient(int status, String code) {
    if (TRY_AGAIN.contains(code) || code.contains("Throttl")) {
      return true;
    }
    return !GIVE_UP.contains(code)
        && (ServerFailures.isTransientServerError(status)
            || status < REDIRECTION
            || status == TEMPORARY_REDIRECT
            || status == TOO_MANY_REQUESTS
            || status == REQUEST_TIMEOUT
            || (status == CONFLICT && !isLastingConflict(code)));
  }

  /** Whether a 409 concerns a lock or a name. Other conflicts are with concurrent requests. */
  private static boolean isLastingConflict(String code) {
    return code.contains("Immutable")
        || code.startsWith("ObjectLocked")
        || code.startsWith("ExistingObjectIs");
  }

  /**
   * The failure to throw for an error response of the server.
   *
   * @param action what was tried, for example {@code read log/1 of s3://bucket}
   * @param code S3's error code, empty if there was none
   */
  static LodestoneException refused(String action, int status, String code, Exception cause) {
    String message = ("cannot " + action + ": the server answered " + status + " " + code).strip();
    boolean notImplemented = status == NOT_IMPLEMENTED || code.equals("NotImplemented");
    return isTransient(status, code)
        ? ServerFailures.temporary(message, status, code, cause)
        : new RefusedStoreException(
            message,
            notImplemented
                ? hintForMissingFeature(action)
                : ServerFailures.hintForProxy(status)
                    .orElseGet(() -> hint(code, status) + hintForUpload(action, code)),
            cause,
            notImplemented);
  }

  /**
   * The region that the headers of a refusal name as the bucket's, if its status is one that a
   * wrong region causes.
   */
  static Optional<String> bucketRegion(int status, Function<String, Optional<String>> headers) {
    return headers
        .apply("x-amz-bucket-region")
        .filter(region -> WRONG_REGION.contains(status) && region.matches("[a-z0-9-]+"));
  }

  static LodestoneException otherRegion(String action, String region, Exception cause) {
    return new RefusedStoreException(
        "cannot " + action + ": the bucket is in the region " + region,
        "correct region=NAME in the address, or omit it",
        cause);
  }

  static LodestoneException noCredentials(String action, String hint, Exception cause) {
    return new RefusedStoreException(
        "cannot " + action + ": no credentials were found", hint, cause);
  }

  private static String hintForUpload(String action, String code) {
    return code.equals("AccessDenied") && action.matches("(?s)(create|write) .*")
        ? ". If the bucket's policy demands encryption, add sse-kms-key-id=ARN or sse=s3 to the"
            + " address; with a KMS key, also allow kms:GenerateDataKey"
        : "";
  }

  /** Only a create has the condition that ballots can replace. */
  private static String hintForMissingFeature(String action) {
    return action.startsWith("create ")
        ? "this server lacks conditional writes (If-None-Match), which prevent concurrent"
            + " writers; add conditional-writes=false to the address to use ballots instead,"
            + " or dialect=oss if it is Alibaba OSS under another name. If the address has"
            + " sse, the server may lack a key service instead"
        : "this server does not support that request; upgrade it, or use another store. If the address has sse, the server may lack a key service";
  }

  private static String hint(String code, int status) {
    return switch (code) {
      case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded" ->
          "raise the bucket's quota, or expire backups with a shorter retention";
      case "NoSuchBucket" -> "create the bucket, or correct its name";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidSecurity" ->
          "check the access key and the secret key";
      case "ExpiredToken", "TokenRefreshRequired" ->
          "these credentials have expired: get new ones, and reload them";
      case "AccessDenied" ->
          "check the keys, and that they can list, read, write and delete in this bucket";
      case "PermanentRedirect", OTHER_REGION, "IllegalLocationConstraintException" ->
          "add the bucket's region to the address: region=NAME";
      case "PublicEndpointForbidden" ->
          "this account cannot use the public endpoint of OSS. In the bucket's region, use"
              + " endpoint=https://oss-REGION-internal.aliyuncs.com. Elsewhere, bind a domain such"
              + " as backups.example.com to the bucket, and write"
              + " s3://backups/PREFIX?endpoint=https://example.com&path-style=false&dialect=oss";
      case "InvalidObjectState" ->
          "the object was moved to an archive tier: restore it there, and exempt this"
              + " prefix from the bucket's lifecycle rule";
      default ->
          status == 403
              ? "check the keys, and that they can list, read, write and delete in this bucket"
              : "look the code up in the server's documentation";
    };
  }
}
