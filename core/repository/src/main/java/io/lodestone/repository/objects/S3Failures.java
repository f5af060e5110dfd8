package io.lodestone.repository.objects;

import com.google.common.base.Throwables;
import io.lodestone.api.LodestoneException;
import io.lodestone.settings.HttpProxy;
import java.net.HttpURLConnection;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLException;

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
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int VERSION_NOT_SUPPORTED = 505;
  private static final int INSUFFICIENT_STORAGE = 507;
  private static final int SERVICE_UNAVAILABLE = 503;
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

  /** Whether the status says that the server is too busy, or limits the rate of requests. */
  static boolean isOverload(int status) {
    return status == SERVICE_UNAVAILABLE || status == TOO_MANY_REQUESTS;
  }

  private static boolean isTransient(int status, String code) {
    if (TRY_AGAIN.contains(code) || code.contains("Throttl")) {
      return true;
    }
    return !GIVE_UP.contains(code)
        && (isTransientServerError(status)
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

  /** Whether the status is a 5xx, other than those for a feature that the server lacks. */
  static boolean isTransientServerError(int status) {
    return status >= SERVER_ERROR && status != NOT_IMPLEMENTED && status != VERSION_NOT_SUPPORTED;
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
        ? new UnreachableStoreException(message, hintToWait(code, status), cause, status)
        : new RefusedStoreException(
            message,
            notImplemented ? hintForMissingFeature(action) : hint(code, status),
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

  /**
   * @param withoutTls how the address is written for a server without TLS
   */
  static UnreachableStoreException unreachable(String action, String withoutTls, Exception cause) {
    List<Throwable> causes = Throwables.getCausalChain(cause);
    if (causes.stream().anyMatch(S3Failures::isPlainHttp)) {
      return new UnreachableStoreException(
          "cannot " + action + ": the server does not speak TLS",
          "if it serves plain HTTP, " + withoutTls,
          cause);
    }
    if (causes.stream().anyMatch(S3Failures::isRefusedProxyLogin)) {
      return new UnreachableStoreException(
          "cannot " + action + ": the proxy wants a valid login", HttpProxy.LOGIN_HINT, cause);
    }
    return new UnreachableStoreException(
        "cannot " + action + ": the server does not answer (" + cause.getMessage() + ")",
        causes.stream().anyMatch(CertificateException.class::isInstance)
            ? "check the server's certificate; for a private CA, add cacert=FILE to the address"
            : "check the endpoint, the network, and whether the server uses TLS",
        cause);
  }

  /** MinIO's client has only messages for it: one with TLS, and one without. */
  private static boolean isRefusedProxyLogin(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    return message.contains("Failed to authenticate with proxy")
        || message.contains("Response code: 407");
  }

  /** The JDK has two messages, and no exception class, for an answer that is not a TLS record. */
  private static boolean isPlainHttp(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage())
            .toLowerCase(Locale.ROOT)
            .contains("unrecognized ssl message");
  }

  /** Advises waiting only if the server says that it is busy. Any other failure may last. */
  static String hintToWait(String code, int status) {
    return switch (code) {
      case "RequestTimeTooSkewed", "RequestExpired", "RequestInTheFuture" ->
          "correct this machine's clock";
      case "BadDigest", "Md5Mismatch", "XAmzContentSHA256Mismatch", "XAmzContentChecksumMismatch" ->
          "the upload did not match its checksum; check for a proxy that changes requests, or use https";
      case "OperationAborted", "ConditionalRequestConflict", "PriorRequestNotComplete" ->
          "another request was changing the same object: wait, and try again";
      default -> hintForStatus(status);
    };
  }

  private static String hintForStatus(int status) {
    if (isOverload(status)) {
      return "the store is overloaded, or limits the rate of requests: wait, and try again";
    }
    if (status == INSUFFICIENT_STORAGE) {
      return "free up space in the store, then try again";
    }
    return status <= TEMPORARY_REDIRECT
        ? "check that the endpoint is the store's API, and not its console or a login page"
        : "if this repeats, look for the cause in the logs of the server and of any proxy before it";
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
    if (status == HttpURLConnection.HTTP_PROXY_AUTH) {
      return HttpProxy.LOGIN_HINT;
    }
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
