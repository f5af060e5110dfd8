package io.lodestone.repository.verify;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks the backup of a {@link Lineage} for damage. Reads every object as a restore would, and
 * continues after each problem that it finds. Holds one object at a time. Confined to one thread.
 */
public final class RepositoryVerifier {
  private final ObjectStore store;
  private final ContentCipher cipher;
  private final Progress progress;
  private final List<Damage> problems = new ArrayList<>();
  private long objects;
  private long bytes;
  private long records;
  private long listedParts;
  private long namedParts;
  private long sourceHashes;
  private long strangers;

  private EntryLog log;
  private ReadAhead<OpenedObject<EntryHeader>> ahead;
  private KeyIndexCheck keys;
  private long end;
  private LineageObjectNames names;
  private Optional<ChainLink> previous = Optional.empty();
  private Optional<StreamOrder> order = Optional.empty();
  private Optional<EntryHeader> before = Optional.empty();

  private RepositoryVerifier(ObjectStore store, ContentCipher cipher, Progress progress) {
    this.store = store;
    this.cipher = cipher;
    this.progress = progress;
  }

  /** Reads and checks everything, and records the result for the verdict of each lineage. */
  public static VerifyReport verify(Repository repository, Progress progress)
      throws IOException, InterruptedException {
    return verify(repository, repository.lineages(), progress);
  }

  /** The same for one lineage. */
  public static VerifyReport verify(Repository repository, Lineage lineage, Progress progress)
      throws IOException, InterruptedException {
    return verify(repository, List.of(lineage), progress);
  }

  private static VerifyReport verify(
      Repository repository, List<Lineage> lineages, Progress progress)
      throws IOException, InterruptedException {
    repository.requireKeys();
    RepositoryVerifier verifier =
        new RepositoryVerifier(repository.store(), repository.cipher(), progress);
    repository.root().check().ifPresent(verifier.problems::add);
    for (Lineage lineage : lineages) {
      List<Damage> found = verifier.verify(lineage);
      OptionalWrites.tryWrite(
          "the result",
          repository.warnings(),
          () -> new CheckResults(repository.log(lineage)).verified(found));
    }
    return verifier.report();
  }

  private VerifyReport report() {
    return new VerifyReport(
        problems,
        objects,
        bytes,
        records,
        strangers + Math.max(listedParts - namedParts, 0),
        sourceHashes);
  }

  /** Adds a lineage to the report, and returns its damage. */
  private List<Damage> verify(Lineage lineage) throws IOException, InterruptedException {
    int known = problems.size();
    log = new EntryLog(store, cipher, lineage);
    names = log.names();
    previous = Optional.empty();
    order = Optional.empty();
    before = Optional.empty();
    ahead = ReadAhead.entries(log);
    end = checkedEnd();
    keys = new KeyIndexCheck(log, 0, end);
    long expected = 0;
    Iterator<StoredObject> entries = store.list(names.entries(), "");
    while (entries.hasNext()) {
      StoredObject entry = entries.next();
      OptionalLong seq = names.seqOf(entry.name());
      if (seq.isEmpty()) {
        strangers++;
      } else {
        long from = expected > 0 ? expected : log.firstCovered(seq.getAsLong());
        expected = verifyTo(from, seq.getAsLong());
      }
    }
    if (expected > 0 && end >= expected) {
      expected = verifyTo(expected, end);
    }
    countParts();
    // The log may begin with a later entry than 1, but not after the newest base.
    RecoveryPointIndex.read(log.reopened(), newest -> true).damage().stream()
        .filter(found -> problems.stream().noneMatch(told -> told.object().equals(found.object())))
        .toList()
        .forEach(problems::add);
    if (problems.size() == known) {
      checkSourceHash();
    }
    return problems.subList(known, problems.size()).stream()
        .map(
            found ->
                new Damage(
                    found.object(),
                    found.message().contains(found.object())
                        ? found.message()
                        : "object " + found.object() + ": " + found.message()))
        .toList();
  }

