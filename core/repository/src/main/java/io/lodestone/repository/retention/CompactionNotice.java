package io.lodestone.repository.retention;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other processes that a backup log is being compacted. The notice is an object in the
 * repository. The process that creates it may still need entries that it has already merged. Until
 * this process ends and deletes its notice, no other process may delete merged entries.
 *
 * <p>So a process that wants to delete merged entries first lists them, and then looks for notices
 * of other processes. If there are none, nobody needs the listed entries any more. If there is one,
 * the entries stay until a later compaction.
 *
 * <p>A process that dies leaves its notice. So a notice older than {@link #LONGEST} does not count.
 * But its age is computed from the clocks of two machines, one of which may be wrong. So a process
 * that finds an old notice replaces it by one with the time of its own clock. Only this second
 * notice is deleted when it is old.
 */
public final class CompactionNotice implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionNotice.class);

  /** More than any compaction takes, and more than clocks differ. */
  public static final Duration LONGEST = Duration.ofDays(1);

  private static final String FOUND = "found at ";

  private final EntryLog log;
  private final Instant posted;
  private final String name;

  private CompactionNotice(EntryLog log, Instant posted, String name) {
    this.log = log;
    this.posted = posted;
    this.name = name;
  }

  /**
   * Creates a notice, which exists until it is closed. That is the last step of a merge or
   * deletion. Also removes notices of processes that died.
   */
  public static CompactionNotice post(EntryLog log, Instant now) throws IOException {
    CompactionNotice notice = new CompactionNotice(log, now, create(log, now, "since "));
    for (String left : notice.others(notice::isLeft)) {
      if (!isFound(log, left)) {
        String unused = create(log, now, FOUND);
      }
      notice.delete(left);
    }
    return notice;
  }

  /** Creates the object of a notice, and returns its name. */
  private static String create(EntryLog log, Instant now, String what) throws IOException {
    String name = log.names().compaction(now.toEpochMilli(), new SecureRandom().nextLong());
    boolean unused =
        IdempotentCreate.create(log.store(), name, ByteString.copyFromUtf8(what + now + "\n"));
    return name;
  }

  private static boolean isFound(EntryLog log, String notice) throws IOException {
    try (InputStream in = log.store().read(notice, 0, FOUND.length())) {
      return ByteString.readFrom(in).toStringUtf8().equals(FOUND);
    } catch (MissingObjectException e) {
      // Another process has just deleted it.
      return true;
    }
  }

  /**
   * Returns a store that refuses changes once this notice is old by {@code clock}, as after a long
   * suspension. Others may then be about to use what this process would delete.
   */
  public ObjectStore guard(ObjectStore store, Clock clock) {
    return new ForwardingStore(store) {
      @Override
      public boolean create(String object, ByteString bytes) throws IOException {
        requireValid(clock);
        return super.create(object, bytes);
      }

      @Override
      public void delete(String object) throws IOException {
        requireValid(clock);
        super.delete(object);
      }
    };
  }

  private void requireValid(Clock clock) throws IOException {
    if (clock.instant().isAfter(posted.plus(LONGEST))) {
      throw new IOException(
          "the compaction began over a day ago, and has stopped; start a new one");
    }
  }

  /** Whether no other process has a notice that is still valid. */
  public boolean isAlone() throws IOException {
    return others(other -> !isLeft(other)).isEmpty();
  }

  private List<String> others(Predicate<String> which) throws IOException {
    List<String> others = new ArrayList<>();
    Iterator<StoredObject> listed = log.store().list(log.names().compactions(), "");
    while (listed.hasNext()) {
      String other = listed.next().name();
      if (!other.equals(name) && which.test(other)) {
        others.add(other);
      }
    }
    return others;
  }

  private boolean isLeft(String other) {
    OptionalLong since = log.names().numberOf(log.names().compactions(), other);
    return since.isPresent()
        && Duration.between(Instant.ofEpochMilli(since.getAsLong()), posted)
                .abs()
                .compareTo(LONGEST)
            > 0;
  }

  private void delete(String notice) throws IOException {
    try {
      log.store().delete(notice);
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      LOG.atInfo().addKeyValue("object", notice).setCause(e).log("cannot remove a notice yet");
    }
  }

  @Override
  public void close() throws IOException {
    delete(name);
  }
}
