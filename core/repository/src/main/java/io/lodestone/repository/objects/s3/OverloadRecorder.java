package io.lodestone.repository.objects.s3;

import io.lodestone.repository.objects.ServerFailures;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Remembers when a server last answered 503 or 429. The AWS SDK repeats such a request after pauses
 * of many seconds, during which its caller sees no answer at all. Thread-safe.
 */
@NullMarked
final class OverloadRecorder implements ExecutionInterceptor {
  private record Answer(int status, long nanos) {}

  private volatile Answer last = new Answer(0, System.nanoTime());

  @Override
  public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
    int status = context.httpResponse().statusCode();
    if (ServerFailures.isOverload(status)) {
      last = new Answer(status, System.nanoTime());
    }
  }

  /** The status of the last such answer, if it came after {@code nanos} of the monotonic clock. */
  OptionalInt statusSince(long nanos) {
    Answer answer = last;
    return answer.status() != 0 && answer.nanos() - nanos >= 0
        ? OptionalInt.of(answer.status())
        : OptionalInt.empty();
  }
}
