package io.lodestone.ports.transport;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The threads that serve connections, shared by all listeners of a server. */
public final class EventLoops implements AutoCloseable {
  private static final ThreadLocal<Executor> CURRENT = new ThreadLocal<>();

  private final EventLoopGroup acceptors;
  private final EventLoopGroup workers;

  public EventLoops(int workerThreads) {
    acceptors = NettyTransport.HERE.loops("store-accept", 1);
    workers = NettyTransport.HERE.loops("store-io", workerThreads);
    workers.forEach(worker -> worker.execute(() -> CURRENT.set(worker)));
  }

  /**
   * The calling thread, if it serves connections; otherwise empty. A call that arrived on this
   * thread can be answered on it, without waking another one.
   */
  public static Optional<Executor> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** One of the threads that serve connections. Connections that the server opens can share it. */
  public EventLoop firstWorker() {
    return (EventLoop) workers.iterator().next();
  }

  EventLoopGroup acceptors() {
    return acceptors;
  }

  EventLoopGroup workers() {
    return workers;
  }

  @Override
  public void close() {
    acceptors.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    workers.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
