package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** The rules of wording. {@code FailureMessagesTest} in cli provokes the real failures. */
final class FailureTextTest {
  private final IOException denied = new AccessDeniedException("/backups");

  @Test
  void wrappersAddNothing() {
    assertThat(FailureText.of(new ExecutionException(new UncheckedIOException(denied))))
        .isEqualTo("/backups: permission denied");
  }

  @Test
  void aPathIsNamedOnce() {
    for (String message :
        new String[] {"cannot write /backups", "cannot write /backups: " + denied}) {
      assertThat(FailureText.of(new LodestoneException(message, "hint", denied)))
          .isEqualTo("cannot write /backups: permission denied");
    }
  }

  @Test
  void aQuotedCauseIsRewordedInTheMessageItself() {
    IOException refused =
        new ConnectException("finishConnect(..) failed with error(-111): Connection refused");

    assertThat(new LodestoneException("no answer (" + refused.getMessage() + ")", "hint", refused))
        .hasMessage("no answer (connection refused)");
  }

  @Test
  void aKeyThatLooksLikeAnExceptionStays() {
    String message = "cannot read the key java.io.IOException: x in /backups";

    assertThat(FailureText.of(new LodestoneException(message, "hint", denied))).startsWith(message);
  }

  @Test
  void whatAServerSaysStays() {
    Status said = Status.RESOURCE_EXHAUSTED.withDescription("grpc: message larger than max");

    assertThat(FailureText.reason(said.asRuntimeException())).isEqualTo(said.getDescription());
  }

  @Test
  void aDeadlineHasNoneOfGrpcsBookkeeping() {
    Status late =
        Status.DEADLINE_EXCEEDED.withDescription("deadline exceeded [closed=[], open=[]]");

    assertThat(
            FailureText.of(new LodestoneException("Range timed out", "hint", late.asException())))
        .isEqualTo("Range timed out");
  }
}
