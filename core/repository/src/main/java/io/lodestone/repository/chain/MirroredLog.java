package io.lodestone.repository.chain;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MissingObjectException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A backup log that reads an object from a second repository if its own is damaged or missing. A
 * copy keeps the numbers and the hash chain of its original, so its entries and spans fit in,
 * however it was compacted. Only for readers. Thread-safe.
 */
public final class MirroredLog extends EntryLog {

  /** The copies of a log. Thread-safe. */
  public interface Mirrors {

    /** The same lineage in each second repository that can be opened. */
    List<EntryLog> open() throws IOException;

    /** Reports that {@code copy} has supplied what was damaged. */
    void used(EntryLog copy, Damage damage) throws IOException;
  }

  private interface Reading<T> {
    Optional<T> from(EntryLog copy) throws IOException;
  }

  private final Mirrors mirrors;

  /** Entries and spans of this log with a part that no copy has. */
  private final List<EntryHeader> avoided = new CopyOnWriteArrayList<>();

  public MirroredLog(EntryLog log, Mirrors mirrors) {
    super(log.store(), log.cipher(), log.lineage());
    this.mirrors = mirrors;
  }

  @Override
  public OpenedObject<EntryHeader> read(long seq) throws IOException {
    Reading<OpenedObject<EntryHeader>> reading =
        copy -> Optional.of(copy.read(seq)).filter(entry -> isKept(entry.header()));
    Optional<OpenedObject<EntryHeader>> instead =
        isAvoided(seq) ? fromCopy(reading, Optional.empty()) : Optional.empty();
    try {
      return instead.isPresent() ? instead.get() : super.read(seq);
    } catch (LodestoneException e) {
      return fromCopy(reading, Optional.of(Damage.orRethrow(e))).orElseThrow(() -> e);
    }
  }

  @Override
  public EntryHeader header(long seq) throws IOException {
    if (isAvoided(seq)) {
      return read(seq).header();
    }
    try {
      return super.header(seq);
    } catch (LodestoneException e) {
      return fromCopy(
              copy -> Optional.of(copy.header(seq)).filter(MirroredLog::isKept),
              Optional.of(Damage.orRethrow(e)))
          .orElseThrow(() -> e);
    }
  }

  @Override
  OpenedObject<PartHeader> read(PartReference part, ObjectBuffer buffer) throws IOException {
    try {
      return super.read(part, buffer);
    } catch (LodestoneException e) {
      Damage damage = Damage.orRethrow(e);
      // The parts of a span that the copy has merged itself were never here.
      return fromCopy(
              copy -> Optional.of(copy.read(part, buffer)),
              Optional.of(damage)
                  .filter(found -> !(e instanceof MissingObjectException) || isOwn(part)))
          .orElseThrow(() -> e);
    }
  }

  private boolean isOwn(PartReference part) {
    try {
      EntryLog own = reopened();
      OptionalLong seq = own.seqNeeding(names().part(part.set(), part.number()));
      return seq.isPresent()
          && own.readableHeader(seq.getAsLong())
              .filter(header -> header.parts().contains(part))
              .isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean avoid(EntryHeader damaged) throws IOException {
    if (isAvoided(damaged.firstSeq()) || mirrors.open().isEmpty()) {
      return false;
    }
    return avoided.add(damaged);
  }

  private boolean isAvoided(long seq) {
    return avoided.stream().anyMatch(header -> header.firstSeq() <= seq && seq <= header.seq());
  }

  private static boolean isKept(EntryHeader header) {
    return header.kind() != Kind.EXPIRED;
  }

  private <T> Optional<T> fromCopy(Reading<T> reading, Optional<Damage> damage) throws IOException {
    for (EntryLog copy : mirrors.open()) {
      Optional<T> found = Damage.ifIntact(() -> reading.from(copy));
      if (found.isPresent()) {
        if (damage.isPresent()) {
          mirrors.used(copy, damage.get());
        }
        return found;
      }
    }
    return Optional.empty();
  }
}
