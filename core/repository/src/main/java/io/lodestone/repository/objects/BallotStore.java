package io.lodestone.repository.objects;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.concurrent.Backoff;
import io.lodestone.repository.objects.Ballot.Vote;
import io.lodestone.repository.objects.BallotCreation.Outcome;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides {@link #create} on a store without conditional writes. Writers agree on an object's
 * bytes by ballots ({@link BallotCreation}) before any of them stores it, so readers see ordinary
 * objects. It relies only on reads and listings that show every completed write. ADR 24 says what
 * this costs. Thread-safe.
 */
public final class BallotStore extends ForwardingStore {
  private static final Logger LOG = LoggerFactory.getLogger(BallotStore.class);
  private static final int ROUNDS = 30;
  private static final int LONGEST_PAUSE_FACTOR = 64;
  private static final int LOOKS_BEFORE_REFUSAL = 8;
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  /** A set of parts has a random name, so whoever stores one of them stores the same bytes. */
  private static final Pattern PART =
      Pattern.compile("lineages/[^/]+/parts/([0-9]{20}|base-[0-9]{20}-[0-9]+)-[0-9a-f]{16}/[^/]+");

  /** A span can be taken back and made again with other bytes, which then replace entries. */
  private static final Pattern SPAN = Pattern.compile("lineages/[^/]+/spans/[^/]+");

  private final ObjectStore store;
  private final Clock clock;
  private final RandomGenerator random;
  private final Duration firstPause;
  private volatile boolean conditionsRefused;

  /**
   * @param store closed with this one
   */
  public BallotStore(ObjectStore store) {
    this(store, Clock.systemUTC(), new SecureRandom(), Duration.ofMillis(20));
  }

  /**
   * @param firstPause the longest pause after the first lost round
   */
  public BallotStore(ObjectStore store, Clock clock, RandomGenerator random, Duration firstPause) {
    super(store);
    this.store = store;
    this.clock = clock;
    this.random = random;
    this.firstPause = firstPause;
  }

  /** The prefix of the votes about all objects that have this prefix. */
  public static String votesAbout(String prefix) {
    return BallotBox.ROOT + prefix;
  }

  @Override
  public boolean usesBallots() {
    return true;
  }

  @Override
  public Optional<BucketReport> checkBucket() throws IOException {
    return store
        .checkBucket()
        .map(report -> report.excusing(BucketReport.Feature.CONDITIONAL_WRITES));
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    if (PART.matcher(name).matches()) {
      return store.size(name).isEmpty() && publish(name, bytes);
    }
    BallotCreation creation = new BallotCreation(store, name, bytes);
    Backoff backoff = Backoff.doubling(firstPause, firstPause.multipliedBy(LONGEST_PAUSE_FACTOR));
    for (int round = 0; round < ROUNDS; round++) {
      Outcome outcome = creation.round(clock, random, this::publish);
      if (outcome != Outcome.OUTBID) {
        removeVotes(name, creation);
        return outcome == Outcome.CREATED;
      }
      pause(backoff.next());
    }
    throw new UnreachableStoreException(
        "cannot create " + name + " in " + location() + ": other writers keep competing for it",
        "wait, and try again",
        null);
  }

  /**
   * Sends the condition unless the server rejects it. A server that honours it then also keeps out
   * a writer that began before the repository was switched to ballots.
   */
  private boolean publish(String name, ByteString bytes) throws IOException {
    if (!conditionsRefused) {
      try {
        return store.create(name, bytes);
      } catch (RefusedStoreException e) {
        if (!e.isNotImplemented()) {
          throw e;
        }
        conditionsRefused = true;
      }
    }
    store.overwrite(name, bytes);
    return true;
  }

  private static void removeVotes(String name, BallotCreation creation) {
    try {
      creation.removeVotes();
    } catch (IOException | UnreachableStoreException | RefusedStoreException e) {
      LOG.atWarn()
          .addKeyValue("object", name)
          .addKeyValue("reason", e.getMessage())
          .log("cannot remove ballots; they stay until their object is deleted");
    }
  }

  private void pause(Duration longest) throws InterruptedIOException {
    try {
      Thread.sleep(random.nextLong(longest.toMillis() + 1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for another writer");
    }
  }

  /** Leaves out the votes, unless the prefix asks for them. */
  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    Iterator<StoredObject> all = store.list(prefix, startAfter);
    return prefix.startsWith(BallotBox.ROOT)
        ? all
        : Iterators.filter(all, object -> !object.name().startsWith(BallotBox.ROOT));
  }

  /**
   * Also removes the votes that interrupted writers have left, which would otherwise decide the
   * next creation of this name. Refuses to delete a span while such a writer may still store it.
   */
  @Override
  public void delete(String name) throws IOException {
    BallotBox box = new BallotBox(store, name);
    List<Vote> votes = PART.matcher(name).matches() ? List.of() : box.votes();
    if (SPAN.matcher(name).matches()) {
      votes = awaitAbandoned(name, box, votes);
    }
    if (!votes.isEmpty()) {
      if (store.size(name).isEmpty()) {
        return; // the votes belong to a creation that has not ended
      }
      box.remove(votes);
    }
    store.delete(name);
  }

  /** Gives running writers some seconds to finish. Returns the abandoned votes that remain. */
  private List<Vote> awaitAbandoned(String name, BallotBox box, List<Vote> first)
      throws IOException {
    Instant limit = clock.instant().minus(ABANDONED_AFTER);
    List<Vote> votes = first;
    for (int look = 0; look < LOOKS_BEFORE_REFUSAL; look++) {
      if (votes.stream().allMatch(vote -> vote.ballot().begun().isBefore(limit))) {
        return votes;
      }
      pause(firstPause.multipliedBy(LONGEST_PAUSE_FACTOR));
      votes = box.votes();
    }
    throw new RefusedStoreException(
        "cannot delete " + name + " in " + location() + ": a writer has not finished with it",
        "run this again later; the ballots of a dead writer expire after a day",
        null);
  }
}
