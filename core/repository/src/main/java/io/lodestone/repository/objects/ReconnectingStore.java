package io.lodestone.repository.objects;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a small request again, through a new client, if it has no answer after a few seconds. After
 * the failover of a firewall, every pooled connection is dead, and each would take a minute to time
 * out.
 *
 * <p>A server that has answered 503 or 429 meanwhile is overloaded, and gets no further attempt.
 *
 * <p>The earlier attempt keeps running and the first answer counts, so a slow store causes no
 * failure. An attempt may thus arrive late. That is harmless for reads, and fencing covers it for
 * creates. Deletes, and overwrites other than the advisory heartbeat, are sent only once.
 * Thread-safe.
 */
@NullMarked
final class ReconnectingStore implements ObjectStore {
  private static final Logger LOG = LoggerFactory.getLogger(ReconnectingStore.class);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The waits before further attempts, as multiples of the patience. */
  private static final List<Integer> WAITS = List.of(1, 1, 1, 2, 4, 8);

  /** A larger upload would only compete with its own repetition. */
  private static final int SMALL_BYTES = 2 << 20;

  /** The time of a byte at 1 Mbit/s. */
  private static final long NANOS_PER_BYTE = 8_000;

  /** A replaced client may still be transferring a part. */
  private static final Duration GRACE = Duration.ofMinutes(5);

  private static final int MOST_REPLACED = 16;

  /**
   * Requests come in bursts, and each thread keeps its stack and the client's parsers. A process
   * with many repositories would otherwise hold hundreds of idle ones.
   */
  private static final long IDLE_THREAD_SECONDS = 2;

  private final Supplier<ObjectStore> clients;
  private final ExecutorService threads = newPool(Threads.daemons("repository-request"));

  /** A new thread inherits the low priority of bulk work, so it must never serve the log. */
  private final ExecutorService bulkThreads = newPool(BulkWork.threads("repository-bulk-request"));

  private final Set<ObjectStore> replaced = ConcurrentHashMap.newKeySet();
  private volatile ObjectStore current;

  /** How long the last answered attempt took. A slow store gets more time. */
  private volatile long latencyNanos;

  private interface Request<T> {
    T sendTo(ObjectStore client) throws IOException;
  }

  ReconnectingStore(Supplier<ObjectStore> clients) {
    this.clients = clients;
    this.current = clients.get();
  }

  private static ExecutorService newPool(ThreadFactory factory) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_THREAD_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        factory);
  }

  @Override
  public String location() {
    return current.location();
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    Request<Boolean> request = client -> client.create(name, bytes);
    return bytes.size() > SMALL_BYTES
        ? sendOnce(current, request)
        : send(name, bytes.size(), request);
  }

  @Override
  public void overwrite(String name, ByteString bytes) throws IOException {
    Request<Boolean> request =
        client -> {
          client.overwrite(name, bytes);
          return true;
        };
    boolean unused =
        name.endsWith("/writer.json") ? send(name, 0, request) : sendOnce(current, request);
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    return send(name, 0, client -> client.read(name, offset, length));
  }

  @Override
  public OptionalLong size(String name) throws IOException {
    return send(name, 0, client -> client.size(name));
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    return send(
        prefix,
        0,
        client -> {
          Iterator<StoredObject> listed = client.list(prefix, startAfter);
          boolean unused = listed.hasNext(); // fetches the first page
          return listed;
        });
  }

  @Override
  public FolderListing listFolder(String folder) throws IOException {
    return send(folder, 0, client -> client.listFolder(folder));
  }

  @Override
  public void delete(String name) throws IOException {
    current.delete(name);
  }

  @Override
  public Optional<TaggedObject> readTagged(String name) throws IOException {
    return send(name, 0, client -> client.readTagged(name));
  }

  @Override
  public boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
    return sendOnce(current, client -> client.replaceIfUnchanged(name, object));
  }

  @Override
  public Optional<BucketProtection> protection() throws IOException {
    return current.protection();
  }

  private <T> T send(String name, int sizeBytes, Request<T> request) throws IOException {
    long patience = Math.max(PATIENCE_NANOS, 2 * latencyNanos) + sizeBytes * NANOS_PER_BYTE;
    CompletableFuture<T> answer = new CompletableFuture<>();
    ObjectStore client = current;
    long begun = System.nanoTime();
    try {
      attempt(client, request, answer);
      for (int factor : WAITS) {
        try {
          return answer.get(factor * patience, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          OptionalInt overload = overloadSince(client, begun);
          if (overload.isPresent()) {
            LOG.atWarn()
                .addKeyValue("repository", location())
                .addKeyValue("object", name)
                .addKeyValue("status", overload.getAsInt())
                .log("the repository is overloaded, or limits requests; waiting");
          } else {
            client = replace(client, name);
            attempt(client, request, answer);
          }
        }
      }
      return answer.get();
    } catch (InterruptedException e) {
      answer.cancel(false);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + name);
    } catch (ExecutionException e) {
      Throwable failure = Objects.requireNonNullElse(e.getCause(), e);
      Throwables.throwIfUnchecked(failure);
      throw new IOException(failure.getMessage(), failure);
    } catch (RejectedExecutionException e) {
      throw new IOException("the connection to " + location() + " was closed", e);
    }
  }

  /** The other clients give up within the patience, and so report an overload themselves. */
  private static OptionalInt overloadSince(ObjectStore client, long nanos) {
    return client instanceof ReportsOverload busy ? busy.overloadSince(nanos) : OptionalInt.empty();
  }

  private <T> void attempt(ObjectStore client, Request<T> request, CompletableFuture<T> answer) {
    ExecutorService pool = BulkWork.isBulkThread() ? bulkThreads : threads;
    pool.execute(
        () -> {
          long begun = System.nanoTime();
          try {
            T result = sendOnce(client, request);
            if (answer.complete(result)) {
              latencyNanos = System.nanoTime() - begun;
            } else if (result instanceof InputStream late) {
              late.close();
            }
          } catch (IOException | RuntimeException | Error e) {
            answer.completeExceptionally(e);
          }
        });
  }

  private <T> T sendOnce(ObjectStore client, Request<T> request) throws IOException {
    try {
      return request.sendTo(client);
    } catch (IllegalStateException | RejectedExecutionException e) {
      if (client.equals(current)) {
        throw e;
      }
      throw new UnreachableStoreException(
          "a connection to " + location() + " stopped answering, and was closed",
          "check the network",
          e);
    }
  }

  /** Returns a newer client than {@code silent}, unless too many are open. */
  private synchronized ObjectStore replace(ObjectStore silent, String name) {
    if (silent.equals(current) && replaced.size() < MOST_REPLACED && !threads.isShutdown()) {
      LOG.atWarn()
          .addKeyValue("repository", location())
          .addKeyValue("object", name)
          .log("no answer from the repository; trying a new connection");
      current = clients.get();
      replaced.add(silent);
      CompletableFuture.delayedExecutor(GRACE.toSeconds(), TimeUnit.SECONDS, threads)
          .execute(() -> closeReplaced(silent));
    }
    return current;
  }

  private void closeReplaced(ObjectStore client) {
    if (replaced.remove(client)) {
      client.close();
    }
  }

  @Override
  public synchronized void close() {
    threads.shutdownNow();
    bulkThreads.shutdownNow();
    replaced.forEach(this::closeReplaced);
    current.close();
  }
}
