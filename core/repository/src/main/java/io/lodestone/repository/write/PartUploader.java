package io.lodestone.repository.write;

import com.google.common.base.Suppliers;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.PartMemory;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Uploads parts (large pieces of an entry's content) and key indexes on threads of its own, while
 * the writer encodes the next part. If the allowed number of uploads is running, the writer waits.
 * Confined to the writer's thread.
 */
public final class PartUploader implements AutoCloseable {
  private final ObjectStore store;
  private final Supplier<Integer> uploads;
  private final ExecutorService executor;
  private final Object sealingLock = new Object();
  private final Deque<Future<Stored>> underWay = new ArrayDeque<>();
  private volatile StoreRetry retry = StoreRetry.NEVER;

  /**
   * @param uploads the most uploads that are in progress at a time; a small heap lowers it
   */
  public PartUploader(ObjectStore store, int uploads) {
    this.store = store;
    // Asked only for a second part, since most writers have none, and would warn for nothing.
    this.uploads = Suppliers.memoize(() -> PartMemory.fitting(uploads));
    this.executor = Executors.newFixedThreadPool(uploads, Threads.daemons("repository-parts"));
  }

  /** Repeats failed uploads as {@code policy} says, until this uploader is closed. */
  public void retryWith(StoreRetry policy) {
    retry = (failure, attempt) -> !executor.isShutdown() && policy.awaitRetry(failure, attempt);
  }

  /** The size and the hash of an object that is durable. */
  public record Stored(long bytes, Sha256 hash) {}

  /**
   * Waits until another upload may begin, then begins to store a part. Sealing hashes and encrypts
   * it. If the store keeps up, the upload's thread does that, while the writer continues. Otherwise
   * the writer does it, instead of only waiting.
   */
  public Future<Stored> upload(String name, Supplier<SealedObject> sealing)
      throws IOException, InterruptedException {
    Supplier<SealedObject> part = Suppliers.memoize(() -> sealAlone(sealing));
    if (isFull() && !underWay.element().isDone()) {
      SealedObject unused = part.get();
    }
    while (isFull()) {
      awaitOldest();
    }
    Future<Stored> upload = executor.submit(() -> create(name, part.get()));
    underWay.add(upload);
    return upload;
  }

  /** Encryption copies a part twice, and an agent's heap has room for only one such at a time. */
  private SealedObject sealAlone(Supplier<SealedObject> sealing) {
    synchronized (sealingLock) {
      return sealing.get();
    }
  }

  private boolean isFull() {
    return !underWay.isEmpty()
        && underWay.size()
            >= HeapShares.PROCESS.fitting(uploads.get(), WriterSettings.DEFAULT.partBytes());
  }

  private Stored create(String name, SealedObject part) throws IOException {
    AtomicBoolean created = new AtomicBoolean();
    retry.run(() -> created.set(IdempotentCreate.create(store, name, part.bytes())));
    if (!created.get()) {
      throw new IOException("object " + name + " already exists with different contents");
    }
    return new Stored(part.bytes().size(), part.hash());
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
    Stored unused = result(underWay.remove());
  }

  /** Waits for one upload. If it has failed, throws its failure. */
  public static Stored result(Future<Stored> upload) throws IOException, InterruptedException {
    try {
      return upload.get();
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
