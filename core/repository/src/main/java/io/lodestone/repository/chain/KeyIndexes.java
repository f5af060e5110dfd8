package io.lodestone.repository.chain;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.Extent;
import io.lodestone.repository.format.IndexedBlock;
import io.lodestone.repository.format.KeySearch;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.RangedObject;
import io.lodestone.repository.format.SortedIndex;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads of a part only the frames that a search needs, as its key index names them. If the index is
 * missing or damaged, or a frame is, the part is read whole: indexes only save reading. Holds the
 * answers of a few indexes. Confined to one thread.
 */
@NullMarked
public final class KeyIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndexes.class);

  /** A smaller part is read whole, if at all. */
  private static final int SMALL_PART_BYTES = 128 << 10;

  /** So many neighbouring indexes are asked at once. */
  private static final int BATCH = 8;

  private final EntryLog log;
  private final Supplier<KeySearch> search;
  private final ObjectBuffer stored = new ObjectBuffer();
  private final ObjectBuffer decrypted = new ObjectBuffer();
  private String set = "";
  private final NavigableMap<Integer, String> namesByLastPart = new TreeMap<>();
  private final Map<String, Optional<Answer>> batch = new HashMap<>();
  private String opened = "";
  private Optional<Answer> answer = Optional.empty();
  private Optional<KeyIndexReader> filters = Optional.empty();

  /** The blocks of a sorted index, and those among them that the search needs. */
  private record Answer(List<IndexedBlock> blocks, BitSet needed) {}

  /**
   * @param search what is still needed; it may need less as the search goes on, but never more
   */
  public KeyIndexes(EntryLog log, Supplier<KeySearch> search) {
    this.log = log;
    this.search = search;
  }

  /**
   * Returns the pieces of a part in order. Together they have each record that the search needs,
   * and the first Complete after it. They are valid until the next call.
   *
   * @param awaitsComplete whether the part's first Complete is needed in any case
   */
  public List<Supplier<Items>> read(PartReference part, boolean awaitsComplete) throws IOException {
    open(part);
    Optional<List<Supplier<Items>>> pieces = Optional.empty();
    if (answer.isPresent()) {
      Answer known = answer.get();
      pieces = ifUsable(opened, () -> readFrames(part, known));
    } else if (filters.isPresent() && !awaitsComplete) {
      KeyIndexReader known = filters.get();
      pieces =
          ifUsable(
              opened,
              () ->
                  known.mayMatter(part.number(), search.get())
                      ? Optional.empty()
                      : Optional.of(List.of()));
    }
    if (pieces.isPresent()) {
      return pieces.get();
    }
    var whole = log.read(part, stored);
    return List.of(() -> Items.of(whole.frames(decrypted)));
  }

  private void open(PartReference part) throws IOException {
    if (!set.equals(part.set())) {
      namesByLastPart.clear();
      for (Iterator<String> names = log.keyIndexes(part.set()); names.hasNext(); ) {
        String name = names.next();
        namesByLastPart.put(LineageObjectNames.lastPart(name), name);
      }
      set = part.set();
    }
    Map.Entry<Integer, String> found = namesByLastPart.ceilingEntry(part.number());
    String name = found == null ? "" : found.getValue();
    if (!name.equals(opened)) {
      boolean sorted = LineageObjectNames.isSortedIndex(name);
      answer = sorted ? answerOf(name) : Optional.empty();
      filters =
          sorted || found == null ? Optional.empty() : ifUsable(name, () -> log.filters(name));
      opened = name;
    }
  }

  private Optional<Answer> answerOf(String name) throws IOException {
    if (!batch.containsKey(name)) {
      List<String> all =
          namesByLastPart.values().stream().filter(LineageObjectNames::isSortedIndex).toList();
      List<String> names = Lists.partition(all, BATCH).get(all.indexOf(name) / BATCH);
      KeySearch now = search.get();
      Iterator<Optional<Answer>> answers =
          ReadAhead.all(log, names, one -> ifUsable(one, () -> ask(one, now))).iterator();
      batch.clear();
      names.forEach(one -> batch.put(one, answers.next()));
    }
    return batch.getOrDefault(name, Optional.empty());
  }

  private Optional<Answer> ask(String name, KeySearch now) throws IOException {
    Optional<SortedIndex> index = log.sortedIndex(name);
    return index.isEmpty()
        ? Optional.empty()
        : Optional.of(new Answer(index.get().blocks(), index.get().find(now)));
  }

  /** Returns empty if the part has to be read whole, or if that is about as cheap. */
  private Optional<List<Supplier<Items>>> readFrames(PartReference part, Answer index)
      throws IOException {
    List<Integer> frames =
        IntStream.range(0, index.blocks.size())
            .filter(i -> index.blocks.get(i).place().number() == part.number())
            .boxed()
            .toList();
    List<Extent> needed =
        frames.stream()
            .filter(index.needed::get)
            .map(i -> index.blocks.get(i).place().extent())
            .toList();
    // Whoever reads every key may store what it reads, and so checks the hash of the whole part.
    boolean whole =
        search.get().keys().isEmpty()
            || part.bytes() < SMALL_PART_BYTES
            || !isWorthIt(part, needed, 0);
    if (frames.isEmpty() || (whole && !needed.isEmpty())) {
      return Optional.empty();
    }
    Optional<Iterator<Supplier<Items>>> fetched =
        needed.isEmpty() ? Optional.of(List.<Supplier<Items>>of().iterator()) : fetch(part, needed);
    return fetched.map(
        next ->
            frames.stream()
                .<Supplier<Items>>map(
                    i ->
                        index.needed.get(i)
                            ? next.next()
                            : () -> Items.of(index.blocks.get(i).marks()))
                .toList());
  }

  private static boolean isWorthIt(PartReference part, List<Extent> requests, long overheadBytes) {
    long bytes = requests.stream().mapToLong(one -> one.length() + overheadBytes).sum();
    return bytes < part.bytes() - part.bytes() / 4;
  }

  private Optional<Iterator<Supplier<Items>>> fetch(PartReference part, List<Extent> frames)
      throws IOException {
    Optional<RangedObject<PartHeader>> opened = log.rangedPart(part);
    if (opened.isEmpty()) {
      return Optional.empty();
    }
    RangedObject<PartHeader> object = opened.get();
    List<Extent> requests = Extent.join(frames, object.overheadBytes());
    if (!isWorthIt(part, requests, object.overheadBytes())) {
      return Optional.empty();
    }
    List<ByteString> answers = ReadAhead.all(log, requests, object::content);
    List<Supplier<Items>> fetched = new ArrayList<>();
    int request = 0;
    for (Extent frame : frames) {
      request += requests.get(request).contains(frame) ? 0 : 1;
      ByteString bytes = requests.get(request).slice(answers.get(request), frame);
      object.checkFrame(bytes);
      fetched.add(() -> Items.of(object.frame(bytes)));
    }
    return Optional.of(fetched.iterator());
  }

  /** Returns empty if an index, or what it names, turns out to be missing, damaged or forged. */
  static <T> Optional<T> ifUsable(String index, Damage.Reading<T> reading) throws IOException {
    try {
      return reading.run();
    } catch (MissingObjectException e) {
      LOG.atDebug().addKeyValue("object", index).setCause(e).log("an indexed object has gone");
      return Optional.empty();
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      LOG.atWarn().addKeyValue("object", index).setCause(e).log("cannot use a key index");
      return Optional.empty();
    }
  }
}
