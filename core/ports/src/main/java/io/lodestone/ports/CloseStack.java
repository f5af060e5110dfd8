package io.lodestone.ports;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Closes resources in reverse order of their opening. If some cannot be closed, the others are
 * closed nevertheless. Then the first failure is thrown, with the others as suppressed exceptions.
 * Confined to one thread.
 */
public final class CloseStack implements AutoCloseable {
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(T resource) {
    open.push(resource);
    return resource;
  }

  @Override
  public void close() {
    RuntimeException failure = null;
    while (!open.isEmpty()) {
      try {
        open.pop().close();
      } catch (Exception e) {
        failure = joined(failure, e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static RuntimeException joined(@Nullable RuntimeException first, Exception next) {
    if (next instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    RuntimeException unchecked =
        next instanceof RuntimeException known ? known : new IllegalStateException(next);
    if (first == null) {
      return unchecked;
    }
    first.addSuppressed(unchecked);
    return first;
  }
}
