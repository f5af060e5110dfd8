package io.lodestone.repository.objects.s3;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Sends a small entry of a log together with its headers, without {@code Expect: 100-continue}.
 * That saves a round trip. It also leaves no pause in which a connection can die while the server
 * holds the entry's name locked, waiting for the body. Stateless.
 */
@NullMarked
final class EagerEntryUpload implements ExecutionInterceptor {
  private static final long SMALL_BYTES = 128 << 10;
  private static final Pattern ENTRY = Pattern.compile(".*/log/[0-9]{20}");

  @Override
  public SdkHttpRequest modifyHttpRequest(
      Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
    SdkHttpRequest request = context.httpRequest();
    boolean small =
        context
            .requestBody()
            .flatMap(RequestBody::optionalContentLength)
            .filter(bytes -> bytes <= SMALL_BYTES)
            .isPresent();
    return small && ENTRY.matcher(request.encodedPath()).matches()
        ? request.toBuilder().removeHeader("Expect").build()
        : request;
  }
}
