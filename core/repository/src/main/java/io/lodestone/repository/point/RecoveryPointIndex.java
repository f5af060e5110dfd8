package io.lodestone.repository.point;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds out which revisions and times of a lineage can be restored, and which base (full snapshot)
 * and log entries each of them needs. To build the index, only two headers are read for each base:
 * that of the base, and that of the last entry before the next base.
 *
 * <p>A range says what was captured, not that all its objects are intact. If the header of a base
 * is damaged, its entries count as a continuation of the range before. Immutable.
 */
public final class RecoveryPointIndex {
  private static final int INTERPOLATIONS = 2;

  private final EntryLog log;
  private final List<RecoverableRange> recoverable;
  private final long lastSeq;
  private final List<Damage> damage;

  /**
   * @param damage the headers that could not be read
   */
  public RecoveryPointIndex(
      EntryLog log, List<RecoverableRange> recoverable, long lastSeq, List<Damage> damage) {
    this.damage = List.copyOf(damage);
    this.log = log;
    this.recoverable = List.copyOf(recoverable);
    this.lastSeq = lastSeq;
  }

  /**
   * A base and the entries after it.
   *
   * @param lastSeq the last entry before the next base, or before expired entries
   * @param end the state after the last entry
   * @param silentFrom the time until which this end was the newest state; only if the entries after
   *     it have expired
   * @param cutBy present if damage hides what has followed this end
   */
  public record RecoverableRange(
      EntryHeader base,
      long lastSeq,
      LogState end,
      Optional<Instant> silentFrom,
      Optional<Damage> cutBy) {

    public static final Comparator<RecoverableRange> BY_BASE =
        Comparator.comparing(s -> s.base().seq());

    /** The first revision that can be restored from this range. */
    public long firstRevision() {
      return Math.max(base.state().compactScheduled(), 1);
    }

    /** The prefix to which the backup is limited; empty if it has all keys. */
    public ByteString prefix() {
      return base.base().flatMap(BaseHeaderFields::prefix).orElse(ByteString.EMPTY);
    }

    /**
     * Fails if the backup does not cover all these keys: that a key is missing would then mean
     * nothing.
     */
    public void requireKept(KeyRange keys) {
      if (!prefix().isEmpty() && !KeyRange.prefix(prefix()).contains(keys)) {
        throw new LodestoneException(
            "lineage "
                + base.lineage()
                + " contains only the keys that begin with '"
                + KeyText.of(prefix())
                + "', which does not cover the request",
            "ask for keys under that prefix");
      }
    }

    public boolean covers(long revision) {
      return revision >= firstRevision() && revision <= end.revision();
    }
  }

  public static RecoveryPointIndex read(EntryLog log) throws IOException {
    return read(log, range -> false);
  }

  /**
   * Reads the ranges from the newest backwards, and leaves out those before the first that is
   * enough.
   */
  public static RecoveryPointIndex read(EntryLog log, Predicate<RecoverableRange> isEnough)
      throws IOException {
    return new RecoveryPointScan(log).read(isEnough);
  }

  public EntryLog log() {
    return log;
  }

  /** The damaged headers that were met while this index was built. */
  public List<Damage> damage() {
    return damage;
  }

  /** Those of the damaged headers that may hide revisions in {@code (after, last]}. */
  public List<Damage> damageBetween(long after, long last) throws IOException {
    long fromSeq =
        recoverable.stream()
            .filter(range -> range.base().state().revision() <= after)
            .mapToLong(range -> range.base().seq())
            .max()
            .orElse(0);
    long toSeq =
        recoverable.stream()
            .filter(range -> range.end().revision() >= last)
            .mapToLong(RecoverableRange::lastSeq)
            .min()
            .orElse(Long.MAX_VALUE);
    List<Damage> between = new ArrayList<>();
    for (Damage one : damage) {
      if (log.seqNeeding(one.object()).stream().allMatch(seq -> seq >= fromSeq && seq <= toSeq)) {
        between.add(one);
      }
    }
    return between;
  }

  /** The damage that hides the end of the log; empty if the newest range reaches it. */
  public Optional<Damage> damageAtEnd() {
    return newest().isPresent() ? newest().get().cutBy() : damage.stream().findFirst();
  }

