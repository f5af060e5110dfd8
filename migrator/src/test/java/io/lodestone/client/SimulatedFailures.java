package io.lodestone.client;

import io.grpc.Status;
import io.lodestone.api.LodestoneException;
import java.net.ConnectException;

/** Makes the exceptions that a connection throws, for a simulated one. Stateless. */
public final class SimulatedFailures {
  private static final Status REFUSED =
      Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"));
  private static final Throwable REFUSAL = REFUSED.asRuntimeException();
  private static final Throwable TIMEOUT = Status.DEADLINE_EXCEEDED.asRuntimeException();

  private SimulatedFailures() {}

  public static LodestoneException refused(String what) {
    return CallFailures.of(what, REFUSED, REFUSAL);
  }

  public static LodestoneException timedOut(String what) {
    return CallFailures.of(what, Status.DEADLINE_EXCEEDED, TIMEOUT);
  }
}
