package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.FaultyStore.Died;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.maintenance.ExpireBackup;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.retention.RetentionPolicy.Every;
import io.lodestone.repository.retention.RetentionPolicy.Rule;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What was promised can be restored, after every expiry and wherever one stops. */
final class ExpiryTest {
  private static final RetentionPolicy POLICY =
      RetentionPolicy.parse("keep: any point for 48 h, hourly for 7 d, daily for 30 d");
  private static final RetentionPolicy SHORT =
      RetentionPolicy.parse("any point for 12 h, daily for 4 d");
  private static final long FIRST_SEED = 4;

  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofHours(2), Duration.ofHours(12)), 1L << 30);

  /** How many random lives the property is tried on. */
  private static final int LIVES = Integer.getInteger("lodestone.expiry.lives", 6);

  /** Between how many of the changes somebody else comes in; many try them all. */
  private static final int POINTS = Integer.getInteger("lodestone.interleaving.points", 8);

  /** What was written and expired, and beside it the same without any expiry. */
  private final ObjectStore store = new MemoryObjectStore();

  private final ObjectStore whole = new MemoryObjectStore();

  @Test
  @Tag("slow")
  @Tag("ci")
  void everyPromisedPointCanBeRestoredAfterEveryCrash() throws Exception {
    LongHistory life = new LongHistory(1);
    live(life, 12);
    boolean died = true;
    int crashes = 0;
    for (int change = 1; died; change++) {
      died = diesBefore(change, POLICY, life.now());
      crashes += died ? 1 : 0;
      checkPromises(store, POLICY, life.now());
    }
    assertThat(crashes).isPositive();
    assertThat(verify(store)).isEmpty();
  }

  @Test
  @Tag("slow")
  void randomLivesKeepWhatRandomPoliciesPromise() throws Exception {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + LIVES; seed++) {
      new ExpiryTest().keepsPromises(seed);
    }
  }

  private void keepsPromises(long seed) throws Exception {
    Random random = new Random(seed);
    LongHistory life = new LongHistory(seed);
    RetentionPolicy policy = randomPolicy(random);
    for (int round = 0; round < 4; round++) {
      live(life, 1 + random.nextInt(6));
      if (random.nextBoolean()) {
        LogCompactor.compact(
            Repository.open(store), Histories.LINEAGE, LEVELS, Histories.SMALL_PARTS);
      }
      diesBefore(1 + random.nextInt(60), policy, life.now());
      checkPromises(store, policy, life.now());
      expire(store, policy, life.now());
      checkPromises(store, policy, life.now());
      assertThat(plan(store, policy, life.now()).stale()).as("seed %d", seed).isEmpty();
      assertThat(verify(store)).as("seed %d", seed).isEmpty();
    }
  }

  private static RetentionPolicy randomPolicy(Random random) {
    List<Rule> rules = new ArrayList<>();
    for (Every every : Every.values()) {
      if (random.nextBoolean()) {
        int periodHours =
            switch (every) {
              case HOURLY -> 1;
              case DAILY -> 24;
              case WEEKLY -> 7 * 24;
              case MONTHLY -> 31 * 24;
            };
        rules.add(new Rule(every, Duration.ofHours(random.nextInt(periodHours, 1001))));
      }
    }
    return new RetentionPolicy(Duration.ofHours(random.nextInt(72)), rules, random.nextInt(4));
  }

  @Test
  void whatIsNotPromisedIsGone() throws Exception {
    LongHistory life = new LongHistory(2);
    live(life, 15);
    long before = objects(store);
    ExpiryPlan plan = plan(store, POLICY, life.now());
    ExpiryReport report = Expiry.run(Repository.open(store), plan);

    assertThat(report.objects()).isEqualTo(plan.objects()).isPositive();
    assertThat(report.bytes()).isEqualTo(plan.bytes());
    assertThat(objects(store)).isEqualTo(before - plan.objects() + plan.stale().size());
  }

  @Test
  void whatHasExpiredIsSaidToHaveAndNotGuessed() throws Exception {
    LongHistory life = new LongHistory(3);
    live(life, 10);
    expire(store, new RetentionPolicy(Duration.ZERO, List.of()), life.now());
    Instant oldest =
        RepositoryDescriber.describe(Repository.open(whole))
            .lineages()
            .get(0)
            .ranges()
            .get(0)
            .from();
    assertThatThrownBy(() -> Histories.source(store).at(oldest))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("is not in the backup");
    assertThat(describe().bases()).hasSize(1);
    assertThat(state(store, life.now())).isEqualTo(state(whole, life.now()));
  }

  @Test
  void aMarkedRevisionStaysUntilItIsUnmarked() throws Exception {
    LongHistory life = new LongHistory(5);
    live(life, 10);
    RetentionPolicy none = new RetentionPolicy(Duration.ZERO, List.of());
    Repository repository = Repository.open(store);
    long marked = describe().ranges().get(0).firstRevision() + 3;
    new Marks(repository.log(Histories.LINEAGE)).add(marked, Clock.systemUTC());
    expire(store, none, life.now());
    assertThat(rows(Histories.source(store).at(marked)))
        .isEqualTo(rows(Histories.source(whole).at(marked)));

    new Marks(repository.log(Histories.LINEAGE)).remove(marked);
    expire(store, none, life.now());
    assertThatThrownBy(() -> rows(Histories.source(store).at(marked)))
        .isInstanceOf(LodestoneException.class);
    assertThatThrownBy(
            () -> new Marks(repository.log(Histories.LINEAGE)).add(marked, Clock.systemUTC()))
        .isInstanceOf(LodestoneException.class);
    assertThat(new Marks(repository.log(Histories.LINEAGE)).list()).isEmpty();
  }

  @Test
  void theMarkOfAMassDeletionKeepsNothingOnceItHasRunOut() throws Exception {
    LongHistory life = new LongHistory(5);
    live(life, 10);
    RetentionPolicy none = new RetentionPolicy(Duration.ZERO, List.of());
    Repository repository = Repository.open(store);
    long marked = describe().ranges().get(0).firstRevision() + 3;
    Clock now = Clock.fixed(life.now(), ZoneOffset.UTC);
    new Marks(repository.log(Histories.LINEAGE))
        .set(new Mark(marked, now.instant(), Optional.of(life.now().plusSeconds(60))));
    Expiry.run(repository, Histories.LINEAGE, none, now);
    assertThat(rows(Histories.source(store).at(marked))).isNotEmpty();

    Clock later = Clock.offset(now, Duration.ofMinutes(2));
    assertThat(
            new ExpiryPlanner(repository.log(Histories.LINEAGE))
                .plan(none, later.instant())
                .objects())
        .isPositive();
    Expiry.run(repository, Histories.LINEAGE, none, later);
    assertThat(new Marks(repository.log(Histories.LINEAGE)).list()).isEmpty();
    assertThatThrownBy(() -> rows(Histories.source(store).at(marked)))
        .isInstanceOf(LodestoneException.class);
  }

  @Test
  void anExpiryPlansAgainAfterAMarkThatCameInBetween() throws Exception {
    LongHistory life = new LongHistory(6);
    live(life, 10);
    RetentionPolicy nothing = new RetentionPolicy(Duration.ZERO, List.of());
    long marked = describe().ranges().get(0).firstRevision();
    FaultyStore interrupted = new FaultyStore(store).runBefore(1, () -> mark(marked));
    Clock now = Clock.fixed(life.now(), ZoneOffset.UTC);
    ExpiryReport report = Expiry.run(Repository.open(interrupted), Histories.LINEAGE, nothing, now);
    assertThat(report.objects()).isPositive();
    assertThat(rows(Histories.source(store).at(marked)))
        .isEqualTo(rows(Histories.source(whole).at(marked)));
  }

  private void mark(long revision) {
    try {
      new Marks(Repository.open(store).log(Histories.LINEAGE)).add(revision, Clock.systemUTC());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aMarkThatComesBetweenPlanAndExpiryStopsIt() throws Exception {
    LongHistory life = new LongHistory(6);
    live(life, 10);
    Repository repository = Repository.open(store);
    ExpiryPlan plan = plan(store, new RetentionPolicy(Duration.ZERO, List.of()), life.now());
    long marked = describe().ranges().get(0).firstRevision();
    new Marks(repository.log(Histories.LINEAGE)).add(marked, Clock.systemUTC());
    long before = objects(store);
    assertThatThrownBy(() -> Expiry.run(repository, plan))
        .hasMessageContaining("has changed since");
    assertThat(objects(store)).isEqualTo(before);
    assertThat(rows(Histories.source(store).at(marked)))
        .isEqualTo(rows(Histories.source(whole).at(marked)));
  }

  @Test
  void aCompactionBesideAnExpiryTakesNoPromisedPoint() throws Exception {
    LongHistory life = new LongHistory(9);
    live(life, 8);
    FaultyStore alone = new FaultyStore(Histories.copyOf(store));
    expireOnce(alone, life.now());
    assertThat(alone.changes()).isGreaterThan(10);
    for (int change = 1; change <= alone.changes(); change += 1 + alone.changes() / POINTS) {
      ObjectStore shared = Histories.copyOf(store);
      FaultyStore between = new FaultyStore(shared);
      between.runBefore(change, Histories.repeatable(() -> compact(shared)));
      Histories.repeatable(() -> expireOnce(between, life.now())).run();
      checkFinished(shared, life.now());
    }
  }

  @Test
  void anExpiryBesideACompactionTakesNoPromisedPoint() throws Exception {
    LongHistory life = new LongHistory(10);
    live(life, 5);
    FaultyStore alone = new FaultyStore(Histories.copyOf(store));
    compact(alone);
    assertThat(alone.changes()).isGreaterThan(10);
    for (int change = 1; change <= alone.changes(); change += 1 + alone.changes() / POINTS) {
      ObjectStore shared = Histories.copyOf(store);
      FaultyStore between = new FaultyStore(shared);
      between.runBefore(change, Histories.repeatable(() -> expireOnce(shared, life.now())));
      Histories.repeatable(() -> compact(between)).run();
      checkFinished(shared, life.now());
    }
  }

  @Test
  void bothOnThreadsOfTheirOwnTakeNoPromisedPoint() throws Exception {
    LongHistory life = new LongHistory(11);
    live(life, 5);
    for (int round = 0; round < 4; round++) {
      ObjectStore shared = Histories.copyOf(store);
      Histories.together(() -> compact(shared), () -> expireOnce(shared, life.now()));
      checkFinished(shared, life.now());
    }
  }

  private static void compact(ObjectStore store) throws IOException, InterruptedException {
    LogCompactor.compact(Repository.open(store), Histories.LINEAGE, LEVELS, Histories.SMALL_PARTS);
  }

  private static void expireOnce(ObjectStore store, Instant now) throws IOException {
    Repository repository = Repository.open(store);
    Expiry.run(repository, new ExpiryPlanner(repository.log(Histories.LINEAGE)).plan(SHORT, now));
  }

  /** Every promise is kept, also once both have finished their work. */
  private void checkFinished(ObjectStore shared, Instant now) throws Exception {
    checkPromises(shared, SHORT, now);
    compact(shared);
    expireOnce(shared, now);
    checkPromises(shared, SHORT, now);
    assertThat(verify(shared)).isEmpty();
    assertThat(plan(shared, SHORT, now).stale()).isEmpty();
  }

  @Test
  void reportsRefusedDeletionAsShortfall() throws Exception {
    LongHistory life = new LongHistory(7);
    live(life, 10);
    long locked = plan(store, POLICY, life.now()).stale().get(0).lastSeq();
    Clock clock = Clock.fixed(life.now(), ZoneOffset.UTC);

    assertThat(expireAndProve(new LockedStore(store, locked), clock))
        .singleElement()
        .asString()
        .contains("AccessDenied");
    assertThat(expireAndProve(store, clock)).isEmpty();
  }

  @Test
  void noticesThatKeptPointIsGoneAfterExpiry() throws Exception {
    LongHistory life = new LongHistory(7);
    live(life, 10);
    Clock clock = Clock.fixed(life.now(), ZoneOffset.UTC);
    ExpireBackup expiry =
        new ExpireBackup(Repository.open(store), Histories.LINEAGE, POLICY, false, clock);
    ExpireBackup.Planned plan = expiry.plan();
    List<ExpiryReport> done = expiry.run(plan, Consent.NONE).requireComplete();

    expire(store, new RetentionPolicy(Duration.ZERO, List.of()), life.now());

    assertThat(expiry.prove(plan, done)).singleElement().asString().contains("was to be kept");
  }

  private static List<Shortfall> expireAndProve(ObjectStore store, Clock clock) throws Exception {
    return new ExpireBackup(Repository.open(store), Histories.LINEAGE, POLICY, false, clock)
        .run(Consent.NONE)
        .shortfalls();
  }

  @Test
  void aRefusedDeleteIsReportedAndThePlanGoesOn() throws Exception {
    LongHistory life = new LongHistory(7);
    live(life, 10);
    ExpiryPlan plan = plan(store, POLICY, life.now());
    long last = plan.stale().get(plan.stale().size() - 1).lastSeq();
    LockedStore locked = new LockedStore(store, last);
    ExpiryReport report = Expiry.run(Repository.open(locked), plan);
    assertThat(report.refused()).hasSize(1);
    assertThat(report.refused().get(0).message()).contains("AccessDenied");
    assertThat(report.objects()).isEqualTo(plan.objects() - 1);
    checkPromises(store, POLICY, life.now());
    assertThat(verify(store)).isEmpty();

    expire(store, POLICY, life.now());
    assertThat(plan(store, POLICY, life.now()).stale()).isEmpty();
  }

  @Test
  void anAgentWritesOnWhileTheOldExpires() throws Exception {
    LongHistory life = new LongHistory(8);
    live(life, 8);
    List<StreamItem> next = life.nextStretch();
    try (RepositoryWriter writer = Histories.writer(store)) {
      Histories.feed(writer, next.subList(0, next.size() / 2), 2);
      expire(store, POLICY, life.now());
      Histories.feed(writer, next.subList(next.size() / 2, next.size()), 2);
    }
    Histories.write(whole, next, 2);
    checkPromises(store, POLICY, life.now());
    assertThat(verify(store)).isEmpty();
  }

  private void live(LongHistory life, int stretches) throws Exception {
    for (int i = 0; i < stretches; i++) {
      List<StreamItem> items = life.nextStretch();
      Histories.write(store, items, 2);
      Histories.write(whole, items, 2);
    }
  }

  private boolean diesBefore(int change, RetentionPolicy policy, Instant now) throws Exception {
    ExpiryPlan plan = plan(store, policy, now);
    try {
      Expiry.run(Repository.open(new FaultyStore(store).dieBefore(change)), plan);
      return false;
    } catch (Died e) {
      return true;
    }
  }

  static ExpiryPlan plan(ObjectStore store, RetentionPolicy policy, Instant now) throws Exception {
    return new ExpiryPlanner(Repository.open(store).log(Histories.LINEAGE)).plan(policy, now);
  }

  static void expire(ObjectStore store, RetentionPolicy policy, Instant now) throws Exception {
    assertThat(Expiry.run(Repository.open(store), plan(store, policy, now)).refused()).isEmpty();
  }

  /** Holds every promised point against the repository that nothing was taken from. */
  private void checkPromises(ObjectStore kept, RetentionPolicy policy, Instant now)
      throws Exception {
    checkPromises(kept, whole, policy, now);
  }

  /**
   * @param whole the same history, from which nothing was taken
   */
  static void checkPromises(
      ObjectStore kept, ObjectStore whole, RetentionPolicy policy, Instant now) throws Exception {
    Instant end =
        ResumePosition.last(Repository.open(whole).log(Histories.LINEAGE))
            .orElseThrow()
            .end()
            .orElseThrow()
            .at();
    List<Instant> promised = new ArrayList<>(policy.points(end).keySet());
    for (Instant time = allFrom(whole, policy, end); !time.isAfter(end); ) {
      promised.add(time);
      time = time.plusSeconds(3 * 3600 + 1);
    }
    promised.add(end);
    RecoveryPointIndex all =
        RecoveryPointIndex.read(new EntryLog(whole, ContentCipher.NONE, Histories.LINEAGE));
    for (Instant point : promised) {
      Optional<Long> expected = ifKnown(() -> all.revisionAt(point, Instant.MAX));
      if (expected.isPresent()) {
        assertThat(answers(kept, point)).as("point %s at %s", point, now).isEqualTo(expected);
      }
    }
    for (Instant point : sample(promised)) {
      if (ifKnown(() -> all.revisionAt(point, Instant.MAX)).isPresent()) {
        assertThat(state(kept, point)).as("state at %s", point).isEqualTo(state(whole, point));
      }
    }
  }

  /** From when on every point is promised. */
  private static Instant allFrom(ObjectStore whole, RetentionPolicy policy, Instant end)
      throws Exception {
    List<BaseDescription> bases =
        RepositoryDescriber.describe(Repository.open(whole)).lineages().get(0).bases();
    Instant any = end.minus(policy.anyPoint());
    if (policy.bases() == 0) {
      return any;
    }
    Instant first = bases.get(Math.max(bases.size() - policy.bases(), 0)).capturedAt();
    return first.isBefore(any) ? first : any;
  }

  /** Reading whole states is what takes time. */
  private static List<Instant> sample(List<Instant> points) {
    List<Instant> sample = new ArrayList<>();
    for (int i = 0; i < points.size(); i += 1 + points.size() / 12) {
      sample.add(points.get(i));
    }
    return sample;
  }

  /** The revision at a time; empty where nothing is known of it. */
  private static Optional<Long> answers(ObjectStore store, Instant time) throws Exception {
    return ifKnown(() -> Histories.source(store).at(time).until().orElseThrow());
  }

  private static Optional<Long> ifKnown(Callable<Long> revision) throws Exception {
    try {
      return Optional.of(revision.call());
    } catch (LodestoneException e) {
      assertThat(e).hasMessageContaining("is not in the backup");
      return Optional.empty();
    }
  }

  static Map<ByteString, RevisionRecord> state(ObjectStore store, Instant time) throws Exception {
    return rows(Histories.source(store).at(time));
  }

  /** The newest row of each key that is alive. */
  private static Map<ByteString, RevisionRecord> rows(RepositorySource source) throws Exception {
    Map<ByteString, RevisionRecord> rows = new HashMap<>();
    for (StreamItem item :
        Histories.read(source.openAtBase(Reason.INITIAL), StreamOrder.atBase())) {
      if (item instanceof RevisionRecord row) {
        rows.put(row.key(), row);
      }
    }
    rows.values().removeIf(RevisionRecord::tombstone);
    return rows;
  }

  private static List<Damage> verify(ObjectStore store) throws Exception {
    return RepositoryVerifier.verify(Repository.open(store), Progress.NONE).problems();
  }

  private RepositoryDescription.LineageDescription describe() throws Exception {
    return RepositoryDescriber.describe(Repository.open(store)).lineages().get(0);
  }

  private long objects(ObjectStore of) throws Exception {
    return RepositoryDescriber.describe(Repository.open(of)).lineages().get(0).objects();
  }
}
