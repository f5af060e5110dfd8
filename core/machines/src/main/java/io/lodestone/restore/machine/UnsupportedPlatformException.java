package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** etcd was found, but no {@code Platform} runs it. The hint has the steps by hand for each job. */
@NullMarked
public final class UnsupportedPlatformException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public UnsupportedPlatformException(String message, String stepsByHand) {
    super(message, stepsByHand);
  }
}