  /**
   * Compares the newest state for which the source has returned a hash. A failed comparison is
   * repeated once: its base may have expired meanwhile, and an earlier one can be used too.
   */
  private void checkSourceHash() throws IOException {
    if (sourceHashProblem().isPresent()) {
      sourceHashProblem().ifPresent(problems::add);
    }
  }

  private Optional<Damage> sourceHashProblem() throws IOException {
    try {
      RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
      Optional<SourceHash> told = new SourceHashes(log).newestComparable(recoveryPoints);
      if (told.isEmpty()) {
        return Optional.empty();
      }
      HashKv ours = new BackupHashKv(log, recoveryPoints, told.get()).hashAs(told.get());
      if (told.get().agrees(ours)) {
        sourceHashes++;
        return Optional.empty();
      }
      return Optional.of(
          new Damage(names.sourceHash(told.get().revision()), told.get().describeDifference(ours)));
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e; // what could not be read is not damaged
    } catch (LodestoneException e) {
      return Optional.of(new Damage(names.sourceHashes(), e.getMessage()));
    }
  }

  /** Verifies everything in [from, to], entries or spans; returns the seq after it. */
  private long verifyTo(long from, long to) throws IOException, InterruptedException {
    long seq = from;
    while (seq <= to) {
      Optional<SpanName> span = log.spanOver(seq);
      if (span.isPresent()) {
        seq = verifyWhatIsThere(seq, names.span(span.get()), span.get().lastSeq() + 1);
      } else if (seq == to) {
        seq = verifyWhatIsThere(seq, names.entry(seq), seq + 1);
      } else {
        seq = passHole(seq, to);
      }
    }
    return Math.max(seq, from);
  }

  /**
   * Reports that {@code seq} is missing, unless a span has replaced it meanwhile; returns the next
   * entry to verify.
   */
  private long passHole(long seq, long to) throws IOException {
    List<SpanName> spans = log.allSpans();
    if (log.spanOver(seq).isPresent()) {
      return seq;
    }
    long next =
        spans.stream()
            .mapToLong(SpanName::firstSeq)
            .filter(first -> first > seq)
            .reduce(to, Math::min);
    missing(seq, next - 1);
    return next;
  }

  /**
   * The log's last entry; 0 if it cannot be determined. Also detects entries missing at the end,
   * which only the writer's heartbeat can show.
   */
  private long checkedEnd() throws IOException {
    try {
      return log.lastSeq().orElse(0);
    } catch (MissingObjectException e) {
      problem(e.name(), e.getMessage());
      return 0;
    }
  }

  private void missing(long from, long to) {
    problem(names.entry(from), "missing" + (to > from ? ", and all entries up to " + to : ""));
    reset();
  }

  private void reset() {
    previous = Optional.empty();
    order = Optional.empty();
    before = Optional.empty();
  }

  /**
   * Works like {@link #verifyEntry}, but returns {@code seq} if the object was merged or has
   * expired meanwhile, which is no damage: its replacement is to be verified then.
   */
  private long verifyWhatIsThere(long seq, String name, long after)
      throws IOException, InterruptedException {
    int known = problems.size();
    long next = verifyEntry(seq, name, after);
    if (problems.size() == known) {
      return next;
    }
    List<SpanName> unused = log.allSpans();
    String now = log.spanOver(seq).map(names::span).orElseGet(() -> names.entry(seq));
    if (now.equals(name)) {
      return next;
    }
    problems.subList(known, problems.size()).clear();
    reset();
    return seq;
  }

