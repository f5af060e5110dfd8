package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lodestone.api.LodestoneException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallFailuresTest {
  @Test
  void aMemberKilledUnderACallIsAwayNotWrong() {
    Status status =
        Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

    LodestoneException failure = CallFailures.of("Status on m1", status, status.asException());

    assertThat(failure)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("was interrupted: the connection was closed");
    assertThat(((UnavailableException) failure).neverSent()).isFalse();
  }

  /** What etcd says without a quorum, or while a removed member stops. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "context deadline exceeded",
        "context canceled",
        "raft proposal dropped",
        "raft: stopped"
      })
  void aMemberThatGivesUpIsAway(String said) {
    Status status = Status.UNKNOWN.withDescription(said);

    assertThat(CallFailures.of("Range on m1", status, status.asException()))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void whatAServerSaysWithoutACodeIsNoAbsence() {
    Status status = Status.UNKNOWN.withDescription("something else");

    assertThat(CallFailures.of("Status on m1", status, status.asException()))
        .isNotInstanceOf(UnavailableException.class);
  }
}
