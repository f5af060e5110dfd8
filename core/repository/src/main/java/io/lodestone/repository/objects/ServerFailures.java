package io.lodestone.repository.objects;

import com.google.common.base.Throwables;
import io.lodestone.settings.HttpProxy;
import java.net.HttpURLConnection;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Explains the failures that all object stores with an HTTP interface have in common. */
public final class ServerFailures {
  private static final int TEMPORARY_REDIRECT = 307;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int SERVICE_UNAVAILABLE = 503;
  private static final int VERSION_NOT_SUPPORTED = 505;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** The messages of OkHttp and of the JDK's client, which have no exception class for it. */
  private static final Pattern REFUSED_TUNNEL =
      Pattern.compile("(?:response code for CONNECT|Tunnel failed, got): ([0-9]{3})");

  private static final String PROXY_HINT =
      "allow the store's host in the proxy of HTTPS_PROXY or HTTP_PROXY; or bypass it, by adding the host or its network to NO_PROXY";

  private ServerFailures() {}

  /** The failure to throw for a 403 that came through a proxy, and has no mark of the store. */
  public static RefusedStoreException refusedByProxy(String action, Throwable cause) {
    return new RefusedStoreException(
        "cannot "
            + action
            + ": the answer 403 seems to come from the proxy, and not from the store",
        PROXY_HINT,
        cause);
  }

  /**
   * The failure to throw for an error response after which the same request may succeed.
   *
   * @param code the store's error code, empty if there was none
   */
  public static UnreachableStoreException temporary(
      String message, int status, String code, Throwable cause) {
    return new UnreachableStoreException(message, hintToWait(code, status), cause, status);
  }

  /** The hint for a refusal that does not come from the store's own rules, if this is one. */
  public static Optional<String> hintForProxy(int status) {
    return switch (status) {
      case HttpURLConnection.HTTP_PROXY_AUTH -> Optional.of(HttpProxy.LOGIN_HINT);
      case HttpURLConnection.HTTP_ENTITY_TOO_LARGE ->
          Optional.of(
              "the store, or a proxy or ingress before it, limits the size of uploads: allow 32 MiB."
                  + " For nginx, set client_max_body_size; for its ingress, the annotation"
                  + " nginx.ingress.kubernetes.io/proxy-body-size");
      default -> Optional.empty();
    };
  }

  /** Whether the status says that the server is too busy, or limits the rate of requests. */
  public static boolean isOverload(int status) {
    return status == SERVICE_UNAVAILABLE || status == TOO_MANY_REQUESTS;
  }

  /** Whether the status is a 5xx, other than those for a feature that the server lacks. */
  public static boolean isTransientServerError(int status) {
    return status >= SERVER_ERROR && status != NOT_IMPLEMENTED && status != VERSION_NOT_SUPPORTED;
  }

  /**
   * The failure to throw if no answer came.
   *
   * @param withoutTls how the address is written for a server without TLS
   */
  public static UnreachableStoreException unreachable(
      String action, String withoutTls, Exception cause) {
    List<Throwable> causes = Throwables.getCausalChain(cause);
    if (causes.stream().anyMatch(ServerFailures::isPlainHttp)) {
      return new UnreachableStoreException(
          "cannot " + action + ": the server does not speak TLS",
          "if it serves plain HTTP, " + withoutTls,
          cause);
    }
    if (causes.stream().anyMatch(ServerFailures::isRefusedProxyLogin)) {
      return new UnreachableStoreException(
          "cannot " + action + ": the proxy wants a valid login", HttpProxy.LOGIN_HINT, cause);
    }
    Optional<String> tunnel =
        causes.stream()
            .flatMap(
                failure -> REFUSED_TUNNEL.matcher(String.valueOf(failure.getMessage())).results())
            .map(refusal -> refusal.group(1))
            .findFirst();
    if (tunnel.isPresent()) {
      return new UnreachableStoreException(
          "cannot " + action + ": the proxy answered " + tunnel.get(), PROXY_HINT, cause);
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
  private static String hintToWait(String code, int status) {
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
}
