package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.retention.ExpiryPlan.Kept;
import io.lodestone.repository.retention.ExpiryPlan.Stale;
import io.lodestone.repository.retention.ExpiryReport.Refusal;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.FullRepository;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Deletes the entries of a backup log that an {@link ExpiryPlan} names. It deletes nothing in
 * favour of something damaged: it reads the base and the log that follow each run of stale entries,
 * and keeps the run unless they are intact.
 *
 * <p>Then it creates spans that mark these entries as expired. From then on, readers ignore the
 * entries, so the log stays valid even after a crash. Then it checks whether somebody has marked a
 * revision to keep, or has compacted the same entries, since the plan was made. If so, it removes
 * the spans again and deletes nothing. Otherwise it deletes the entries.
 *
 * <p>If the repository is too full even for a span, content is deleted first. After a crash in
 * between, those points count as damaged until the next expiry. Confined to one thread.
 */
public final class Expiry {
  private static final int ATTEMPTS = 5;

  private final EntryLog log;
  private final ExpiryPlan plan;
  private final List<SpanName> announced = new ArrayList<>();
  private final DamageListener listener;
  private final List<Refusal> refused = new ArrayList<>();
  private long objects;
  private long bytes;

  private Expiry(EntryLog log, ExpiryPlan plan, DamageListener listener) {
    this.listener = listener;
    this.log = log;
    this.plan = plan;
  }

  /**
   * Carries a plan out, also while an agent writes. Fails, and deletes nothing, if something was
   * marked or compacted since the plan was made. Reads the kept base and log that follow each run
   * of stale entries first, and keeps that run if they are damaged. Whenever it stops, everything
   * that the plan keeps can be restored; planning and expiring again finishes the work.
   */
  public static ExpiryReport run(Repository repository, ExpiryPlan plan) throws IOException {
    repository.root().allowSpans();
    return new Expiry(repository.log(plan.lineage()), plan, repository.damage()).execute();
  }

  /**
   * Deletes what retention does not keep, counted from now, and the cluster's marks that have run
   * out. Plans again if something was marked, compacted or expired between plan and deletion, for
   * example by an agent.
   */
  public static ExpiryReport run(
      Repository repository, Lineage lineage, RetentionPolicy policy, Clock clock)
      throws IOException {
    return run(
        repository,
        new ExpiryPlanner(repository.log(lineage)).plan(policy, clock.instant()),
        policy,
        clock);
  }

