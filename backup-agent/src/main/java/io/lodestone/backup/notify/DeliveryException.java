package io.lodestone.backup.notify;

/** Thrown if a receiver has not taken a notification. The message shows no secret. */
final class DeliveryException extends Exception {
  private static final long serialVersionUID = 1L;

  DeliveryException(String reason) {
    super(reason);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
