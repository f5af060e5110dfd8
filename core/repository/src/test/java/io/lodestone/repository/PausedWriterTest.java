package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopyReport;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.UnconditionalStore;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Agents that are paused before any of their requests and wake up at any time, while others take
 * over, and merge and expire what they left. What any of them reports as durable is in the log at
 * that moment.
 */
@Tag("slow")
@Tag("ci")
final class PausedWriterTest {
  private static final int LIVES = Integer.getInteger("lodestone.pauses.lives", 10);
  private static final long FIRST_SEED = Long.getLong("lodestone.pauses.seed", 1);

  /** The store ignores conditions, and all writers use ballots. */
  private static final boolean BALLOTS = Boolean.getBoolean("lodestone.pauses.ballots");

  private static final int TURNS = BALLOTS ? 15_000 : 3_000;
  private static final int BASE_EVERY = 40;
  private static final String SOURCE = "agent-of-the-source";
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final RetentionPolicy POLICY =
      new RetentionPolicy(Duration.ofMinutes(5), List.of());
  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofMinutes(1), Duration.ofMinutes(5)), 1L << 30);

  /** All requests of a writer are made by its own thread: no parts, no heartbeats. */
  private static final WriterSettings ONE_THREAD =
      new WriterSettings(8 << 20, 1 << 20, 1, 1, Duration.ofHours(1), Clock.systemUTC());

  @Test
  void whatAnyWriterReportsAsDurableIsInTheLog() throws Exception {
    live(Mix.AGENTS);
  }

  /** A copy that one run after the other goes on with, beside its own compaction. */
  @Test
  void whatAnyCopyReportsAsCopiedIsThere() throws Exception {
    live(Mix.COPIES);
  }

  @Test
  void aCopyNeverHidesWhatAnAgentHasWrittenAfterTakingItOver() throws Exception {
    live(Mix.COPIES_AND_AGENTS);
  }

  /** In this life, a copy wakes up when the original has merged entries across an agent's end. */
  @Test
  void aCopyDoesNotTakeTheEntriesOfAnAgentForItsOwn() throws Exception {
    new Life(182, Mix.COPIES_AND_AGENTS).live();
  }

  private enum Mix {
    AGENTS,
    COPIES,
    COPIES_AND_AGENTS
  }

  private static void live(Mix writers) throws Exception {
    int reports = 0;
    int fenced = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + LIVES; seed++) {
      Life one = new Life(seed, writers);
      try {
        one.live();
      } catch (AssertionError e) {
        throw new AssertionError("-Dlodestone.pauses.seed=" + seed + " fails again", e);
      }
      reports += one.reports;
      fenced += one.fenced;
    }
    assertThat(reports).isGreaterThan(LIVES);
    assertThat(fenced).isGreaterThanOrEqualTo(writers == Mix.AGENTS ? LIVES : 0);
  }

  /** One repository and all who use it. */
  private static final class Life {
    private final ObjectStore store = new MemoryObjectStore();

    /** Another repository, in peace, of which {@link #store} may be a copy. */
    private final ObjectStore source = new MemoryObjectStore();

    private final Mix writers;
    private final Random random;
    private long newest;
    private int reports;
    private int fenced;

    Life(long seed, Mix writers) {
      this.writers = writers;
      this.random = new Random(seed);
    }

    void live() throws Exception {

      int takeover = writers == Mix.COPIES_AND_AGENTS ? random.nextInt(TURNS / 2) : TURNS;
      try (Turns turns = new Turns(random)) {
        for (int turn = 0; turn < TURNS; turn++) {
          if (turns.running() < 5) {
            boolean copied = writers != Mix.AGENTS && (turn < takeover || random.nextInt(4) == 0);
            begin(turns, copied ? nextOfCopy(turn) : next(turn));
          }
          turns.next();
        }
        turns.finish();
      }
      assertThat(RepositoryVerifier.verify(Repository.open(store), Progress.NONE).problems())
          .isEmpty();
    }

    private void begin(Turns turns, Turns.Work work) {
      if (BALLOTS) {
        long seed = random.nextLong();
        turns.begin(store, through -> work.run(UnconditionalStore.withBallots(through, seed)));
      } else {
        turns.begin(store, work);
      }
    }

    private Turns.Work next(int number) {
      int revisions = 1 + random.nextInt(30);
      WriterIdentity holder = new WriterIdentity("agent-" + number, "host", 1);
      return switch (random.nextInt(5)) {
        case 0, 1 -> through -> orNot(() -> compact(through));
        case 2 -> through -> orNot(() -> expire(through));
        default -> through -> orNot(() -> write(through, holder, revisions, true));
      };
    }

    private Turns.Work nextOfCopy(int number) throws IOException, InterruptedException {
      write(source, new WriterIdentity(SOURCE, "host", 1), 1 + random.nextInt(30), false);
      if (random.nextInt(3) == 0) {
        compact(source);
      }
      if (random.nextInt(6) == 0) {
        expire(source);
      }
      WriterIdentity holder = new WriterIdentity("copy-" + number, "host", 1);
      return random.nextInt(3) == 0
          ? through -> orNot(() -> compact(through))
          : through -> orNot(() -> copy(through, holder));
    }

    private void copy(ObjectStore through, WriterIdentity holder)
        throws IOException, InterruptedException {
      RepositoryCopyReport done =
          LineageCopier.copy(
              Repository.open(source),
              Repository.openOrCreate(through),
              Histories.LINEAGE,
              new RepositoryCopySettings(holder, 1, ONE_THREAD, bytes -> {}));
      checkFound(done.revision(), SOURCE);
    }

    /** Whoever finds somebody else at work says so, and what to do. */
    private void orNot(Histories.Work work) throws InterruptedException {
      try {
        work.run();
      } catch (FencedException e) {
        fenced++;
      } catch (LodestoneException e) {
        assertThat(e.hint()).isNotEmpty();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("its holder is still writing; try again");
      }
    }

    private void write(ObjectStore through, WriterIdentity holder, int revisions, boolean checked)
        throws IOException, InterruptedException {
      try (RepositoryWriter writer =
          Writers.open(
              Repository.openOrCreate(through),
              Histories.CLUSTER,
              holder,
              TakeoverTimeout.FORCED,
              ONE_THREAD)) {
        long done = writer.resumeFrom().end().map(ResumePosition.End::revision).orElse(0L);
        for (long revision = done + 1; revision <= done + revisions; revision++) {
          capture(writer, revision, holder.agentId());
          long durable = writer.commit();
          if (checked) {
            checkFound(durable, holder.agentId());
          }
        }
      }
    }

    /**
     * Each revision changes the same key, ten seconds after the one before; the value tells who has
     * captured it.
     */
    private static void capture(RepositoryWriter writer, long revision, String agent)
        throws IOException, InterruptedException {
      // Agents of two repositories never capture a revision in the very same instant.
      Instant at = START.plusSeconds(10 * revision).plusMillis(agent.equals(SOURCE) ? 1 : 0);
      if (revision % BASE_EVERY == 1) {
        writer.accept(
            new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, ""), at, Reason.REQUESTED));
        writer.accept(new Compaction(revision, revision));
      }
      KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key"));
      row.setCreateRevision(1).setModRevision(revision).setVersion(revision);
      row.setValue(ByteString.copyFromUtf8(agent));
      writer.accept(RevisionRecord.put(new Revision(revision, 0), row.build()));
      writer.accept(new Complete(revision, at));
    }

    /** Asks the store itself, between two requests of others. */
    private void checkFound(long durable, String agent) throws IOException, InterruptedException {
      RepositorySource log = Histories.source(store).at(durable);
      RevisionRecord found = null;
      for (StreamItem item : Histories.read(log.openAtBase(Reason.INITIAL), StreamOrder.atBase())) {
        found = item instanceof RevisionRecord row ? row : found;
      }
      assertThat(found.main()).isEqualTo(durable);
      assertThat(found.value().toStringUtf8()).as("revision %d", durable).endsWith(agent);
      newest = Math.max(newest, durable);
      reports++;
    }

    private static void compact(ObjectStore through) throws IOException, InterruptedException {
      CompactionReport unused =
          LogCompactor.compact(Repository.open(through), Histories.LINEAGE, LEVELS, ONE_THREAD);
    }

    private void expire(ObjectStore through) throws IOException {
      Repository repository = Repository.open(through);
      Instant now = START.plusSeconds(10 * newest);
      ExpiryReport unused =
          Expiry.run(
              repository, new ExpiryPlanner(repository.log(Histories.LINEAGE)).plan(POLICY, now));
    }
  }
}
