package io.lodestone.repository.verdict;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds missing and truncated objects of a backup log from listings. It reads each entry once, to
 * learn its size and its parts, and remembers them for later rounds. So a round costs one request
 * for each thousand objects, and one for each new entry. It does not notice changed bytes in an
 * object that it has read before, or in a part. Confined to one thread.
 */
final class PresenceCheck {

  /** The most entries that one round lists of a range. The next round continues after them. */
  private static final int WINDOW = 10_000;

  /** Beyond so many, the oldest entries without parts are forgotten, and checked only to exist. */
  private static final int MOST_KNOWN = 2_000;

  /** The most suspects that one round looks at. */
  private static final int MOST_CONFIRMED = 20;

  /** How much is read at a time. An audit shares its heap and its connections with the log. */
  private static final long BATCH_BYTES = 2 << 20;

  private static final int MOST_IN_BATCH = 16;

  /**
   * What a round may read of the entries that are not known yet.
   *
   * @param wholeBytes after the newest entries of this total size, only headers are read
   */
  record Budget(int entries, long wholeBytes) {}

  /** An entry or a span as a listing shows it. */
  private record Listed(String name, long firstSeq, long lastSeq, long sizeBytes) {
    boolean isSpan() {
      return firstSeq < lastSeq;
    }
  }

  /** An entry or a span as it was read, with the size of each part by its name. */
  private record Known(String name, long sizeBytes, Map<String, Long> parts) {}

  private final NavigableMap<Long, Known> knownByFirstSeq = new TreeMap<>();

  /** Entries up to here are not read again. Spans are. */
  private long forgottenUpTo;

  /** Where the next window of the newest range begins. */
  private long cursor;

  /** Checks the base of the newest range, and the next window of its entries. */
  public List<Damage> checkNewest(EntryLog log, RecoverableRange range, Budget budget)
      throws IOException {
    long base = range.base().seq();
    knownByFirstSeq.headMap(base).clear();
    long from = base < cursor && cursor <= range.lastSeq() ? cursor : base;
    List<Listed> window = list(log, from, range.lastSeq());
    long to = window.size() < WINDOW ? range.lastSeq() : window.get(window.size() - 1).lastSeq();
    cursor = to + 1;
    Set<Long> suspects = holes(window, from, to);
    if (from > base) {
      suspects.addAll(withWrongParts(log, base, Map.of(base, parts(log, range.base()))));
    }
    learn(log, window, budget, suspects);
    Map<Long, Map<String, Long>> parts = new HashMap<>();
    if (from == base) {
      parts.put(base, parts(log, range.base()));
    }
    for (Listed listed : window) {
      Optional<Known> known = known(listed);
      known.ifPresent(one -> parts.put(listed.firstSeq(), one.parts()));
      if (known.filter(one -> one.sizeBytes() != listed.sizeBytes()).isPresent()) {
        suspects.add(listed.firstSeq());
      }
    }
    suspects.addAll(withWrongParts(log, from, parts));
    return confirm(log, suspects);
  }

  /** Checks that the base of a range and all its entries exist. Reads none of them. */
  public static List<Damage> checkOlder(EntryLog log, RecoverableRange range) throws IOException {
    long base = range.base().seq();
    Set<Long> suspects = withWrongParts(log, base, Map.of(base, parts(log, range.base())));
    for (long from = base; from <= range.lastSeq(); ) {
      List<Listed> window = list(log, from, range.lastSeq());
      long to = window.size() < WINDOW ? range.lastSeq() : window.get(window.size() - 1).lastSeq();
      suspects.addAll(holes(window, from, to));
      from = to + 1;
    }
    return confirm(log, suspects);
  }

  /** The first {@link #WINDOW} objects that stand for entries in {@code [from, to]}, in order. */
  private static List<Listed> list(EntryLog log, long from, long to) throws IOException {
    LineageObjectNames names = log.names();
    List<Listed> listed = new ArrayList<>();
    UnspannedEntries.visitFirst(
        log,
        from,
        to,
        WINDOW,
        (seq, size) -> listed.add(new Listed(names.entry(seq), seq, seq, size)));
    long end = listed.size() < WINDOW ? to : listed.get(listed.size() - 1).lastSeq();
    // Spans are listed second: one that replaces an entry exists before the entry is deleted.
    Iterator<StoredObject> spans = log.store().list(names.spans(), "");
    while (spans.hasNext()) {
      StoredObject object = spans.next();
      names
          .spanOf(object.name())
          .filter(span -> span.overlaps(from, end))
          .ifPresent(
              span ->
                  listed.add(
                      new Listed(
                          object.name(), span.firstSeq(), span.lastSeq(), object.sizeBytes())));
    }
    listed.sort(
        Comparator.comparingLong(Listed::firstSeq).thenComparingLong(one -> -one.lastSeq()));
    List<Listed> outermost = new ArrayList<>();
    for (Listed one : listed) {
      if (outermost.isEmpty() || outermost.get(outermost.size() - 1).lastSeq() < one.lastSeq()) {
        outermost.add(one);
      }
    }
    return outermost;
  }

  /** The first entry of each run of entries in {@code [from, to]} for which nothing stands. */
  private static Set<Long> holes(List<Listed> window, long from, long to) {
    Set<Long> holes = new TreeSet<>();
    long next = from;
    for (Listed listed : window) {
      if (listed.firstSeq() > next) {
        holes.add(next);
      }
      next = listed.lastSeq() + 1;
    }
    if (next <= to) {
      holes.add(next);
    }
    return holes;
  }

  private Optional<Known> known(Listed listed) {
    return Optional.ofNullable(knownByFirstSeq.get(listed.firstSeq()))
        .filter(known -> known.name().equals(listed.name()));
  }

