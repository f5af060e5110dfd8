package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets processes that share a store take turns: one runs up to its next request, and the random
 * order of a seed decides who is next. Now and then one is paused, for anything from a few requests
 * to a long time. So every order of requests can be had, and had again. Each process does all its
 * requests on one thread.
 */
final class Turns implements Closeable {
  private static final int LONGEST_PAUSE = 3_000;
  private static final long TIMEOUT_SECONDS = 60;

  private final Random random;
  private final List<Turner> processes = new ArrayList<>();
  private long turn;

  Turns(Random random) {
    this.random = random;
  }

  /** What a process does, through the store that is given to it. */
  interface Work {
    void run(ObjectStore store) throws IOException, InterruptedException;
  }

  /** Begins a process that uses {@code store}; it waits for its first turn. */
  void begin(ObjectStore store, Work work) {
    processes.add(new Turner(store, work));
  }

  /** How many processes have not ended. */
  int running() {
    return processes.size();
  }

  /** Lets one process make its next request. */
  void next() throws InterruptedException {
    turn++;
    List<Turner> awake = processes.stream().filter(each -> each.pausedUntil <= turn).toList();
    if (awake.isEmpty()) {
      return;
    }
    Turner chosen = awake.get(random.nextInt(awake.size()));
    letGoOn(chosen);
    if (random.nextInt(150) == 0) {
      chosen.pausedUntil = turn + random.nextInt(LONGEST_PAUSE);
    }
  }

  private void letGoOn(Turner process) throws InterruptedException {
    process.goOn();
    if (process.ended) {
      processes.remove(process);
      process.check();
    }
  }

  /** Wakes all up, and lets them come to their end. */
  void finish() throws InterruptedException {
    while (!processes.isEmpty()) {
      letGoOn(processes.get(random.nextInt(processes.size())));
    }
  }

  /** Ends what still runs after a failure. */
  @Override
  public void close() {
    processes.forEach(process -> process.thread.interrupt());
  }

  /** One process; its fields are handed over with the turn. */
  private static final class Turner extends ForwardingStore {
    final Thread thread;
    private final Semaphore mayRun = new Semaphore(0);
    private final Semaphore stands = new Semaphore(0);
    private volatile Throwable failure;
    volatile boolean ended;
    long pausedUntil;

    Turner(ObjectStore store, Work work) {
      super(store);
      this.thread = new Thread(() -> run(work), "process");
      thread.setDaemon(true);
      thread.start();
    }

    private void run(Work work) {
      try {
        awaitTurn();
        work.run(this);
      } catch (Throwable e) {
        failure = e;
      } finally {
        ended = true;
        stands.release();
      }
    }

    void goOn() throws InterruptedException {
      mayRun.release();
      if (!stands.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new AssertionError("a process hangs");
      }
    }

    void check() {
      if (failure != null) {
        throw new AssertionError("a process has failed", failure);
      }
    }

    private void awaitTurn() {
      try {
        mayRun.acquire();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FaultyStore.Died();
      }
    }

    private void request() {
      stands.release();
      awaitTurn();
    }

    @Override
    public boolean create(String name, ByteString bytes) throws IOException {
      request();
      return super.create(name, bytes);
    }

    @Override
    public void overwrite(String name, ByteString bytes) throws IOException {
      request();
      super.overwrite(name, bytes);
    }

    @Override
    public InputStream read(String name, long offset, long length) throws IOException {
      request();
      return super.read(name, offset, length);
    }

    @Override
    public OptionalLong size(String name) throws IOException {
      request();
      return super.size(name);
    }

    @Override
    public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
      request();
      return super.list(prefix, startAfter);
    }

    @Override
    public void delete(String name) throws IOException {
      request();
      super.delete(name);
    }
  }
}