  /** This index with only those points that need none of the damaged objects. */
  public RecoveryPointIndex without(List<Damage> known) throws IOException {
    NavigableMap<Long, Damage> bySeq = new TreeMap<>();
    for (Damage one : Iterables.concat(damage, known)) {
      log.seqNeeding(one.object()).ifPresent(seq -> bySeq.putIfAbsent(seq, one));
    }
    List<RecoverableRange> intact = new ArrayList<>();
    for (RecoverableRange range : recoverable) {
      Map.Entry<Long, Damage> first = bySeq.ceilingEntry(range.base().seq());
      if (first == null || first.getKey() > range.lastSeq()) {
        intact.add(range);
        continue;
      }
      long cut = log.spanOver(first.getKey()).map(SpanName::firstSeq).orElse(first.getKey());
      log.lastReadable(range.base().seq(), cut - 1)
          .map(
              end ->
                  new RecoverableRange(
                      range.base(),
                      end.seq(),
                      end.state(),
                      Optional.empty(),
                      Optional.of(first.getValue())))
          .ifPresent(intact::add);
    }
    return new RecoveryPointIndex(log, intact, lastSeq, damage);
  }

  public List<RecoverableRange> recoverable() {
    return recoverable;
  }

  public long lastSeq() {
    return lastSeq;
  }

  public Optional<RecoverableRange> newest() {
    return recoverable.isEmpty()
        ? Optional.empty()
        : Optional.of(recoverable.get(recoverable.size() - 1));
  }

  public long newestRevision() {
    return newest().orElseThrow(this::empty).end().revision();
  }

  /** Whether nothing after {@code range} has expired, up to the end of the log. */
  public boolean isCompleteFrom(RecoverableRange range) {
    return recoverable.subList(recoverable.indexOf(range), recoverable.size()).stream()
        .allMatch(later -> later.silentFrom().isEmpty() && later.cutBy().isEmpty());
  }

  /**
   * The range from which to restore {@code revision}. If possible, this is the one with the newest
   * base that is not later than the revision.
   */
  public RecoverableRange covering(long revision) {
    return findCovering(revision).orElseThrow(() -> notCaptured("revision " + revision));
  }

  /** Like {@link #covering}, but empty if no range has the revision. */
  public Optional<RecoverableRange> findCovering(long revision) {
    Optional<RecoverableRange> best = Optional.empty();
    for (RecoverableRange range : recoverable) {
      boolean forward = range.base().state().revision() <= revision;
      if (range.covers(revision) && (forward || best.isEmpty())) {
        best = Optional.of(range);
      }
    }
    return best;
  }

  /**
   * The last revision that was complete at {@code time}. Fails if nothing is known about that time,
   * or if a wrong clock leaves several revisions possible.
   *
   * @param now the present time; no later recorded time can be right
   */
  public long revisionAt(Instant time, Instant now) throws IOException {
    if (!isInOrder(now)) {
      return new RevisionAtTimeWithClockJumps(this, now)
          .revisionAt(time)
          .orElseThrow(() -> notCaptured("the time " + time));
    }
    RecoverableRange range = at(time).orElseThrow(() -> notCaptured("the time " + time));
    if (!time.isAfter(range.end().at())) {
      return around(range, time).revision();
    }
    if (range.cutBy().isPresent()) {
      throw hidden(time, range.cutBy().get(), range.end());
    }
    return range.end().revision();
  }

  /** Whether recorded times only go forward from range to range, and end before {@code now}. */
  private boolean isInOrder(Instant now) {
    Instant latest = Instant.MIN;
    for (RecoverableRange range : recoverable) {
      Instant begin = range.base().state().at();
      if (begin.isBefore(latest) || range.end().at().isBefore(begin)) {
        return false;
      }
      latest = range.end().at();
    }
    return !latest.isAfter(now);
  }

  /**
   * The range that contains the state at {@code time}; empty if nothing is known about that time.
   */
  public Optional<RecoverableRange> at(Instant time) {
    Optional<RecoverableRange> found = Optional.empty();
    Optional<RecoverableRange> next = Optional.empty();
    for (RecoverableRange range : recoverable) {
      if (!range.base().state().at().isAfter(time)) {
        found = Optional.of(range);
        next = Optional.empty();
      } else if (next.isEmpty()) {
        next = Optional.of(range);
      }
    }
    if (found.isEmpty() || !time.isAfter(found.get().end().at())) {
      return found;
    }
    return isSilent(found.get(), next, time) ? Optional.empty() : found;
  }

  /** Whether nothing is known about {@code time}, which is after the end of a range. */
  static boolean isSilent(RecoverableRange before, Optional<RecoverableRange> next, Instant time) {
    return before.silentFrom().isPresent()
        ? !time.isBefore(before.silentFrom().get())
        : next.filter(after -> isGap(before, after)).isPresent();
  }

  /**
   * The last entry that is needed to restore the state at {@code time}, which is within the range.
   */
  public long lastNeeded(RecoverableRange range, Instant time) throws IOException {
    if (!range.end().at().isAfter(time)) {
      return range.lastSeq();
    }
    long seq = firstEntry(range.base().seq(), range.lastSeq(), h -> h.state().at().isAfter(time));
    EntryHeader entry = readable(seq, range.lastSeq());
    boolean allLater = entry.first().filter(first -> first.at().isAfter(time)).isPresent();
    return allLater ? entry.firstSeq() - 1 : entry.seq();
  }

