package io.lodestone.repository.write;

import com.google.common.base.Throwables;
import io.lodestone.revisions.files.DiskReserveException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Recognizes a write that has failed for lack of space, on a disk or in a bucket. Stateless. */
@NullMarked
public final class FullRepository {
  /** The JDK has no exception for ENOSPC and EDQUOT, and each S3 server has its own code. */
  private static final Pattern REASON =
      Pattern.compile(
          "No space left on device|(?i:quota ?exceeded|quota is reached)|StorageFull|answered 507");

  private FullRepository() {}

  public static boolean isCauseOf(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause -> isCauseOf(String.valueOf(cause.getMessage())));
  }

  public static boolean isCauseOf(String reason) {
    return REASON.matcher(reason).find() || reason.contains(DiskReserveException.REASON);
  }
}
