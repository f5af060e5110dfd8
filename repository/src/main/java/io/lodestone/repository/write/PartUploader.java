package io.lodestone.repository.write;

import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Uploads parts (large pieces of an entry's content) and key indexes on threads of its own, while
 * the writer encodes the next part. If the allowed number of uploads is running, the writer waits.
 * Confined to the writer's thread.
 */
public final class PartUploader implements AutoCloseable {
  private final ObjectStore store;
  private final int uploads;
  private final ExecutorService executor;
  private final Deque<Future<?>> underWay = new ArrayDeque<>();

  /**
   * @param uploads the most uploads that are in progress at a time
   */
  public PartUploader(ObjectStore store, int uploads) {
    this.store = store;
    this.uploads = uploads;
    this.executor = Executors.newFixedThreadPool(uploads, Threads.daemons("repository-parts"));
  }

  /** Waits until another upload may begin, then begins to store this part. */
  public void upload(String name, SealedObject part) throws IOException, InterruptedException {
    while (underWay.size() >= uploads) {
      awaitOldest();
    }
    underWay.add(
        executor.submit(
            () -> {
              if (!IdempotentCreate.create(store, name, part.bytes())) {
                throw new IOException("object " + name + " already exists with different contents");
              }
              return name;
            }));
  }

  /**
   * Waits until every part given so far is durable. If an upload fails, throws the first failure,
   * once none is in progress any more.
   */
  public void await() throws IOException, InterruptedException {
    try {
      while (!underWay.isEmpty()) {
        awaitOldest();
      }
    } finally {
      if (!underWay.isEmpty()) {
        await();
      }
    }
  }

  private void awaitOldest() throws IOException, InterruptedException {
    try {
      underWay.remove().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IOException("cannot store a part: " + e.getCause().getMessage(), e.getCause());
    }
  }

  /** Accepts no further parts; uploads in progress are completed. */
  @Override
  public void close() {
    executor.shutdown();
  }
}
