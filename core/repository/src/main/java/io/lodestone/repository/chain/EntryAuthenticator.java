package io.lodestone.repository.chain;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.UnauthenticatedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which entries and parts of a log a keyset vouches for. {@link EntryLog} asks it about
 * everything that it reads for a holder of a keyset. An entry is accepted in these cases:
 *
 * <ol>
 *   <li>It is encrypted, and decrypts. That authenticates its header, and with it the hashes of its
 *       parts and of the entry before it.
 *   <li>The hash chain leads from it to such an entry. A span that is not encrypted breaks the
 *       chain, since no later entry has its hash.
 *   <li>It adds nothing: an EXPIRED span, or a CLAIM or END that repeats the state of an accepted
 *       entry.
 *   <li>It is one of the {@link PlainHeaders} that earlier builds wrote for encrypted parts.
 * </ol>
 *
 * <p>Results are remembered by the hash of the entry, so replacing an object changes none.
 * Thread-safe.
 */
@NullMarked
final class EntryAuthenticator {
  /** How often a walk starts again because a compaction has merged the entries under it. */
  private static final int WALKS = 3;

  /** The same log, which accepts every object. */
  private final EntryLog stored;

  /** Held during a walk, so that threads that read ahead share one. */
  private final Object walking = new Object();

  @GuardedBy("walking")
  private final Map<Sha256, Boolean> chained = new HashMap<>();

  /** Without these, each of many CLAIMs in a row would lead to a reading of all before it. */
  private final Set<Sha256> readableMarkers = ConcurrentHashMap.newKeySet();

  private final Set<Sha256> checkedPlainHeaders = ConcurrentHashMap.newKeySet();

  EntryAuthenticator(EntryLog stored) {
    this.stored = stored;
  }

  /** Fails unless a reader may use the entry. */
  void requireReadable(OpenedObject<EntryHeader> entry) throws IOException {
    if (!isReadable(entry)) {
      throw new UnauthenticatedException(entry.name());
    }
  }

  /** Fails unless the part is encrypted, or an authenticated entry has its hash. */
  void requireReadable(OpenedObject<PartHeader> part, PartReference reference) throws IOException {
    if (part.header().encryption().isPresent()) {
      return;
    }
    OptionalLong seq = stored.seqNeeding(part.name());
    if (seq.isPresent()) {
      OpenedObject<EntryHeader> entry = stored.read(seq.getAsLong());
      if (entry.header().parts().contains(reference) && isAuthenticated(entry)) {
        return;
      }
    }
    throw new UnauthenticatedException(part.name());
  }

  /**
   * Fails unless a writer may put the hash of this entry, or of the one before it, into an
   * encrypted entry. That vouches for the whole chain before it, so every entry back to the last
   * authenticated one has to be readable already.
   */
  void requireExtensible(OpenedObject<EntryHeader> end) throws IOException {
    OpenedObject<EntryHeader> entry = end;
    while (!isAuthenticated(entry) && !isBeforeFirstBase(entry.header())) {
      requireReadable(entry);
      boolean endsWithExpiry = entry.header().kind() == Kind.EXPIRED && entry.equals(end);
      if (endsWithExpiry) {
        return; // The next CLAIM has no base, and so vouches for nothing.
      }
      OpenedObject<EntryHeader> later = entry;
      entry =
          before(later)
              .filter(earlier -> earlier.header().kind() != Kind.EXPIRED)
              .orElseThrow(() -> new UnauthenticatedException(later.name()));
    }
  }

  private boolean isReadable(OpenedObject<EntryHeader> entry) throws IOException {
    EntryHeader header = entry.header();
    if (entry.authenticate() || isBeforeFirstBase(header)) {
      return true;
    }
    return switch (header.kind()) {
      case EXPIRED -> isEmpty(header);
      case CLAIM, END -> repeatsReadableState(entry) || isChained(entry);
      case BASE, SEGMENT -> isChained(entry) || isPlainHeader(entry);
    };
  }

  private boolean isAuthenticated(OpenedObject<EntryHeader> entry) throws IOException {
    return entry.authenticate() || isChained(entry);
  }

  private static boolean isBeforeFirstBase(EntryHeader header) {
    return isMarker(header) && !header.state().hasBase();
  }

