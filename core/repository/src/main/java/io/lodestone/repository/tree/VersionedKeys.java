package io.lodestone.repository.tree;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Which keys existed at each revision from a first one on, with their mod revisions and value
 * sizes, in key order. May be larger than memory. Confined to one thread at a time.
 *
 * <p>An entry's name is the key, in a form that keeps its order, and the complement of the revision
 * from which it holds. So the versions of a key lie together, the newest first. In the key, a zero
 * byte is written as {@code 00 ff}, and {@code 00 01} ends it.
 */
final class VersionedKeys implements AutoCloseable {
  private static final long MEMORY_BYTES = 4 << 20;
  private static final int SUFFIX_BYTES = 2 + Long.BYTES;

  /** The mod revision of a deletion. */
  private static final long DELETED = 0;

  /** A seek costs about as much as this many steps. */
  private static final int STEPS_PER_SEEK = 500;

  private static final int MOST_ZONES = 4096;

  private final SpillingMap versions;
  private final long firstRevision;
  private long rows;
  private ZoneMap zones = new ZoneMap();
  private long rowsWhenZoned;

  VersionedKeys(Path spoolDirectory, long firstRevision) {
    this.versions = new SpillingMap(spoolDirectory, MEMORY_BYTES);
    this.firstRevision = firstRevision;
  }

  /** Takes rows in order of revision. Up to the first revision, only a key's last one is kept. */
  void add(RevisionRecord row) throws IOException {
    ByteString name = name(row.key(), Math.max(row.main(), firstRevision));
    rows++;
    if (!row.tombstone()) {
      zones.note(row.key(), row.main(), Long.MAX_VALUE);
    }
    if (row.tombstone() && row.main() <= firstRevision) {
      versions.remove(name);
    } else {
      ByteBuffer version =
          ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
              .putLong(row.tombstone() ? DELETED : row.main())
              .putInt(row.keyValue().getValue().size());
      versions.put(name, ByteString.copyFrom(version.flip()));
    }
  }

  /**
   * Makes a new {@link ZoneMap} in short steps. Between them, levels may be read, but no rows
   * added.
   */
  final class Zoning {
    private final ZoneMap made = new ZoneMap();
    private final EntryCursor cursor = versions.entries(KeyRange.all());
    private final long zoneEntries = Math.max(STEPS_PER_SEEK, rows / MOST_ZONES);
    private ByteString key = ByteString.EMPTY;

    /** The revision of the next newer version of that key. */
    private long until;

    /** Makes one zone. Returns whether there are more. */
    boolean step() throws IOException {
      for (long entries = 0; cursor.next(); entries++) {
        ByteString name = cursor.key();
        ByteString found = keyOf(name);
        boolean isNew = !found.equals(key);
        boolean splits = isNew && (key.isEmpty() || entries >= zoneEntries);
        if (splits) {
          made.split(found);
        }
        key = found;
        long from = ~name.asReadOnlyByteBuffer().getLong(name.size() - Long.BYTES);
        if (modRevision(cursor) != DELETED) {
          made.note(key, from, isNew ? Long.MAX_VALUE : until);
        }
        until = from;
        if (splits) {
          return true;
        }
      }
      zones = made;
      rowsWhenZoned = rows;
      return false;
    }
  }

  /** Present if so many rows were added that new zones are worth a scan. */
  Optional<Zoning> zoningIfDue() {
    return rows > 2 * rowsWhenZoned ? Optional.of(new Zoning()) : Optional.empty();
  }

  /** The first keys and folders directly below a prefix, from the key {@code from} on. */
  List<TreeEntry> level(long revision, ByteString prefix, ByteString from, int most)
      throws IOException {
    KeyRange range = KeyRange.prefix(prefix);
    Scan scan =
        new Scan(revision, Collections.max(List.of(range.start(), from), SpillingMap.ORDER));
    List<TreeEntry> entries = new ArrayList<>();
    while (entries.size() < most && scan.nextKey() && range.contains(scan.key)) {
      if (scan.modRevision != DELETED) {
        TreeEntry entry = TreeEntry.of(prefix, scan.key, scan.modRevision);
        entries.add(entry);
        if (entry.folder()) {
          scan.seek(entry.next());
        }
      } else {
        scan.skipEmptyZones();
      }
    }
    return entries;
  }

