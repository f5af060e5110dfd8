package io.lodestone.backup.notify;

/** Takes notifications. Thread-safe. */
interface Receiver {
  /** Its name in the settings. */
  String name();

  /** Makes one attempt, which takes a bounded time. */
  void send(Notification notification) throws DeliveryException, InterruptedException;
}