  /**
   * Verifies the entry {@code seq} or its replacement, and returns the seq after it; {@code after}
   * if it cannot be read.
   */
  private long verifyEntry(long seq, String name, long after)
      throws IOException, InterruptedException {
    OpenedObject<EntryHeader> entry;
    try {
      entry = ahead.forward(seq, end);
      read(entry.sizeBytes());
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e; // what could not be read is not damaged
    } catch (LodestoneException e) {
      problem(name, e.getMessage());
      reset();
      return after;
    }
    if (entry.header().firstSeq() != seq) {
      // The entry was merged meanwhile. The beginning of the span was verified entry by entry.
      reset();
    }
    try {
      previous.ifPresent(link -> EntryLog.checkLink(entry, link));
      before.ifPresent(earlier -> checkHeaders(entry, earlier));
    } catch (LodestoneException e) {
      problem(name, e.getMessage());
    }
    previous = Optional.of(ChainLink.of(entry));
    before = Optional.of(entry.header());
    verifyContent(name, entry);
    return entry.header().seq() + 1;
  }

  private static void checkHeaders(OpenedObject<EntryHeader> entry, EntryHeader before) {
    EntryHeader header = entry.header();
    boolean claim = header.kind() == Kind.CLAIM;
    boolean epochFits =
        header.span().isPresent()
            ? header.epoch() >= before.epoch()
            : header.epoch() == before.epoch() + (claim ? 1 : 0);
    if (!epochFits) {
      throw entry.badHeader("its epoch is " + header.epoch() + " behind " + before.epoch());
    }
    if (before.kind() == Kind.END) {
      throw entry.badHeader("it follows the end of the lineage");
    }
    boolean still = claim || header.kind() == Kind.END;
    boolean anew = before.kind() == Kind.EXPIRED && header.state().equals(LogState.NOWHERE);
    if (still && !anew && !header.state().equals(before.state())) {
      throw entry.badHeader("it changes where the history stands, which it must not");
    }
  }

  private void verifyContent(String name, OpenedObject<EntryHeader> entry)
      throws IOException, InterruptedException {
    EntryHeader header = entry.header();
    if (header.kind() == Kind.BASE) {
      order = Optional.of(StreamOrder.atBaseOfAny());
    }
    if (header.kind() == Kind.EXPIRED) {
      order = Optional.empty();
    }
    boolean hasContent = header.kind() == Kind.BASE || header.kind() == Kind.SEGMENT;
    if (!hasContent || order.isEmpty()) {
      // After damage, only hashes are checked until the next base, since the order depends on the
      // items before.
      verifyParts(header);
      return;
    }
    try (LogStream items = LogStream.of(log, entry)) {
      keys.begin(header);
      replay(items, order.get());
      problems.addAll(keys.finish());
      header.parts().forEach(part -> read(part.bytes()));
      namedParts += header.parts().size();
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e; // what could not be read is not damaged
    } catch (LodestoneException e) {
      int known = problems.size();
      verifyParts(header);
      if (problems.size() == known) {
        problem(name, e.getMessage());
      }
      reset();
    }
  }

  private void replay(LogStream items, StreamOrder stream)
      throws IOException, InterruptedException {
    for (StreamItem item = items.next(); !(item instanceof End); item = items.next()) {
      stream.advance(item);
      if (item instanceof RevisionRecord row) {
        keys.take(row);
        records++;
      }
    }
  }

  private void verifyParts(EntryHeader header) throws IOException {
    for (PartReference part : header.parts()) {
      namedParts++;
      try {
        read(log.read(part).sizeBytes());
      } catch (UnreachableStoreException | RefusedStoreException e) {
        throw e; // what could not be read is not damaged
      } catch (LodestoneException e) {
        problem(names.part(part.set(), part.number()), e.getMessage());
      }
    }
  }

  private void countParts() throws IOException {
    Iterator<StoredObject> parts = store.list(names.parts(), "");
    while (parts.hasNext()) {
      listedParts += names.isKeyIndex(parts.next().name()) ? 0 : 1;
    }
  }

  private void read(long size) {
    objects++;
    bytes += size;
    progress.read(objects, bytes);
  }

  private void problem(String object, String message) {
    problems.add(new Damage(object, message));
  }
}
