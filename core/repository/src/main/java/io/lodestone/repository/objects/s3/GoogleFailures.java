package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.RefusedStoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Explains the refusals of Google Cloud Storage. Its message is often only "Access denied", and the
 * reason is in an element {@code Details}, which the AWS SDK ignores. Stateless.
 */
@NullMarked
final class GoogleFailures implements ExecutionInterceptor {
  private static final int LONGEST_ERROR_BYTES = 64 << 10;
  private static final String ROLE =
      "give the service account roles/storage.objectUser on this bucket";
  private static final String SCOPE = "the access scope storage-rw or cloud-platform";

  /** Moves the details of an error to the end of its message. */
  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    if (context.httpResponse().isSuccessful() || context.responseBody().isEmpty()) {
      return context.responseBody();
    }
    try (InputStream body = context.responseBody().get()) {
      String error =
          new String(body.readNBytes(LONGEST_ERROR_BYTES), UTF_8)
              .replaceFirst("</Message>\\s*<Details>([^<]*)</Details>", " $1</Message>");
      return Optional.of(new ByteArrayInputStream(error.getBytes(UTF_8)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read an error response", e);
    }
  }

  /**
   * @param byToken whether the login was a token, and not an HMAC key
   */
  static LodestoneException refused(String action, S3Exception refusal, boolean byToken) {
    String code = S3ObjectStore.code(refusal);
    LodestoneException general = S3Failures.refused(action, refusal.statusCode(), code, refusal);
    if (!(general instanceof RefusedStoreException lasting)) {
      return general;
    }
    Optional<String> details =
        Optional.ofNullable(refusal.awsErrorDetails())
            .map(AwsErrorDetails::errorMessage)
            .filter(any -> !code.isEmpty());
    // An answer to HEAD has no body, and so no code.
    boolean isDenied =
        refusal.statusCode() == S3Failures.FORBIDDEN
            && (code.equals("AccessDenied") || (byToken && code.isEmpty()));
    return new RefusedStoreException(
        general.getMessage() + details.map(text -> ": " + text).orElse(""),
        isDenied ? hint(details.orElse(""), byToken) : general.hint(),
        refusal,
        lasting.isNotImplemented());
  }

  private static String hint(String details, boolean byToken) {
    if (details.toLowerCase(Locale.ROOT).contains("scope(s)")) {
      return "stop this machine and give it "
          + SCOPE
          + ", since no role makes up for a missing scope; or name a service account's key file in "
          + GoogleTokens.KEY_VARIABLE;
    }
    return byToken ? ROLE + "; a machine's identity also needs " + SCOPE : ROLE;
  }
}
