package io.lodestone.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Makes named threads, and starts none of them.
 *
 * <pre>{@code
 * Thread reader = Threads.daemon("read-ahead", this::read);
 * ExecutorService uploads = Executors.newFixedThreadPool(4, Threads.daemons("repository-parts"));
 * }</pre>
 */
public final class Threads {
  private Threads() {}

  /** Returns a thread that does not keep the JVM alive. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = named(name, task);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a thread that is a daemon only if the calling thread is one. */
  public static Thread named(String name, Runnable task) {
    return new Thread(task, name);
  }

  /**
   * Returns a task that tells {@code owner} of a failure that ends {@code task}, and throws it on.
   * A process that embeds Lodestone may survive even an {@link Error}, and the owner must not go on
   * as if the task still ran.
   */
  public static Runnable reportingFailure(Runnable task, Consumer<Throwable> owner) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        owner.accept(e);
        throw e;
      }
    };
  }

  /** Returns a factory of daemon threads that all have the same name. */
  public static ThreadFactory daemons(String name) {
    return task -> daemon(name, task);
  }

  /** Returns a factory of daemon threads named {@code prefix-0}, {@code prefix-1} and so on. */
  public static ThreadFactory numberedDaemons(String prefix) {
    return numberedDaemons(prefix, 0);
  }

  /** The same, with numbers that begin at {@code first}. */
  public static ThreadFactory numberedDaemons(String prefix, int first) {
    AtomicInteger number = new AtomicInteger(first);
    return task -> daemon(prefix + "-" + number.getAndIncrement(), task);
  }
}