  /** The same, beginning with a plan that was made for this policy. */
  public static ExpiryReport run(
      Repository repository, ExpiryPlan first, RetentionPolicy policy, Clock clock)
      throws IOException {
    Lineage lineage = first.lineage();
    for (Lineage timeline : repository.lineages()) {
      if (timeline.clusterId() == lineage.clusterId()) {
        new Marks(repository.log(timeline)).removeRunOut(clock.instant());
      }
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return run(
            repository,
            attempt == 1
                ? first
                : new ExpiryPlanner(repository.log(lineage)).plan(policy, clock.instant()));
      } catch (OutdatedPlanException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** The backup log was changed after the expiry was planned. Nothing has been deleted. */
  public static final class OutdatedPlanException extends LodestoneException {
    private static final long serialVersionUID = 1L;

    OutdatedPlanException(Lineage lineage) {
      super(
          "lineage " + lineage + " has changed since its expiry was planned",
          "something was marked, compacted or expired concurrently: plan again");
    }
  }

  private ExpiryReport execute() throws IOException {
    List<Stale> replaced = new ArrayList<>();
    for (Stale stale : plan.stale()) {
      if (isReplaced(stale)) {
        replaced.add(stale);
      }
    }
    if (tryAnnounce(replaced)) {
      checkUnchanged();
      for (Stale stale : replaced) {
        delete(stale);
      }
    } else {
      announceAfterMakingRoom(replaced);
    }
    new SourceHashes(log).dropExpired(RecoveryPointIndex.read(log.reopened()));
    return new ExpiryReport(plan, objects, bytes, refused);
  }

  /** Whether the kept entries that follow the stale ones are intact. */
  private boolean isReplaced(Stale stale) throws IOException {
    if (plan.spans().contains(SpanName.expired(stale.firstSeq(), stale.lastSeq()))) {
      return true; // Only the leftovers of an earlier expiry remain.
    }
    Kept next =
        plan.kept().stream()
            .filter(run -> run.firstSeq() > stale.lastSeq())
            .findFirst()
            .orElseThrow();
    Optional<Damage> damage =
        IntactEntries.firstDamage(log.reopened(), next.firstSeq(), next.lastSeq());
    if (damage.isPresent()) {
      listener.recordNew(log, List.of(damage.get()));
      refused.add(
          new Refusal(
              log.names().entry(stale.firstSeq()),
              "the entries "
                  + stale.firstSeq()
                  + " to "
                  + stale.lastSeq()
                  + " are kept, because the backup after them is damaged: "
                  + damage.get().message()));
    }
    return damage.isEmpty();
  }

  /** Creates the spans. Returns false if the repository has no room for them. */
  private boolean tryAnnounce(List<Stale> replaced) throws IOException {
    try {
      for (Stale stale : replaced) {
        if (!isAnnounced(stale)) {
          create(expired(stale));
        }
      }
      return true;
    } catch (IOException | LodestoneException e) {
      if (!FullRepository.isCauseOf(e)) {
        throw e;
      }
      return false;
    }
  }

  private boolean isAnnounced(Stale stale) {
    SpanName name = SpanName.expired(stale.firstSeq(), stale.lastSeq());
    return plan.spans().contains(name) || announced.contains(name);
  }

  private void announceAfterMakingRoom(List<Stale> replaced) throws IOException {
    List<EntryHeader> spans = new ArrayList<>();
    for (Stale stale : replaced) {
      if (!isAnnounced(stale)) {
        spans.add(expired(stale));
      }
    }
    checkUnchanged();
    deleteEarly(replaced, this::isContent);
    if (objects == 0) {
      // Small bases have their content within the entry.
      deleteEarly(
          replaced,
          (object, stale) ->
              headerOf(object).filter(entry -> entry.kind() == Kind.BASE).isPresent());
    }
    for (EntryHeader span : spans) {
      create(span);
    }
    for (Stale stale : replaced) {
      delete(stale);
    }
  }

  private interface Choice {
    boolean includes(String object, Stale stale) throws IOException;
  }

  private void deleteEarly(List<Stale> replaced, Choice choice) throws IOException {
    for (Stale stale : replaced) {
      Iterator<StoredObject> going =
          new SpannedObjects(log, stale.firstSeq(), stale.lastSeq()).withBases();
      while (going.hasNext()) {
        StoredObject object = going.next();
        if (choice.includes(object.name(), stale)) {
          delete(object);
        }
      }
    }
  }

  private Optional<EntryHeader> headerOf(String object) throws IOException {
    OptionalLong seq = log.names().seqNeeding(object);
    return seq.isPresent() ? log.readableHeader(seq.getAsLong()) : Optional.empty();
  }

  /**
   * Whether this object may go before its span exists. The next plan needs the bases and the end of
   * each range, and a CLAIM still fences the writer before it.
   */
  private boolean isContent(String object, Stale stale) throws IOException {
    if (object.startsWith(log.names().parts())) {
      return true;
    }
    Optional<EntryHeader> entry = headerOf(object).filter(one -> one.firstSeq() > stale.firstSeq());
    return entry.isPresent()
        && entry.get().kind() == Kind.SEGMENT
        && log.readableHeader(entry.get().seq() + 1)
            .filter(next -> next.kind() == Kind.SEGMENT)
            .isPresent();
  }

  private void create(EntryHeader header) throws IOException {
    SpanName name = SpanName.expired(header.firstSeq(), header.seq());
    SealedObject span = SealedObject.entry(log.cipher(), header, CompressedFrames.NONE);
    if (!IdempotentCreate.create(log.store(), log.names().span(name), span.bytes())) {
      throw changed();
    }
    announced.add(name);
  }

  private EntryHeader expired(Stale stale) throws IOException {
    Optional<EntryHeader> first = log.readableHeader(stale.firstSeq());
    Optional<EntryHeader> last = log.readableHeader(stale.lastSeq());
    EntryHeader behind = log.header(stale.lastSeq() + 1);
    if (first.filter(header -> header.firstSeq() != stale.firstSeq()).isPresent()
        || behind.firstSeq() != stale.lastSeq() + 1) {
      throw changed();
    }
    Sha256 previous = first.isPresent() ? first.get().previous() : hashBefore(stale);
    return ExpiredSpan.header(stale.firstSeq(), previous, last, behind, silentFrom(stale, behind));
  }

  /** The hash of the last kept entry before the stale ones, if there is one. */
  private Sha256 hashBefore(Stale stale) throws IOException {
    boolean follows = plan.kept().stream().anyMatch(run -> run.lastSeq() == stale.firstSeq() - 1);
    return follows ? ChainLink.of(log.read(stale.firstSeq() - 1)).hash() : Sha256.NONE;
  }

  /** The first time at which the expired entries changed the state before them. */
  private Instant silentFrom(Stale stale, EntryHeader behind) throws IOException {
    long seq = stale.firstSeq();
    while (seq <= stale.lastSeq()) {
      Optional<EntryHeader> readable = log.readableHeader(seq);
      if (readable.isEmpty()) {
        return log.lastReadable(1, seq - 1)
            .map(before -> before.state().at())
            .orElse(Instant.EPOCH);
      }
      EntryHeader header = readable.get();
      Optional<Instant> from =
          header.span().flatMap(Span::silentFrom).or(() -> header.first().map(First::at));
      if (from.isPresent()) {
        return from.get();
      }
      if (header.kind() == Kind.BASE) {
        return silentFromBase(stale, header);
      }
      seq = header.seq() + 1;
    }
    return behind.state().at();
  }

  /**
   * The time at which a base has changed the state. If the revisions just before the base were
   * never captured, only the last recorded time before it is known.
   */
  private Instant silentFromBase(Stale stale, EntryHeader base) throws IOException {
    if (stale.firstSeq() == 1) {
      return base.state().at();
    }
    LogState before = log.readableHeader(stale.firstSeq() - 1).orElse(base).state();
    boolean gap = base.state().compactScheduled() > before.revision() + 1;
    return gap ? before.at() : base.state().at();
  }

  private void checkUnchanged() throws IOException {
    boolean spansAsPlanned =
        log.allSpans().stream()
            .filter(span -> !plan.spans().contains(span) && !announced.contains(span))
            .noneMatch(this::concernsExpired);
    boolean marksAsPlanned = plan.marks().containsAll(new Marks(log).list());
    if (spansAsPlanned && marksAsPlanned) {
      return;
    }
    for (SpanName span : announced) {
      log.store().delete(log.names().span(span));
    }
    throw changed();
  }

  private boolean concernsExpired(SpanName span) {
    return plan.stale().stream()
        .anyMatch(stale -> span.overlaps(stale.firstSeq(), stale.lastSeq()));
  }

  private OutdatedPlanException changed() {
    return new OutdatedPlanException(plan.lineage());
  }

  private void delete(Stale stale) throws IOException {
    Iterator<StoredObject> going =
        new SpannedObjects(log, stale.firstSeq(), stale.lastSeq()).withBases();
    while (going.hasNext()) {
      delete(going.next());
    }
  }

  private void delete(StoredObject object) throws IOException {
    try {
      log.store().delete(object.name());
      objects++;
      bytes += object.sizeBytes();
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      refused.add(new Refusal(object.name(), e.getMessage()));
    }
  }
}
