package io.lodestone.replica;

import io.lodestone.mvcc.Engine;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.follow.LogFeed;
import io.lodestone.repository.lineage.Successor;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Reads one lineage for a standby, and limits how often the repository is asked for news. Confined
 * to one thread.
 */
@NullMarked
final class LineageReading implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(350);
  private static final Duration RELIST = Duration.ofSeconds(10);

  /** How often to look for a successor with another cluster id, which lists all lineages. */
  private static final Duration SEARCH = Duration.ofMinutes(1);

  private final Repository repository;
  private final Lineage lineage;
  private final LogFeed feed;
  private final BackupReplay replay;
  private Optional<Successor> successor = Optional.empty();
  private boolean successorIsNew;
  private long highestUsed;
  private Optional<?> refreshedFor = Optional.empty();
  private long polledNanos = System.nanoTime();
  private long relistedNanos = polledNanos;
  private long searchedNanos = polledNanos - SEARCH.toNanos();
  private boolean polled = true;

  LineageReading(
      Repository repository, Lineage lineage, Engine engine, SourceFollower.Listener audience)
      throws IOException {
    this.repository = repository;
    this.lineage = lineage;
    this.feed = new LogFeed(repository, lineage);
    this.replay = new BackupReplay(feed, engine, audience);
  }

  /**
   * Looks for new entries and for a successor, as far as that is due.
   *
   * @param request present if somebody waits for the log's present end; each is served once
   */
  void refresh(Optional<?> request) throws IOException {
    long now = System.nanoTime();
    boolean asked = request.isPresent() && !request.equals(refreshedFor);
    refreshedFor = request;
    boolean search = now - searchedNanos >= SEARCH.toNanos();
    if (asked || now - relistedNanos >= RELIST.toNanos()) {
      relistedNanos = now;
      feed.relist();
      search |= asked || repository.hasNextTimeline(lineage);
      polled = true;
    } else if (now - polledNanos >= POLL.toNanos()) {
      polledNanos = now;
      search |= successor.isEmpty() && feed.hasEnded();
      feed.poll();
      polled = true;
    }
    if (search) {
      searchedNanos = now;
      successor = Successor.find(repository, lineage);
      successorIsNew = true;
      highestUsed = new RepositorySource(repository, lineage).usedRevisions().highest();
    }
  }

  /**
   * Returns whether to read the log's end now: once for each poll, when the replay may have it
   * already.
   */
  boolean isEndDue(BackupReplay.Progress progress) {
    boolean due = polled || progress != BackupReplay.Progress.MORE;
    polled = false;
    return due;
  }

  /** Returns the highest revision of all related lineages, as of the last search. */
  long highestUsed() {
    return highestUsed;
  }

  LogFeed feed() {
    return feed;
  }

  BackupReplay replay() {
    return replay;
  }

  /** Returns the successor once after each search, since judging it costs requests. */
  Optional<Successor> takeNewSuccessor() {
    Optional<Successor> found = successorIsNew ? successor : Optional.empty();
    successorIsNew = false;
    return found;
  }

  Optional<Successor> successor() {
    return successor;
  }

  @Override
  public void close() {
    feed.close();
  }
}