  /**
   * The last entry that is needed to restore {@code revision}, which the range covers. Each header
   * costs a request, so the first guesses assume a steady rate of writes. Bisection does the rest.
   */
  public long lastNeeded(RecoverableRange range, long revision) throws IOException {
    long below = range.base().seq();
    long belowRevision = range.base().state().revision();
    long above = revision <= belowRevision ? below : range.lastSeq();
    long aboveRevision = range.end().revision();
    for (int guesses = 0; above - below > 1; guesses++) {
      double share =
          guesses < INTERPOLATIONS
              ? (double) (revision - belowRevision) / (aboveRevision - belowRevision)
              : 0.5;
      long seq = Math.min(below + (long) Math.ceil(share * (above - below)), above - 1);
      Optional<EntryHeader> readable = log.readableHeader(seq);
      if (readable.isEmpty()) {
        return lastOfObject(firstEntry(below, above, h -> h.state().revision() >= revision));
      }
      EntryHeader guess = readable.get();
      if (guess.state().revision() < revision) {
        below = guess.seq();
        belowRevision = guess.state().revision();
      } else if (guess.first().filter(first -> first.revision() < revision).isPresent()) {
        return guess.seq();
      } else {
        above = guess.firstSeq();
        aboveRevision = guess.state().revision();
      }
    }
    return lastOfObject(above);
  }

