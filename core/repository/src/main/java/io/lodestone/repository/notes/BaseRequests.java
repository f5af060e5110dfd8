package io.lodestone.repository.notes;

import com.google.protobuf.ByteString;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a person ask the agent that writes a history for a new base, from anywhere. The agent says
 * that it takes requests, looks for one every few seconds, and deletes it once the base is durable.
 * Thread-safe.
 */
@NullMarked
public final class BaseRequests {
  private static final int MAX_BYTES = 4 << 10;

  private final ObjectStore store;
  private final String listener;
  private final String request;
  private final String failure;

  /**
   * @param history as in {@code Lineage.clusterId}
   */
  public BaseRequests(ObjectStore store, long history) {
    this.store = store;
    String folder = "requests/" + Long.toHexString(history) + "/";
    this.listener = folder + "listener.json";
    this.request = folder + "base";
    this.failure = folder + "failure";
  }

  /** Records that this writer takes requests. */
  public void listen(WriterIdentity agent) throws IOException {
    store.overwrite(listener, HeaderJson.write(agent));
  }

  /** Whether this writer takes requests. */
  public boolean isListening(WriterIdentity writer) throws IOException {
    return read(listener).equals(Optional.of(HeaderJson.write(writer)));
  }

  /** Asks for a base that begins after this call. Replaces a request that waits. */
  public void ask() throws IOException {
    store.overwrite(request, ByteString.copyFromUtf8(UUID.randomUUID().toString()));
  }

  /** Identifies the request that waits; empty if none does. */
  public Optional<ByteString> waiting() throws IOException {
    return read(request).filter(id -> !id.isEmpty());
  }

  /** Ends a request, unless a later one has replaced it. */
  public void answered(ByteString id) throws IOException {
    if (waiting().equals(Optional.of(id))) {
      try {
        store.delete(request);
      } catch (RefusedStoreException e) {
        // A store that forbids deletions may still take a new version.
        store.overwrite(request, ByteString.EMPTY);
      }
    }
  }

  /** Tells the person who waits why the base of a request has failed. */
  public void failed(ByteString id, String reason) throws IOException {
    store.overwrite(failure, id.concat(ByteString.copyFromUtf8(reason)));
  }

  /** Why the base of this request has failed; empty if it has not. */
  public Optional<String> failureOf(ByteString id) throws IOException {
    return read(failure)
        .filter(text -> text.startsWith(id))
        .map(text -> text.substring(id.size()).toStringUtf8());
  }

  private Optional<ByteString> read(String name) throws IOException {
    try (InputStream in = store.read(name, 0, MAX_BYTES)) {
      return Optional.of(ByteString.readFrom(in));
    } catch (MissingObjectException e) {
      return Optional.empty();
    }
  }
}
