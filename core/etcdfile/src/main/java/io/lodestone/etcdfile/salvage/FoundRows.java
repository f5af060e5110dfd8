package io.lodestone.etcdfile.salvage;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the rows of all inputs in temporary files, and merges the copies of each. Confined to
 * one thread.
 */
final class FoundRows implements AutoCloseable {
  /** One bit of a {@code long} stands for each. */
  static final int MOST_WITNESSES = Long.SIZE;

  static final long MEMORY_BYTES = 8 << 20;

  private static final List<Trust> BY_TRUST = List.of(Trust.values());

  /** How far a copy of a row can be trusted, best first. */
  enum Trust {
    /** It comes from a log or a repository, which have checksums. */
    CHECKED,
    /** It is in the tree of a database. */
    REACHED,
    /** It is in the tree of a snapshot that fails its checksum. */
    SUSPECT,
    /** It is in a leaf that no tree reaches. */
    STRAY,
    /** It is in such a leaf of a snapshot that fails its checksum. */
    SUSPECT_STRAY;

    boolean isStray() {
      return this == STRAY || this == SUSPECT_STRAY;
    }

    boolean isSuspect() {
      return this == SUSPECT || this == SUSPECT_STRAY;
    }

    /** Returns the trust in the stray leaves of a file whose tree has this one. */
    Trust ofStrays() {
      return isSuspect() ? SUSPECT_STRAY : STRAY;
    }
  }

  /**
   * A row, from all its copies.
   *
   * @param witnesses a bit for each witness that has it
   * @param valueLost whether only its key can be trusted
   * @param suspect whether only snapshots that fail their checksum have it
   */
  record Row(RevisionRecord record, long witnesses, boolean valueLost, boolean suspect) {}

  /** Receives rows in the order of their revisions. */
  interface Visitor {
    void row(Row row) throws IOException;
  }

  private record Copy(RevisionRecord record, int witness, Trust trust, boolean overwritten) {}

  private final SpillingMap copies;

  FoundRows(Path scratch) {
    this.copies = new SpillingMap(scratch, MEMORY_BYTES);
  }

  void add(RevisionRecord row, int witness, Trust trust, boolean overwritten) throws IOException {
    ByteBuffer key = ByteBuffer.allocate(2 * Long.BYTES + 4);
    key.putLong(row.main()).putLong(row.revision().sub());
    key.put((byte) BY_TRUST.indexOf(trust)).put((byte) (overwritten ? 1 : 0));
    key.put((byte) witness).put((byte) (row.tombstone() ? 1 : 0));
    // The map takes no empty value, which the row of a revision bump has.
    ByteString value = ByteString.copyFrom(new byte[1]).concat(row.value());
    copies.put(ByteString.copyFrom(key.flip()), ByteString.copyFrom(value.toByteArray()));
  }

  /** Visits the rows up to a revision. */
  void visit(long upTo, Visitor visitor) throws IOException {
    List<Copy> same = new ArrayList<>();
    EntryCursor entries = copies.entries(KeyRange.all());
    while (entries.next()) {
      Copy copy = decode(entries);
      if (copy.record().main() > upTo) {
        break;
      }
      if (!same.isEmpty() && !same.get(0).record().revision().equals(copy.record().revision())) {
        visitor.row(merge(same));
        same.clear();
      }
      same.add(copy);
    }
    if (!same.isEmpty()) {
      visitor.row(merge(same));
    }
  }

  private static Copy decode(EntryCursor entry) throws IOException {
    ByteBuffer key = entry.key().asReadOnlyByteBuffer();
    Revision revision = new Revision(key.getLong(), key.getLong());
    Trust trust = BY_TRUST.get(key.get());
    boolean overwritten = key.get() == 1;
    int witness = key.get();
    RevisionRecord row = new RevisionRecord(revision, key.get() == 1, entry.value().substring(1));
    return new Copy(row, witness, trust, overwritten);
  }

  /** The copies come in the order of their trust, the overwritten ones of each kind last. */
  private static Row merge(List<Copy> same) {
    Copy first = same.get(0);
    long witnesses = 0;
    for (Copy copy : same) {
      if (!copy.trust().isStray()) {
        if (!hasAlteredKey(copy, first)) {
          requireSameChange(first, copy);
        }
        witnesses |= 1L << copy.witness();
      }
    }
    List<Copy> sound =
        same.stream()
            .filter(copy -> copy.record().key().equals(first.record().key()))
            .filter(copy -> !copy.overwritten() || isConfirmed(copy, same))
            .toList();
    if (sound.isEmpty()) {
      return new Row(first.record(), witnesses, true, false);
    }
    Copy best = sound.get(0);
    boolean disputed =
        best.trust() != Trust.CHECKED
            && sound.stream()
                .anyMatch(
                    copy -> copy.trust() == best.trust() && !copy.record().equals(best.record()));
    boolean suspect =
        sound.stream()
            .filter(copy -> copy.record().equals(best.record()))
            .allMatch(copy -> copy.trust().isSuspect());
    return new Row(best.record(), witnesses, disputed, suspect);
  }

  /** Returns whether a suspect copy differs from a better one in nothing but bytes of its key. */
  private static boolean hasAlteredKey(Copy copy, Copy better) {
    ByteString key = better.record().key();
    return copy.trust().isSuspect()
        && copy.record().key().size() == key.size()
        && copy.record().keyValue().toBuilder()
            .setKey(key)
            .build()
            .equals(better.record().keyValue());
  }

  /** Two files that have the same zeros in a value have them from the client. */
  private static boolean isConfirmed(Copy copy, List<Copy> same) {
    return same.stream()
        .anyMatch(
            other -> other.witness() != copy.witness() && other.record().equals(copy.record()));
  }

  private static void requireSameChange(Copy one, Copy other) {
    if (!one.record().key().equals(other.record().key())
        || one.record().tombstone() != other.record().tombstone()) {
      throw new LodestoneException(
          "the inputs have different histories: at revision "
              + one.record().main()
              + ", one changes "
              + KeyText.of(one.record().key())
              + " and another "
              + KeyText.of(other.record().key()),
          "omit inputs from another cluster, or from before a restore");
    }
  }

  @Override
  public void close() throws IOException {
    copies.close();
  }
}