  /** When a revision was captured; empty if the backup does not have it. */
  public Optional<Instant> timeOf(long revision) throws IOException {
    Optional<RecoverableRange> range = findCovering(revision);
    if (range.isEmpty() || revision <= range.get().base().state().revision()) {
      return range.map(known -> known.base().state().at());
    }
    try (EntryContentStream content =
        new EntryContentStream(log, log.read(lastNeeded(range.get(), revision)))) {
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        if (i.get() instanceof Complete mark && mark.revision() >= revision) {
          return Optional.of(mark.at());
        }
      }
    }
    return Optional.empty();
  }

  /** The last entry that the object with entry {@code seq} stands for. */
  private long lastOfObject(long seq) throws IOException {
    return log.readableHeader(seq).map(EntryHeader::seq).orElse(seq);
  }

  /** The header of entry {@code seq}, or the next readable one up to {@code last}. */
  private EntryHeader readable(long seq, long last) throws IOException {
    Optional<EntryHeader> found = log.firstReadable(seq, last);
    return found.isPresent() ? found.get() : log.header(last);
  }

  public static boolean isGap(RecoverableRange before, RecoverableRange after) {
    return after.firstRevision() > before.end().revision() + 1;
  }

  /** The last revision that was complete at a time, and the recorded times around that. */
  record Found(long revision, Instant from, Instant to) {}

  /** The last revision that was complete at a time between the base and the end of a range. */
  public long revisionWithin(RecoverableRange range, Instant time) throws IOException {
    return around(range, time).revision();
  }

  /** Like {@link #revisionWithin}, with the last time that is recorded up to {@code time}. */
  public Complete lastMarkWithin(RecoverableRange range, Instant time) throws IOException {
    Found found = around(range, time);
    return new Complete(found.revision(), found.from());
  }

  /** The state within a range at a time between its base and its end. */
  Found around(RecoverableRange range, Instant time) throws IOException {
    long seq = firstEntry(range.base().seq(), range.lastSeq(), h -> h.state().at().isAfter(time));
    EntryHeader header = readable(seq, range.lastSeq());
    long before = Math.max(header.firstSeq() - 1, range.base().seq());
    EntryHeader last = log.lastReadable(range.base().seq(), before).orElse(range.base());
    try {
      // A damaged entry directly before matters only if the time may lie within it.
      boolean begun = header.first().filter(first -> !first.at().isAfter(time)).isPresent();
      boolean adjacent = last.seq() >= before || begun;
      return around(adjacent ? last.state() : log.header(before).state(), header, time);
    } catch (LodestoneException e) {
      Damage damaged = Damage.orRethrow(e);
      if (header.state().revision() != last.state().revision()) {
        throw hidden(time, damaged, last.state());
      }
      return new Found(last.state().revision(), last.state().at(), header.state().at());
    }
  }

  /** The state at a time between the state {@code known} and the end of the entry after it. */
  private Found around(LogState known, EntryHeader header, Instant time) throws IOException {
    Found found = new Found(known.revision(), known.at(), header.state().at());
    if (header.kind() != Kind.SEGMENT || header.first().orElseThrow().at().isAfter(time)) {
      return header
          .first()
          .map(first -> new Found(known.revision(), known.at(), first.at()))
          .orElse(found);
    }
    try (EntryContentStream content = new EntryContentStream(log, log.read(header.seq()))) {
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        if (i.get() instanceof Complete mark) {
          if (mark.at().isAfter(time)) {
            return new Found(found.revision(), found.from(), mark.at());
          }
          found = new Found(mark.revision(), mark.at(), found.to());
        }
      }
    }
    return found;
  }

  /**
   * The longest time between two neighbouring entries of a range, as far as it lies between {@code
   * from} and {@code to}. Halves the range repeatedly, and continues in the half in which more time
   * has passed. So this certainly finds a time that is longer than all others together, and reads
   * few headers. Damaged entries count as silence.
   */
  public Duration longestSilence(RecoverableRange range, Instant from, Instant to)
      throws IOException {
    long first = range.base().seq() + 1;
    long last = range.lastSeq();
    Instant before = from;
    Instant next = to;
    while (first <= last) {
      long half = first + (last - first) / 2;
      Optional<EntryHeader> readable = log.firstReadable(half, last);
      if (readable.isEmpty()) {
        last = half - 1;
        continue;
      }
      EntryHeader middle = readable.get();
      Instant end = middle.state().at();
      Instant begin = middle.span().flatMap(span -> middle.first()).map(First::at).orElse(end);
      Instant reached = Collections.max(List.of(before, Collections.min(List.of(begin, next))));
      Instant left = Collections.max(List.of(reached, Collections.min(List.of(end, next))));
      if (Duration.between(before, reached).compareTo(Duration.between(left, next)) >= 0) {
        last = middle.firstSeq() - 1;
        next = reached;
      } else {
        first = middle.seq() + 1;
        before = left;
      }
    }
    return Duration.between(before, next);
  }

  /** The first entry in [from, to] that has a revision above {@code revision}; empty if none. */
  public OptionalLong firstAbove(RecoverableRange range, long revision) throws IOException {
    if (range.end().revision() <= revision) {
      return OptionalLong.empty();
    }
    long seq =
        firstEntry(
            range.base().seq(), range.lastSeq(), header -> header.state().revision() > revision);
    return OptionalLong.of(log.header(seq).firstSeq());
  }

  /**
   * Finds the first entry for which {@code has} is true, by bisection. It must be true for all
   * later entries too. Returns {@code to} if there is none before that. A damaged entry counts as
   * the next one that can be read.
   */
  private long firstEntry(long from, long to, Predicate<EntryHeader> has) throws IOException {
    long low = from;
    long high = to;
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (has.test(readable(middle, to))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /**
   * The error for a {@code time} at which several revisions are possible, because the clock of an
   * agent was wrong.
   */
  LodestoneException uncertain(Instant time, long first, long last) {
    return new LodestoneException(
            "the state at "
                + time
                + " is ambiguous: an agent's clock was wrong or was changed around that time. It"
                + " was a revision from "
                + first
                + " to "
                + last
                + " of lineage "
                + log.lineage(),
            "choose a revision instead of a time")
        .remediedBy(RepositoryRemedy.COMPARE_REVISIONS);
  }

  /** The error for a time whose revision only a damaged object could tell. */
  private LodestoneException hidden(Instant time, Damage cause, LogState before) {
    return new CorruptDataException(
            "the revision at " + time + " is unknown: " + cause.message(),
            "revision "
                + before.revision()
                + " was the newest at "
                + before.at()
                + ", before the damage")
        .remediedBy(DamageErrors.restoreOf(log, before.revision()));
  }

  public LodestoneException notCaptured(String what) {
    if (recoverable.isEmpty() && !damage.isEmpty()) {
      return empty();
    }
    String ranges =
        String.join(
            ", ",
            recoverable.stream()
                .map(
                    s ->
                        s.firstRevision()
                            + " to "
                            + s.end().revision()
                            + " ("
                            + s.base().state().at()
                            + " to "
                            + s.end().at()
                            + ")")
                .toList());
    return new LodestoneException(
        what + " is not in the backup (lineage " + log.lineage() + ")",
        recoverable.isEmpty()
            ? "no base has been completed yet: keep the agent running until one is"
            : "available revisions and times: " + ranges);
  }

  public LodestoneException empty() {
    if (!damage.isEmpty()) {
      return DamageErrors.nothingIntact(
          "lineage " + log.lineage() + " has no intact base: " + damage.get(0).message());
    }
    return new LodestoneException(
        "lineage " + log.lineage() + " has no base to restore from",
        "no base has been completed yet: keep the agent running until one is");
  }
}
