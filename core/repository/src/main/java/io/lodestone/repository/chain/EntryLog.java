package io.lodestone.repository.chain;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.KeyIndexHeader;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.ObjectHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.OpenedObject.KeyIndexHead;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.RangedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.SortedIndex;
import io.lodestone.repository.format.SortedIndexHeader;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Reads and appends the entries of one lineage's backup log, and reads the parts with their
 * content. If an entry was merged with others, the object that replaces them (a span) is read
 * instead. The list of spans is kept in memory. If an object has disappeared, the spans are listed
 * again, since compaction or retention may just have replaced the object by a span. Thread-safe.
 *
 * <p>With a keyset, {@code read} returns only what {@link EntryAuthenticator} accepts. A header
 * that is read alone is not authenticated: it may guide a search, but must not become part of a
 * state.
 */
public sealed class EntryLog permits MirroredLog, PatchedLog {
  private static final int HEADER_GUESS_BYTES = 64 << 10;
  private static final int PART_HEADER_BYTES = 1 << 10;

  /** The header, and the segments of a ciphertext that hold the directory and often more. */
  private static final int INDEX_GUESS_BYTES = (64 << 10) + PART_HEADER_BYTES;

  private static final int MAX_NOTE_BYTES = 64 << 10;

  private final ObjectStore store;
  private final ContentCipher cipher;
  private final Lineage lineage;
  private final LineageObjectNames names;
  private final Optional<EntryAuthenticator> authenticator;
  private volatile Optional<Spans> spans = Optional.empty();

  /** Whether the log was seen to have spans: from then on it always has some. */
  private volatile boolean merged;

  /**
   * @param cipher encrypts what is written to this log, and decrypts what is read
   */
  public EntryLog(ObjectStore store, ContentCipher cipher, Lineage lineage) {
    this.store = store;
    this.cipher = cipher;
    this.lineage = lineage;
    this.names = new LineageObjectNames(lineage.toString());
    this.authenticator =
        cipher.requiresAuthentication()
            ? Optional.of(
                new EntryAuthenticator(
                    new EntryLog(store, cipher.allowingUnauthenticated(), lineage)))
            : Optional.empty();
  }

  /**
   * The same log, which also reads what the keyset does not vouch for. Only for checks and
   * comparisons, which neither deliver nor store any content.
   */
  public EntryLog unauthenticated() {
    return authenticator.isEmpty()
        ? this
        : new EntryLog(store, cipher.allowingUnauthenticated(), lineage);
  }

  /**
   * Fails with an {@link UnauthenticatedException} if an encrypted entry that links to this one, or
   * takes its place, would vouch for something that readers refuse now.
   */
  public void requireExtensible(OpenedObject<EntryHeader> entry) throws IOException {
    if (authenticator.isPresent()) {
      authenticator.get().requireExtensible(entry);
    }
  }

  /** The same log without what this one remembers, and without any copies or patches. */
  public EntryLog reopened() {
    return new EntryLog(store, cipher, lineage);
  }

  public LineageObjectNames names() {
    return names;
  }

  public Lineage lineage() {
    return lineage;
  }

  public ObjectStore store() {
    return store;
  }

  public ContentCipher cipher() {
    return cipher;
  }

  /**
   * Appends an entry under the number in its header. True when it is durable, by this attempt or an
   * earlier one; false if another entry has the number.
   */
  public boolean append(long seq, SealedObject entry) throws IOException {
    return IdempotentCreate.create(store, names.entry(seq), entry.bytes());
  }

  /**
   * Whether the log has entries after {@code seq}, which the caller has just created. Compaction
   * and expiry free numbers again, so a creation that succeeds does not prove that the entry is in
   * the log. The newest entry of a log is never deleted: if there is an entry after {@code seq},
   * another writer has taken over; if not, {@code seq} is the newest. A log without spans has lost
   * no entry, so its entries, which may be many, are not listed.
   */
  public boolean isOvertaken(long seq) throws IOException {
    merged = merged || store.list(names.spans(), "").hasNext();
    return merged && hasEntryAfter(seq);
  }

  /** Whether there is an entry after {@code seq}, regardless of spans. */
  public boolean hasEntryAfter(long seq) throws IOException {
    return seqsAfter(names.entry(seq)).hasNext();
  }

  /** Whether a span replaces entry {@code seq}, according to a new listing. */
  public boolean isSpanned(long seq) throws IOException {
    return relist().covering(seq).isPresent();
  }

