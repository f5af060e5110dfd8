package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Finds out which revisions and times of a lineage can be restored, and which base (full snapshot)
 * and log entries each of them needs. To build the index, only two headers are read for each base:
 * that of the base, and that of the last entry before the next base. Immutable.
 */
final class RecoveryPointIndex {
  private static final int INTERPOLATIONS = 2;

  private final EntryLog log;
  private final List<RecoverableRange> recoverable;
  private final long lastSeq;

  private RecoveryPointIndex(EntryLog log, List<RecoverableRange> recoverable, long lastSeq) {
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
   */
  record RecoverableRange(
      EntryHeader base, long lastSeq, LogState end, Optional<Instant> silentFrom) {

    static final Comparator<RecoverableRange> BY_BASE = Comparator.comparing(s -> s.base().seq());

    /** The first revision that can be restored from this range. */
    long firstRevision() {
      return Math.max(base.state().compactScheduled(), 1);
    }

    /** The prefix to which the backup is limited; empty if it has all keys. */
    ByteString prefix() {
      return base.base().flatMap(BaseHeaderFields::prefix).orElse(ByteString.EMPTY);
    }

    /**
     * Fails if the backup does not cover all these keys: that a key is missing would then mean
     * nothing.
     */
    void requireKept(KeyRange keys) {
      if (!prefix().isEmpty() && !KeyRange.prefix(prefix()).contains(keys)) {
        throw new LodestoneException(
            "lineage "
                + base.lineage()
                + " holds the keys that begin with '"
                + KeyText.of(prefix())
                + "' only, and not all that is asked for",
            "ask for keys below that prefix");
      }
    }

    boolean covers(long revision) {
      return revision >= firstRevision() && revision <= end.revision();
    }
  }

  static RecoveryPointIndex read(EntryLog log) throws IOException {
    return read(log, range -> false);
  }

  /**
   * Reads the ranges from the newest backwards, and leaves out those before the first that is
   * enough.
   */
  static RecoveryPointIndex read(EntryLog log, Predicate<RecoverableRange> isEnough)
      throws IOException {
    OptionalLong last = log.lastSeq();
    if (last.isEmpty()) {
      return new RecoveryPointIndex(log, List.of(), 0);
    }
    long lastSeq = last.getAsLong();
    long firstSeq = log.firstSeq().orElseThrow();
    List<RecoverableRange> stretches = new ArrayList<>();
    Optional<Instant> silentFrom = Optional.empty();
    long seq = lastSeq;
    while (seq >= firstSeq) {
      EntryHeader end = log.header(seq);
      if (end.kind() == Kind.EXPIRED) {
        silentFrom = end.span().orElseThrow().silentFrom();
        seq = end.firstSeq() - 1;
      } else if (end.state().baseSeq() >= firstSeq) {
        EntryHeader base = base(log, end);
        RecoverableRange range = new RecoverableRange(base, seq, end.state(), silentFrom);
        stretches.add(range);
        silentFrom = Optional.empty();
        seq = isEnough.test(range) ? 0 : base.seq() - 1;
      } else {
        seq = 0;
      }
    }
    Collections.reverse(stretches);
    return new RecoveryPointIndex(log, stretches, lastSeq);
  }

  private static EntryHeader base(EntryLog log, EntryHeader next) throws IOException {
    long seq = next.state().baseSeq();
    EntryHeader base = log.header(seq);
    if (base.kind() != Kind.BASE || base.seq() > next.seq()) {
      throw CorruptionErrors.corrupt(
          log.names().entry(seq), 0, "it must be a BASE before entry " + next.seq());
    }
    return base;
  }

  List<RecoverableRange> recoverable() {
    return recoverable;
  }

  long lastSeq() {
    return lastSeq;
  }

  Optional<RecoverableRange> newest() {
    return recoverable.isEmpty()
        ? Optional.empty()
        : Optional.of(recoverable.get(recoverable.size() - 1));
  }

  long newestRevision() {
    return newest().orElseThrow(this::empty).end().revision();
  }

  /** Whether nothing after {@code range} has expired, up to the end of the log. */
  boolean isCompleteFrom(RecoverableRange range) {
    return recoverable.subList(recoverable.indexOf(range), recoverable.size()).stream()
        .allMatch(later -> later.silentFrom().isEmpty());
  }

  /**
   * The range from which to restore {@code revision}. If possible, this is the one with the newest
   * base that is not later than the revision.
   */
  RecoverableRange covering(long revision) {
    Optional<RecoverableRange> best = Optional.empty();
    for (RecoverableRange range : recoverable) {
      boolean forward = range.base().state().revision() <= revision;
      if (range.covers(revision) && (forward || best.isEmpty())) {
        best = Optional.of(range);
      }
    }
    return best.orElseThrow(() -> notCaptured("revision " + revision));
  }

  /**
   * The last revision that was complete at {@code time}. Fails if nothing is known about that time,
   * or if a wrong clock leaves several revisions possible.
   *
   * @param now the present time; no later recorded time can be right
   */
  long revisionAt(Instant time, Instant now) throws IOException {
    if (!isInOrder(now)) {
      return new RevisionAtTimeWithClockJumps(this, now)
          .revisionAt(time)
          .orElseThrow(() -> notCaptured("the time " + time));
    }
    RecoverableRange range = at(time).orElseThrow(() -> notCaptured("the time " + time));
    return time.isAfter(range.end().at()) ? range.end().revision() : around(range, time).revision();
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
  Optional<RecoverableRange> at(Instant time) {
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
  long lastNeeded(RecoverableRange range, Instant time) throws IOException {
    if (!range.end().at().isAfter(time)) {
      return range.lastSeq();
    }
    EntryHeader entry =
        log.header(
            firstEntry(range.base().seq(), range.lastSeq(), h -> h.state().at().isAfter(time)));
    boolean allLater = entry.first().filter(first -> first.at().isAfter(time)).isPresent();
    return allLater ? entry.firstSeq() - 1 : entry.seq();
  }

  /**
   * The last entry that is needed to restore {@code revision}, which the range covers. Each header
   * costs a request, so the first guesses assume a steady rate of writes. Bisection does the rest.
   */
  long lastNeeded(RecoverableRange range, long revision) throws IOException {
    long below = range.base().seq();
    long belowRevision = range.base().state().revision();
    long above = revision <= belowRevision ? below : range.lastSeq();
    long aboveRevision = range.end().revision();
    for (int guesses = 0; above - below > 1; guesses++) {
      double share =
          guesses < INTERPOLATIONS
              ? (double) (revision - belowRevision) / (aboveRevision - belowRevision)
              : 0.5;
      EntryHeader guess =
          log.header(Math.min(below + (long) Math.ceil(share * (above - below)), above - 1));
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
    return log.header(above).seq();
  }

  static boolean isGap(RecoverableRange before, RecoverableRange after) {
    return after.firstRevision() > before.end().revision() + 1;
  }

  /** The last revision that was complete at a time, and the recorded times around that. */
  record Found(long revision, Instant from, Instant to) {}

  /** The state within a range at a time between its base and its end. */
  Found around(RecoverableRange range, Instant time) throws IOException {
    long seq = firstEntry(range.base().seq(), range.lastSeq(), h -> h.state().at().isAfter(time));
    EntryHeader header = log.header(seq);
    boolean segment = header.kind() == Kind.SEGMENT;
    long before = segment ? header.firstSeq() - 1 : Math.max(seq - 1, range.base().seq());
    LogState known = log.header(before).state();
    Found found = new Found(known.revision(), known.at(), header.state().at());
    if (!segment) {
      return found;
    }
    try (EntryContentStream content = new EntryContentStream(log, log.read(seq))) {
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
   * few headers.
   */
  Duration longestSilence(RecoverableRange range, Instant from, Instant to) throws IOException {
    long first = range.base().seq() + 1;
    long last = range.lastSeq();
    Instant before = from;
    Instant next = to;
    while (first <= last) {
      EntryHeader middle = log.header(first + (last - first) / 2);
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
  OptionalLong firstAbove(RecoverableRange range, long revision) throws IOException {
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
   * later entries too. Returns {@code to} if there is none before that.
   */
  private long firstEntry(long from, long to, Predicate<EntryHeader> has) throws IOException {
    long low = from;
    long high = to;
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (has.test(log.header(middle))) {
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
        "what there was at "
            + time
            + " cannot be told for certain: an agent's clock was wrong or was changed around that"
            + " time. It was a revision from "
            + first
            + " to "
            + last
            + " of lineage "
            + log.names().lineage(),
        "choose a revision instead of a time; 'lodestone backup history' and 'backup diff' show"
            + " what changed between two");
  }

  private LodestoneException notCaptured(String what) {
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
        what + " is not in lineage " + log.names().lineage(),
        recoverable.isEmpty()
            ? "no base was finished yet: let the agent run until one is"
            : "what it has, by revision and time: " + ranges);
  }

  LodestoneException empty() {
    return new LodestoneException(
        "lineage " + log.names().lineage() + " has no base to restore from",
        "no base was finished yet: let the agent run until one is");
  }
}