  /** Reads entries that are not known yet, the newest first. */
  private void learn(EntryLog log, List<Listed> window, Budget budget, Set<Long> suspects)
      throws IOException {
    List<Listed> unknown =
        Lists.reverse(window).stream()
            .filter(listed -> known(listed).isEmpty())
            .filter(listed -> listed.lastSeq() > forgottenUpTo || listed.isSpan())
            .limit(budget.entries())
            .toList();
    Set<Listed> whole = new HashSet<>();
    long bytes = 0;
    for (Listed listed : unknown) {
      if (bytes < budget.wholeBytes()) {
        whole.add(listed);
        bytes += listed.sizeBytes();
      }
    }
    long largest =
        unknown.stream()
            .mapToLong(Listed::sizeBytes)
            .reduce(BATCH_BYTES / MOST_IN_BATCH, Math::max);
    List<Optional<Learned>> learned = new ArrayList<>();
    EntryLog stored = log.unauthenticated();
    for (List<Listed> batch : Lists.partition(unknown, (int) Math.max(1, BATCH_BYTES / largest))) {
      learned.addAll(
          ReadAhead.all(log, batch, listed -> read(stored, listed, whole.contains(listed))));
    }
    for (int i = 0; i < unknown.size(); i++) {
      if (learned.get(i).isEmpty()) {
        suspects.add(unknown.get(i).firstSeq());
      } else {
        Learned entry = learned.get(i).get();
        knownByFirstSeq.subMap(entry.firstSeq(), true, entry.lastSeq(), true).clear();
        knownByFirstSeq.put(entry.firstSeq(), entry.known());
      }
    }
    forgetOldest(log);
  }

  private record Learned(long firstSeq, long lastSeq, Known known) {}

  /** Empty if the entry is damaged. */
  private static Optional<Learned> read(EntryLog log, Listed listed, boolean whole)
      throws IOException {
    try {
      if (!whole) {
        EntryHeader header = log.header(listed.firstSeq());
        Known known = new Known(listed.name(), listed.sizeBytes(), parts(log, header));
        return Optional.of(new Learned(listed.firstSeq(), listed.lastSeq(), known))
            .filter(any -> listed.sizeBytes() > header.content().bytes());
      }
      OpenedObject<EntryHeader> entry = log.read(listed.firstSeq());
      EntryHeader header = entry.header();
      return Optional.of(
          new Learned(
              header.firstSeq(),
              header.seq(),
              new Known(entry.name(), entry.sizeBytes(), parts(log, header))));
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
      return Optional.empty();
    }
  }

  private void forgetOldest(EntryLog log) {
    Iterator<Map.Entry<Long, Known>> oldest = knownByFirstSeq.entrySet().iterator();
    while (knownByFirstSeq.size() > MOST_KNOWN && oldest.hasNext()) {
      Map.Entry<Long, Known> entry = oldest.next();
      if (entry.getValue().parts().isEmpty()
          && entry.getValue().name().startsWith(log.names().entries())) {
        forgottenUpTo = Math.max(forgottenUpTo, entry.getKey());
        oldest.remove();
      }
    }
  }

  private static Map<String, Long> parts(EntryLog log, EntryHeader header) {
    return header.parts().stream()
        .collect(
            Collectors.toUnmodifiableMap(
                part -> log.names().part(part.set(), part.number()), PartReference::bytes));
  }

  /** The entries from {@code from} on with a part that is missing or has another size. */
  private static Set<Long> withWrongParts(
      EntryLog log, long from, Map<Long, Map<String, Long>> partsBySeq) throws IOException {
    Map<String, Long> wanting = new HashMap<>();
    partsBySeq.values().forEach(wanting::putAll);
    Set<BaseSet> baseSets = new HashSet<>();
    List<String> numbered = new ArrayList<>();
    for (String name : wanting.keySet()) {
      BaseSet.of(name).ifPresentOrElse(baseSets::add, () -> numbered.add(name));
    }
    for (BaseSet set : baseSets) {
      log.store()
          .list(log.names().parts() + set.id() + "/", "")
          .forEachRemaining(part -> wanting.remove(part.name(), part.sizeBytes()));
    }
    if (!numbered.isEmpty()) {
      String directory = log.names().parts();
      String last = Collections.max(numbered);
      Iterator<StoredObject> listed =
          log.store().list(directory, LineageObjectNames.upperBound(directory, from - 1));
      for (String name = ""; name.compareTo(last) < 0 && listed.hasNext(); ) {
        StoredObject part = listed.next();
        name = part.name();
        wanting.remove(name, part.sizeBytes());
      }
    }
    return partsBySeq.entrySet().stream()
        .filter(entry -> !Collections.disjoint(entry.getValue().keySet(), wanting.keySet()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Looks at each suspect by itself, since a listing may have run into a compaction or expiry. */
  public static List<Damage> confirm(EntryLog log, Set<Long> suspects) throws IOException {
    List<Damage> damage = new ArrayList<>();
    for (long seq : Iterables.limit(new TreeSet<>(suspects), MOST_CONFIRMED)) {
      try {
        EntryLog fresh = log.reopened().unauthenticated();
        for (PartReference part : fresh.read(seq).header().parts()) {
          OptionalLong size = fresh.store().size(fresh.names().part(part.set(), part.number()));
          if (!size.equals(OptionalLong.of(part.bytes()))) {
            OpenedObject<PartHeader> unused = fresh.read(part); // fails with the exact cause
          }
        }
      } catch (LodestoneException e) {
        Damage found = Damage.orRethrow(e);
        if (found.isCurrent(log)) {
          damage.add(found);
        }
      }
    }
    return damage;
  }
}