  /** The first keys of a range, at any depth. */
  List<IndexedKey> keys(long revision, KeyRange range, int most) throws IOException {
    Scan scan = new Scan(revision, range.start());
    List<IndexedKey> keys = new ArrayList<>();
    while (keys.size() < most && scan.nextKey() && range.contains(scan.key)) {
      if (scan.modRevision != DELETED) {
        keys.add(new IndexedKey(scan.key, scan.modRevision, scan.valueBytes));
      } else {
        scan.skipEmptyZones();
      }
    }
    return keys;
  }

  /** Goes from key to key, and tells how each was at one revision. */
  private final class Scan {
    private final long revision;
    private EntryCursor cursor;
    private boolean hasEntry;
    private ByteString key = ByteString.EMPTY;
    private long modRevision;
    private int valueBytes;

    Scan(long revision, ByteString firstKey) throws IOException {
      this.revision = revision;
      this.cursor = entriesFrom(name(firstKey, Long.MAX_VALUE));
      this.hasEntry = cursor.next();
    }

    void seek(ByteString toKey) throws IOException {
      seekName(name(toKey, Long.MAX_VALUE));
    }

    void skipEmptyZones() throws IOException {
      Optional<ByteString> candidate = zones.firstCandidate(key, revision);
      if (candidate.isEmpty()) {
        hasEntry = false;
      } else if (!candidate.get().equals(key)) {
        seek(candidate.get());
      }
    }

    boolean nextKey() throws IOException {
      if (!hasEntry) {
        return false;
      }
      key = keyOf(cursor.key());
      advanceTo(name(key, revision));
      ByteString end = name(key, 0);
      modRevision = isBefore(end) ? modRevision(cursor) : DELETED;
      valueBytes =
          modRevision == DELETED ? 0 : cursor.value().asReadOnlyByteBuffer().getInt(Long.BYTES);
      advanceTo(end);
      return true;
    }

    private void advanceTo(ByteString name) throws IOException {
      for (int steps = 0; isBefore(name); steps++) {
        if (steps < STEPS_PER_SEEK) {
          hasEntry = cursor.next();
        } else {
          seekName(name);
        }
      }
    }

    private boolean isBefore(ByteString name) {
      return hasEntry && SpillingMap.ORDER.compare(cursor.key(), name) < 0;
    }

    private void seekName(ByteString name) throws IOException {
      cursor = entriesFrom(name);
      hasEntry = cursor.next();
    }

    private EntryCursor entriesFrom(ByteString name) {
      return versions.entries(new KeyRange(name, KeyRange.all().end()));
    }
  }

  private static long modRevision(EntryCursor entry) throws IOException {
    return entry.value().asReadOnlyByteBuffer().getLong();
  }

  private static ByteString name(ByteString key, long revision) {
    ByteBuffer name = ByteBuffer.allocate(2 * key.size() + SUFFIX_BYTES);
    for (byte next : key.toByteArray()) {
      name.put(next);
      if (next == 0) {
        name.put((byte) 0xff);
      }
    }
    return ByteString.copyFrom(name.putShort((short) 1).putLong(~revision).flip());
  }

  private static ByteString keyOf(ByteString name) {
    ByteBuffer key = ByteBuffer.allocate(name.size());
    for (int i = 0; i < name.size() - SUFFIX_BYTES; i += name.byteAt(i) == 0 ? 2 : 1) {
      key.put(name.byteAt(i));
    }
    return ByteString.copyFrom(key.flip());
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    versions.close();
  }
}
