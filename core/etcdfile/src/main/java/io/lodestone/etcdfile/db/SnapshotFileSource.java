package io.lodestone.etcdfile.db;

import io.lodestone.api.Revision;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads a snapshot file of etcd as a stream of revisions: a base without later changes. Also reads
 * the {@code db} of a stopped member, without the member's Raft log. The time of the base is the
 * file's modification time. Thread-safe.
 */
public final class SnapshotFileSource implements RevisionSource {
  private final Path path;
  private final String name;
  private final boolean verified;
  private final Revision first;

  private SnapshotFileSource(Path path, String name, boolean verified, Revision first) {
    this.path = path;
    this.name = name;
    this.verified = verified;
    this.first = first;
  }

  /** Reads the file without checking it, with or without a trailer. */
  public SnapshotFileSource(Path path) {
    this(path, path.toString(), false, EtcdDatabase.FIRST);
  }

  /**
   * Compares the file with its trailer while it is read: the streams fail before their end if the
   * trailer is missing or does not match. See {@code BoltFile.verifyTrailer}.
   */
  public static SnapshotFileSource verified(Path path) {
    return new SnapshotFileSource(path, path.toString(), true, EtcdDatabase.FIRST);
  }

  /** Leaves out the rows before {@code first}. */
  public static SnapshotFileSource from(Path path, Revision first) {
    return new SnapshotFileSource(path, path.toString(), false, first);
  }

  /** Returns this source under another name in errors, such as the archive that it came from. */
  public SnapshotFileSource named(String shown) {
    return new SnapshotFileSource(path, shown, verified, first);
  }

  /**
   * Reads the whole file, and fails unless it matches its trailer. Does nothing if this source is
   * not {@link #verified}.
   */
  public void verify() throws IOException {
    if (verified) {
      try (EtcdDatabase database = EtcdDatabase.open(path, name)) {
        database.file().verifyTrailer();
      }
    }
  }

  /** Returns {@link EtcdDatabase#voters}. */
  public List<Long> voters() throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(path, name)) {
      return database.voters();
    }
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    EtcdDatabase database = EtcdDatabase.open(path, name);
    try {
      Instant at = Files.getLastModifiedTime(path).toInstant();
      DatabaseStream stream = new DatabaseStream(database, at, reason, first);
      return verified ? new VerifiedStream(stream, EtcdDatabase.open(path, name)) : stream;
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  /** Always begins with a base, since the file has no changes without one. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.INITIAL);
  }

  /** A database as a revision stream with one base. Owns the database. Confined to one reader. */
  private static final class DatabaseStream implements RevisionStream {
    private final EtcdDatabase database;
    private final ItemReader<StreamItem> items;

    /** Leaves out the rows before {@code first}. */
    DatabaseStream(EtcdDatabase database, Instant at, Reason reason, Revision first)
        throws IOException {
      this.database = database;
      this.items =
          database.base(
              new BaseStart(StreamOrigin.UNKNOWN, at, reason), database.sideState(), first);
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException {
      return Optional.of(items.next().orElseGet(End::new));
    }

    @Override
    public void close() throws IOException {
      database.close();
    }
  }

  /**
   * Reads a snapshot file as a base while another thread checks its trailing hash. The base is
   * complete only when the hash is right, so a sink never commits a damaged file, even if its
   * reader stops there.
   */
  private static final class VerifiedStream implements RevisionStream {
    private final RevisionStream stream;
    private final CompletableFuture<Void> verified = new CompletableFuture<>();

    VerifiedStream(RevisionStream stream, EtcdDatabase database) {
      this.stream = stream;
      Threads.daemon("snapshot-verifier", () -> verify(database)).start();
    }

    private void verify(EtcdDatabase database) {
      try (database) {
        database.file().verifyTrailer();
        verified.complete(null);
      } catch (IOException e) {
        verified.completeExceptionally(new UncheckedIOException(e));
      } catch (RuntimeException e) {
        verified.completeExceptionally(e);
      }
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      Optional<StreamItem> item = stream.poll(maxWait);
      if (verified.isCompletedExceptionally()
          || item.filter(Complete.class::isInstance).isPresent()) {
        awaitVerified();
      }
      return item;
    }

    private void awaitVerified() throws IOException {
      try {
        verified.join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof UncheckedIOException failure) {
          throw failure.getCause();
        }
        if (e.getCause() instanceof RuntimeException failure) {
          throw failure;
        }
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      stream.close();
    }
  }
}
