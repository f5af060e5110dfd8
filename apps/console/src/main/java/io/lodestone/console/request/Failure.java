package io.lodestone.console.request;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.client.UnavailableException;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A failure as people read it, without secrets or hidden characters. Immutable.
 *
 * @param status the HTTP status of a request that fails so
 */
public record Failure(@JsonIgnore int status, String message, String hint) {
  private static final Logger LOG = LoggerFactory.getLogger(Failure.class);
  private static final int LONGEST_MESSAGE = 600;

  /** Describes an exception. One that is not expected is logged with its stack. */
  public static Failure of(Exception cause) {
    if (cause instanceof LodestoneException known) {
      return new Failure(status(known), shown(known.getMessage()), shown(known.hint()));
    }
    if (cause instanceof IOException || cause instanceof UncheckedIOException) {
      return new Failure(
          502,
          shown("reading or writing failed: " + cause.getMessage()),
          "check the repository, the permissions and the free space, then try again");
    }
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      return new Failure(503, "the console is shutting down", "try again once it has restarted");
    }
    LOG.atError().setCause(cause).log("unexpected failure");
    return new Failure(500, "the console hit an internal error", "see its log for details");
  }

  /** Whether the other side could not be reached, rather than refused the request. */
  @JsonIgnore
  public boolean isAbsence() {
    return status == 503;
  }

  private static int status(LodestoneException failure) {
    if (failure instanceof RequestException refused) {
      return refused.status();
    }
    if (failure instanceof InvalidConfigException) {
      return 400;
    }
    return UnavailableException.isAbsence(failure) || failure instanceof UnreachableStoreException
        ? 503
        : 422;
  }

  private static String shown(String text) {
    return Formats.shortened(KeyText.visible(RedactedAddresses.text(text)), LONGEST_MESSAGE);
  }
}
