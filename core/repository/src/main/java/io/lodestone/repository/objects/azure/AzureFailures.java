package io.lodestone.repository.objects.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpResponse;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.ServerFailures;
import java.util.Objects;

/**
 * Turns error responses of Azure Blob Storage into exceptions with a hint. Only status and error
 * code are passed on: the body of a refusal can repeat parts of a signature.
 */
final class AzureFailures {
  private static final HttpHeaderName CODE = HttpHeaderName.fromString("x-ms-error-code");

  private AzureFailures() {}

  static String code(HttpResponse response) {
    return Objects.requireNonNullElse(response.getHeaderValue(CODE), "");
  }

  /** Whether the container exists, and the blob does not. */
  static boolean isMissing(HttpResponse response) {
    return response.getStatusCode() == 404 && code(response).equals("BlobNotFound");
  }

  /** Azure gives each refusal an error code. */
  static boolean isForeignRefusal(HttpResponse response) {
    return response.getStatusCode() == 403 && code(response).isEmpty();
  }

  static boolean isAlreadyExists(HttpResponse response) {
    return code(response).equals("BlobAlreadyExists") || code(response).equals("ConditionNotMet");
  }

  static LodestoneException refused(String action, HttpResponse response) {
    int status = response.getStatusCode();
    String code = code(response);
    String message = ("cannot " + action + ": the server answered " + status + " " + code).strip();
    boolean passes =
        ServerFailures.isTransientServerError(status)
            || status < 300
            || status == 408
            || status == 429
            || code.equals("Md5Mismatch");
    return passes
        ? ServerFailures.temporary(message, status, code, null)
        : new RefusedStoreException(
            message, ServerFailures.hintForProxy(status).orElseGet(() -> hint(status, code)), null);
  }

  private static String hint(int status, String code) {
    return switch (code) {
      case "ContainerNotFound" -> "create the container, or correct its name";
      case "BlobArchived" ->
          "the blob was moved to the archive tier: rehydrate it, and exempt this prefix from the"
              + " account's lifecycle rule";
      case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold" ->
          "an immutability policy or a legal hold forbids this, so backups can be neither compacted"
              + " nor expired; use a container without one, and protect it with blob versioning and"
              + " soft delete";
      default ->
          status == 401 || status == 403
              ? "check the account, its key and this machine's clock; a signature must not have"
                  + " expired, and needs the permissions rcwdl"
              : "look the code up in the documentation of Azure Blob Storage";
    };
  }
}