  /** Whether anything follows {@code seq} in a copy, which can end with a span. */
  public boolean continuesAfter(long seq) throws IOException {
    return hasEntryAfter(seq) || isSpanned(seq + 1);
  }

  /** The first entry after {@code seq}; empty if there is none. */
  public Optional<EntryHeader> nextAfter(long seq) throws IOException {
    Iterator<Long> behind = seqsAfter(names.entry(seq));
    return behind.hasNext() ? Optional.of(header(behind.next())) : Optional.empty();
  }

  /**
   * Reads entry {@code seq}, or the span that replaces it, completely, and checks everything except
   * its position in the chain.
   */
  public OpenedObject<EntryHeader> read(long seq) throws IOException {
    return find(seq, this::open);
  }

  private OpenedObject<EntryHeader> open(String name) throws IOException {
    OpenedObject<EntryHeader> entry;
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES + 1L)) {
      entry = OpenedObject.entry(name, in, cipher);
    }
    checkPlace(name, entry.header());
    if (authenticator.isPresent()) {
      authenticator.get().requireReadable(entry);
    }
    return entry;
  }

  /**
   * Reads only the header of entry {@code seq}, or of the span that replaces it; its other bytes
   * are not checked.
   */
  public EntryHeader header(long seq) throws IOException {
    return find(
        seq,
        name -> {
          EntryHeader header = header(name, store.read(name, 0, HEADER_GUESS_BYTES));
          checkPlace(name, header);
          return header;
        });
  }

  /** Like {@link #header}, but empty if the object is missing or its header is damaged. */
  public Optional<EntryHeader> readableHeader(long seq) throws IOException {
    return Damage.ifIntact(() -> Optional.of(header(seq)));
  }

  /** The first readable header of the entries {@code [from, to]}; empty if there is none. */
  public Optional<EntryHeader> firstReadable(long from, long to) throws IOException {
    Optional<EntryHeader> found = from <= to ? readableHeader(from) : Optional.empty();
    if (found.isPresent() || from >= to) {
      return found;
    }
    return firstReadable(present(from + 1, to));
  }

  /** The last readable header of the entries {@code [from, to]}; empty if there is none. */
  public Optional<EntryHeader> lastReadable(long from, long to) throws IOException {
    Optional<EntryHeader> found = from <= to ? readableHeader(to) : Optional.empty();
    if (found.isPresent() || from >= to) {
      return found;
    }
    return firstReadable(present(from, to - 1).descendingSet());
  }

  private Optional<EntryHeader> firstReadable(Iterable<Long> seqs) throws IOException {
    for (long seq : seqs) {
      Optional<EntryHeader> header = readableHeader(seq);
      if (header.isPresent()) {
        return header;
      }
    }
    return Optional.empty();
  }

  /** One number for each entry and span that exists within {@code [from, to]}. */
  NavigableSet<Long> present(long from, long to) throws IOException {
    NavigableSet<Long> present = new TreeSet<>();
    allSpans().stream()
        .filter(span -> span.overlaps(from, to))
        .forEach(span -> present.add(Math.max(span.firstSeq(), from)));
    UnspannedEntries.visit(this, from, to, (seq, size) -> present.add(seq));
    return present;
  }

  private interface Reading<T> {
    T of(String name) throws IOException;
  }

  /**
   * Reads entry {@code seq} or its span. If the object was deleted, or the entries that vouch for
   * it, looks it up again, as long as that leads to another object.
   */
  private <T> T find(long seq, Reading<T> reading) throws IOException {
    Optional<SpanName> span = spans().covering(seq);
    while (true) {
      String name = span.map(names::span).orElseGet(() -> names.entry(seq));
      try {
        return reading.of(name);
      } catch (MissingObjectException | UnauthenticatedException e) {
        Optional<SpanName> now = relist().covering(seq);
        if (now.equals(span)) {
          throw e;
        }
        span = now;
      }
    }
  }

  Spans spans() throws IOException {
    Optional<Spans> known = spans;
    return known.isPresent() ? known.get() : relist();
  }

  private Spans relist() throws IOException {
    Spans listed = Spans.list(store, names);
    spans = Optional.of(listed);
    return listed;
  }

  /** The span that replaces entry {@code seq}, if any, according to the last listing. */
  public Optional<SpanName> spanOver(long seq) throws IOException {
    return spans().covering(seq);
  }

  /**
   * The first number that a log covers if {@code seq} is its first entry: spans may begin before
   * that.
   */
  public long firstCovered(long seq) throws IOException {
    return spans().all().stream().mapToLong(SpanName::firstSeq).reduce(seq, Math::min);
  }

  /** The spans of the last listing, ascending. */
  public List<SpanName> knownSpans() throws IOException {
    return spans().all();
  }

  /** All present spans, ascending, also those that interrupted compactions have left over. */
  public List<SpanName> allSpans() throws IOException {
    return relist().all();
  }

  private EntryHeader header(String name, InputStream guess) throws IOException {
    try (guess) {
      return OpenedObject.entryHeader(name, guess);
    } catch (TruncatedDataException e) {
      try (InputStream all = store.read(name, 0, SealedObject.MAX_BYTES)) {
        return OpenedObject.entryHeader(name, all);
      }
    }
  }

  private void checkPlace(String name, EntryHeader header) {
    String place =
        header
            .span()
            .map(span -> new SpanName(header.firstSeq(), header.seq(), span.level()))
            .map(names::span)
            .orElseGet(() -> names.entry(header.seq()));
    if (!place.equals(name) || !header.lineage().equals(names.lineage())) {
      throw CorruptionErrors.corrupt(
          name,
          0,
          "this is entry "
              + header.seq()
              + " of lineage "
              + header.lineage()
              + ", not what its name says");
    }
  }

  /** Reads a complete part and checks it against its reference in the entry. */
  public final OpenedObject<PartHeader> read(PartReference facts) throws IOException {
    return read(facts, new ObjectBuffer());
  }

  /** The same, into memory that an earlier part may have used. */
  OpenedObject<PartHeader> read(PartReference facts, ObjectBuffer buffer) throws IOException {
    OpenedObject<PartHeader> part = openPart(facts, buffer);
    if (authenticator.isPresent()) {
      authenticator.get().requireReadable(part, facts);
    }
    return part;
  }

  private OpenedObject<PartHeader> openPart(PartReference facts, ObjectBuffer buffer)
      throws IOException {
    String name = names.part(facts.set(), facts.number());
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES + 1L)) {
      OpenedObject<PartHeader> part = OpenedObject.part(name, in, cipher, buffer);
      PartHeader header = part.header();
      if (!isHeaderOf(facts, header)
          || !part.hash().equals(facts.sha256())
          || part.sizeBytes() != facts.bytes()) {
        throw CorruptionErrors.corrupt(
            name,
            0,
            "this is part "
                + header.number()
                + " of set "
                + header.set()
                + ", not the one its entry lists");
      }
      return part;
    }
  }

  private boolean isHeaderOf(PartReference part, PartHeader header) {
    return header.lineage().equals(names.lineage())
        && header.set().equals(part.set())
        && header.number() == part.number();
  }

  /** An entry that cannot be read without this object; empty if no restore needs the object. */
  public OptionalLong seqNeeding(String object) throws IOException {
    Optional<BaseSet> set = BaseSet.of(object);
    return set.isPresent() && !names.isKeyIndex(object)
        ? set.get().findEntry(this)
        : names.seqNeeding(object);
  }

  /** The names of the key indexes of a set, ascending. */
  public Iterator<String> keyIndexes(String set) throws IOException {
    Iterator<StoredObject> listed = store.list(names.keyIndexes(set), "");
    return Iterators.filter(
        Iterators.transform(listed, StoredObject::name),
        name -> names.isKeyIndex(name) && !LineageObjectNames.isLogIndex(name));
  }

  /** Opens a part to read some of its frames; empty if it can only be read whole. */
  Optional<RangedObject<PartHeader>> rangedPart(PartReference part) throws IOException {
    return ranged(names.part(part.set(), part.number()), PartHeader.class, PART_HEADER_BYTES)
        .filter(opened -> isHeaderOf(part, opened.header()));
  }

  /**
   * Opens a sorted index, and reads its directory. Empty if the keyset does not vouch for it, since
   * a forged index could hide keys.
   */
  Optional<SortedIndex> sortedIndex(String name) throws IOException {
    Optional<RangedObject<SortedIndexHeader>> ranged =
        ranged(name, SortedIndexHeader.class, INDEX_GUESS_BYTES);
    if (ranged.isPresent()) {
      return Optional.of(SortedIndex.open(ranged.get()));
    }
    OpenedObject<SortedIndexHeader> whole = openSortedIndex(name);
    return whole.authenticate() ? Optional.of(SortedIndex.open(whole)) : Optional.empty();
  }

  /** Reads and checks a complete sorted index. */
  public SortedIndex readSortedIndex(String name) throws IOException {
    return SortedIndex.open(openSortedIndex(name));
  }

  private OpenedObject<SortedIndexHeader> openSortedIndex(String name) throws IOException {
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES + 1L)) {
      return OpenedObject.sortedIndex(name, in, cipher);
    }
  }

  private <H extends ObjectHeader> Optional<RangedObject<H>> ranged(
      String name, Class<H> type, int firstBytes) throws IOException {
    RangedObject.Source source =
        extent -> {
          try (InputStream in = store.read(name, extent.from(), extent.length())) {
            byte[] bytes = new byte[extent.length()];
            return UnsafeByteOperations.unsafeWrap(bytes, 0, in.readNBytes(bytes, 0, bytes.length));
          }
        };
    return RangedObject.open(name, type, firstBytes, source, cipher);
  }

  /**
   * Opens an index of Bloom filters, which are not read yet unless they are encrypted. Empty if the
   * keyset does not vouch for it, since a forged index could hide keys.
   */
  Optional<KeyIndexReader> filters(String name) throws IOException {
    KeyIndexHead head = keyIndexHead(name);
    checkPlace(name, head.header());
    Optional<OpenedObject<KeyIndexHeader>> whole =
        head.header().encryption().isPresent() ? Optional.of(readFilters(name)) : Optional.empty();
    boolean usable =
        authenticator.isEmpty()
            || whole
                .filter(index -> index.header().equals(head.header()) && index.authenticate())
                .isPresent();
    return usable ? Optional.of(new KeyIndexReader(store, name, head, whole)) : Optional.empty();
  }

  private KeyIndexHead keyIndexHead(String name) throws IOException {
    try (InputStream guess = store.read(name, 0, HEADER_GUESS_BYTES)) {
      return OpenedObject.keyIndexHead(name, guess);
    } catch (TruncatedDataException e) {
      try (InputStream all = store.read(name, 0, SealedObject.MAX_BYTES)) {
        return OpenedObject.keyIndexHead(name, all);
      }
    }
  }

  /** Reads a complete key index of either kind, and checks its hash. */
  public OpenedObject<? extends ObjectHeader> readKeyIndex(String name) throws IOException {
    return LineageObjectNames.isSortedIndex(name) ? openSortedIndex(name) : readFilters(name);
  }

  /** Reads and checks a complete index of Bloom filters. */
  public OpenedObject<KeyIndexHeader> readFilters(String name) throws IOException {
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES + 1L)) {
      OpenedObject<KeyIndexHeader> index = OpenedObject.keyIndex(name, in, cipher);
      checkPlace(name, index.header());
      return index;
    }
  }

  private void checkPlace(String name, KeyIndexHeader header) {
    String place = names.keyIndex(header.set(), header.firstPart(), header.lastPart());
    if (!place.equals(name) || !header.lineage().equals(names.lineage())) {
      throw CorruptionErrors.corrupt(
          name, 0, "this is the key index " + place + ", not what its name says");
    }
  }

  /** The number of the oldest entry that is still there; empty for an empty log. */
  public OptionalLong firstSeq() throws IOException {
    Iterator<Long> seqs = seqsAfter("");
    return seqs.hasNext() ? OptionalLong.of(seqs.next()) : OptionalLong.empty();
  }

  /**
   * The number of the newest entry; empty for an empty log. Lists from where {@code writer.json}
   * points, so the cost does not grow with the log; fails with a {@link MissingObjectException} if
   * an entry is missing. Only a copy in progress may end with a span.
   */
  public OptionalLong lastSeq() throws IOException {
    return lastSeq(notedSeq(), this::checkSpanned);
  }

  /** Like {@link #lastSeq}, but the entry may be missing, and so may others before it. */
  public OptionalLong lastKnownSeq() throws IOException {
    long noted = notedSeq();
    long spanned = noted > 0 ? 0 : spans().end();
    return lastSeq(spanned > 0 && hasEntryAfter(spanned) ? spanned + 1 : noted, (from, to) -> {});
  }

  private long notedSeq() throws IOException {
    return note().map(WriterStatus::lastSeq).orElse(0L);
  }

  /** Receives the numbers {@code [from, to)}, which have no entry. */
  private interface Hole {
    void found(long from, long to) throws IOException;
  }

  private OptionalLong lastSeq(long known, Hole hole) throws IOException {
    String startAfter = known > 0 ? names.entry(known - 1) : "";
    Iterator<Long> seqs = seqsAfter(startAfter);
    if (known == 0 && !seqs.hasNext()) {
      return OptionalLong.empty();
    }
    long last = known > 0 ? known - 1 : seqs.next();
    while (seqs.hasNext()) {
      long next = seqs.next();
      hole.found(last + 1, next);
      last = next;
    }
    if (last < known) {
      hole.found(known, known + 1);
      last = known;
    }
    return OptionalLong.of(spannedFrom(last));
  }

  /**
   * The last entry that spans cover from {@code last} on without a gap; {@code last} if there is
   * none.
   */
  private long spannedFrom(long last) throws IOException {
    long end = spans().covering(last).map(SpanName::lastSeq).orElse(last);
    Optional<SpanName> next = spans().covering(end + 1);
    while (next.isPresent()) {
      end = next.get().lastSeq();
      next = spans().covering(end + 1);
    }
    return end;
  }

  /** Fails if an entry in [from, to) neither exists nor is replaced by a span. */
  private void checkSpanned(long from, long to) throws IOException {
    long missing = from;
    boolean fresh = false;
    while (missing < to) {
      Optional<SpanName> span = spans().covering(missing);
      if (span.isPresent()) {
        missing = span.get().lastSeq() + 1;
      } else if (fresh) {
        throw new MissingObjectException(store.location(), names.entry(missing));
      } else {
        relist();
        fresh = true;
      }
    }
  }

  /**
   * The numbers of the existing entries, ascending. Leaves out other objects, such as those that
   * some stores show while an object is being written. If an entry is missing, so is its number.
   */
  private Iterator<Long> seqsAfter(String name) throws IOException {
    Iterator<OptionalLong> seqs =
        Iterators.transform(
            store.list(names.entries(), name), object -> names.seqOf(object.name()));
    return Iterators.transform(
        Iterators.filter(seqs, OptionalLong::isPresent), OptionalLong::getAsLong);
  }

  /** The writer's advisory note; empty if there is none, or if it cannot be read. */
  public Optional<WriterStatus> note() throws IOException {
    try (InputStream in = store.read(names.writer(), 0, MAX_NOTE_BYTES)) {
      ByteString bytes = ByteString.readFrom(in);
      return Optional.of(HeaderJson.read(WriterStatus.class, names.writer(), bytes));
    } catch (MissingObjectException e) {
      return Optional.empty();
    } catch (CorruptDataException e) {
      // The note is only advisory: without it, the log is listed from its beginning.
      return Optional.empty();
    }
  }

  /** Like {@link #note}, but the writer's newest entry counts as a heartbeat. */
  public Optional<WriterStatus> writer() throws IOException {
    Optional<WriterStatus> note = note();
    if (note.isEmpty() || note.get().released()) {
      return note;
    }
    long last = Iterators.getLast(seqsAfter(names.entry(note.get().lastSeq())), 0L);
    return last == 0
        ? note
        : readableHeader(last)
            .map(entry -> note.get().afterEntry(entry.epoch(), entry.seq(), entry.state().at()))
            .or(() -> note);
  }

  public void writeNote(WriterStatus note) throws IOException {
    store.overwrite(names.writer(), HeaderJson.write(note));
  }

  /**
   * Asks this log to read the entries that {@code damaged} stands for from another place from now
   * on. False if there is none, or if they are read from there already.
   */
  public boolean avoid(EntryHeader damaged) throws IOException {
    return false;
  }

  /** Fails unless {@code entry} directly follows an entry with the hash {@code previous}. */
  public static void checkLink(OpenedObject<EntryHeader> entry, ChainLink previous) {
    if (!entry.header().previous().equals(previous.hash())) {
      throw entryDoesNotFollow(entry, previous);
    }
  }

  private static LodestoneException entryDoesNotFollow(
      OpenedObject<EntryHeader> entry, ChainLink previous) {
    return entry.badHeader(
        "it follows an entry with hash "
            + entry.header().previous()
            + ", but entry "
            + previous.seq()
            + " has hash "
            + previous.hash());
  }
}
