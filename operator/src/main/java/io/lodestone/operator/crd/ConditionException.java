package io.lodestone.operator.crd;

import io.lodestone.api.LodestoneException;

/** A cause why a resource cannot take effect now, with the reason that its condition shows. */
public final class ConditionException extends LodestoneException {
  private final String reason;

  public ConditionException(String reason, String message, String hint) {
    super(message, hint);
    this.reason = reason;
  }

  String reason() {
    return reason;
  }
}
