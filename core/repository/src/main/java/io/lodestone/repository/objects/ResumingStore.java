package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes reads and creations in an object store survive broken connections. If a connection breaks
 * while an object is read, the read continues with the first byte that has not arrived. This is
 * correct only for objects that never change. Thread-safe.
 */
final class ResumingStore extends ForwardingStore {
  private static final Logger LOG = LoggerFactory.getLogger(ResumingStore.class);

  /** A read fails after this many failures in a row without a byte between them. */
  private static final int ATTEMPTS = 6;

  private final Duration firstPause;

  ResumingStore(ObjectStore store) {
    this(store, Duration.ofMillis(100));
  }

  /**
   * @param firstPause the pause before the first attempt to resume; each later one waits twice as
   *     long
   */
  ResumingStore(ObjectStore store, Duration firstPause) {
    super(store);
    this.firstPause = firstPause;
  }

  /**
   * Asks whether the object exists if the answer is lost. A server may refuse an existing name
   * before it has read the body, which resets the connection. Behind a proxy, no repetition would
   * ever get that answer.
   */
  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    try {
      return super.create(name, bytes);
    } catch (UnreachableStoreException lost) {
      try {
        if (lost.isLostAnswer() && size(name).isPresent()) {
          return false;
        }
      } catch (IOException | LodestoneException e) {
        lost.addSuppressed(e);
      }
      throw lost;
    }
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    return new Resumed(name, offset, offset + length, super.read(name, offset, length));
  }

  private InputStream open(String name, long offset, long length) throws IOException {
    return super.read(name, offset, length);
  }

  /** One read. Confined to its reader. */
  private final class Resumed extends InputStream {
    private final String name;
    private final long end;
    private long offset;
    private InputStream in;
    private int failures;

    Resumed(String name, long offset, long end, InputStream in) {
      this.name = name;
      this.offset = offset;
      this.end = end;
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      int count = read(one, 0, 1);
      return count < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
      while (true) {
        try {
          int count = in.read(target, from, length);
          if (count > 0) {
            offset += count;
            failures = 0;
          }
          return count;
        } catch (IOException e) {
          goOn(e);
        }
      }
    }

    private void goOn(IOException broken) throws IOException {
      IOException last = broken;
      while (true) {
        if (++failures >= ATTEMPTS || Thread.currentThread().isInterrupted()) {
          throw last;
        }
        LOG.atInfo()
            .addKeyValue("object", name)
            .addKeyValue("offset", offset)
            .addKeyValue("reason", last.toString())
            .log("a read was interrupted; resuming");
        pause();
        try {
          InputStream next = open(name, offset, end - offset);
          in.close();
          in = next;
          return;
        } catch (IOException e) {
          last = e;
        } catch (UnreachableStoreException e) {
          last = new IOException(e.getMessage(), e);
        }
      }
    }

    private void pause() throws IOException {
      try {
        Thread.sleep(firstPause.toMillis() << (failures - 1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        InterruptedIOException stopped = new InterruptedIOException("stopped reading " + name);
        stopped.initCause(e);
        throw stopped;
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
