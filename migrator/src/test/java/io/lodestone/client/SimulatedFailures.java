package io.lodestone.client;

import io.grpc.Status;
import io.lodestone.api.LodestoneException;
import java.net.ConnectException;

/** Makes the exceptions that a connection throws, for a simulated one. Stateless. */
public final class SimulatedFailures {
  private static final Status REFUSED =
      Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"));

  private SimulatedFailures() {}

  public static LodestoneException refused(String what) {
    return CallFailures.of(what, REFUSED, REFUSED.asRuntimeException());
  }

  public static LodestoneException timedOut(String what) {
    return CallFailures.of(
        what, Status.DEADLINE_EXCEEDED, Status.DEADLINE_EXCEEDED.asRuntimeException());
  }
}
