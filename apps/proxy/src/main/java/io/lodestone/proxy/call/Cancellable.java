package io.lodestone.proxy.call;

/** Work in progress. After {@link #cancel}, its callback is not called any more. */
@FunctionalInterface
public interface Cancellable {
  /** Work that is complete already. */
  Cancellable DONE = () -> {};

  /** Gives the work up. Does nothing if it is complete. */
  void cancel();
}