  /** Whether this is a CLAIM or an END without content. */
  private static boolean isMarker(EntryHeader header) {
    return (header.kind() == Kind.CLAIM || header.kind() == Kind.END) && isEmpty(header);
  }

  private static boolean isEmpty(EntryHeader header) {
    return header.parts().isEmpty() && header.content().equals(FrameStatistics.NONE);
  }

  private boolean repeatsReadableState(OpenedObject<EntryHeader> marker) throws IOException {
    List<Sha256> passed = new ArrayList<>();
    OpenedObject<EntryHeader> entry = marker;
    while (isMarker(entry.header()) && !readableMarkers.contains(entry.hash())) {
      passed.add(entry.hash());
      Optional<OpenedObject<EntryHeader>> before = before(entry);
      if (before.isEmpty() || !repeats(entry.header(), before.get().header())) {
        return false;
      }
      entry = before.get();
    }
    Kind kind = entry.header().kind();
    boolean readable =
        readableMarkers.contains(entry.hash())
            || ((kind == Kind.BASE || kind == Kind.SEGMENT) && isReadable(entry));
    if (readable) {
      readableMarkers.addAll(passed);
    }
    return readable;
  }

  private static boolean repeats(EntryHeader marker, EntryHeader before) {
    return marker.state().equals(before.state())
        && marker.leases().equals(before.leases().withoutTable());
  }

  /** The entry that this one links to; empty if that is damaged, or if another has its place. */
  private Optional<OpenedObject<EntryHeader>> before(OpenedObject<EntryHeader> entry)
      throws IOException {
    ChainLink link = new ChainLink(entry.header().firstSeq() - 1, entry.header().previous());
    return link.seq() < 1
        ? Optional.empty()
        : Damage.ifIntact(() -> Optional.of(stored.read(link.seq())))
            .filter(earlier -> ChainLink.of(earlier).equals(link));
  }

  private boolean isPlainHeader(OpenedObject<EntryHeader> entry) throws IOException {
    if (!checkedPlainHeaders.contains(entry.hash())) {
      if (!PlainHeaders.fitsEncryptedParts(stored, entry.header())) {
        return false;
      }
      checkedPlainHeaders.add(entry.hash());
    }
    return true;
  }

  /** Whether the hash chain leads from this entry to an encrypted one. */
  private boolean isChained(OpenedObject<EntryHeader> entry) throws IOException {
    synchronized (walking) {
      for (int walk = 0; walk < WALKS && !chained.containsKey(entry.hash()); walk++) {
        List<Sha256> passed = new ArrayList<>();
        Optional<Boolean> result = walkForward(entry, passed);
        if (result.isPresent()) {
          for (Sha256 hash : passed) {
            chained.put(hash, result.get());
          }
        }
      }
      return chained.getOrDefault(entry.hash(), false);
    }
  }

  /** Empty if entries were merged during the walk. The result holds for all that were passed. */
  @GuardedBy("walking")
  private Optional<Boolean> walkForward(OpenedObject<EntryHeader> first, List<Sha256> passed)
      throws IOException {
    ReadAhead<OpenedObject<EntryHeader>> entries = ReadAhead.entries(stored);
    OpenedObject<EntryHeader> entry = first;
    try {
      while (!chained.containsKey(entry.hash())) {
        passed.add(entry.hash());
        EntryHeader header = entry.header();
        if (header.span().isPresent() || !header.state().hasBase()) {
          return Optional.of(false);
        }
        OpenedObject<EntryHeader> next = entries.forward(header.seq() + 1, Long.MAX_VALUE - 1);
        if (next.header().firstSeq() <= header.seq()) {
          return Optional.empty();
        }
        if (!next.header().previous().equals(entry.hash())) {
          return Optional.of(false);
        }
        if (next.authenticate()) {
          return Optional.of(true);
        }
        entry = next;
      }
      return Optional.of(chained.getOrDefault(entry.hash(), false));
    } catch (LodestoneException e) {
      // The log ends here, or the next entry is damaged.
      Damage unused = Damage.orRethrow(e);
      return Optional.of(false);
    } finally {
      entries.discard();
    }
  }
}
