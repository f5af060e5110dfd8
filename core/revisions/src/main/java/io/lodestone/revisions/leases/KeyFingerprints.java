package io.lodestone.revisions.leases;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells at the end of a stream whether a few keys exist. Keeps eight bytes for each row: a hash of
 * its key, whose lowest bit marks a deletion. Spills to disk beyond 1 MiB. Confined to one thread.
 */
final class KeyFingerprints implements LeaseHolders.AllKeys, Closeable {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final long DELETED = 1;

  private final Path scratch;
  private final ByteBuffer newest = ByteBuffer.allocate(BUFFER_BYTES);
  private Optional<FileChannel> spilled = Optional.empty();

  KeyFingerprints(Path scratch) {
    this.scratch = scratch;
  }

  void accept(StreamItem item) throws IOException {
    if (item instanceof RevisionRecord row) {
      if (!newest.hasRemaining()) {
        spill();
      }
      newest.putLong(fingerprint(row.key()) | (row.tombstone() ? DELETED : 0));
    } else if (item instanceof BaseStart) {
      close();
      spilled = Optional.empty();
      newest.clear();
    }
  }

  private static long fingerprint(ByteString key) {
    return Hashing.farmHashFingerprint64().hashBytes(key.toByteArray()).asLong() & ~DELETED;
  }

  private void spill() throws IOException {
    if (spilled.isEmpty()) {
      PrivateFiles.createDirectories(scratch);
      spilled =
          Optional.of(
              BulkFiles.open(
                  Files.createTempFile(scratch, "lodestone-keys-", ".tmp"),
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE));
    }
    for (newest.flip(); newest.hasRemaining(); ) {
      spilled.get().write(newest);
    }
    newest.clear();
  }

  @Override
  public Set<ByteString> existingAmong(Set<ByteString> keys) throws IOException {
    Map<Long, Boolean> exists = new HashMap<>();
    keys.forEach(key -> exists.put(fingerprint(key), false));
    if (spilled.isPresent()) {
      ByteBuffer older = ByteBuffer.allocate(BUFFER_BYTES);
      for (long at = 0; at < spilled.get().size(); older.compact()) {
        at += spilled.get().read(older, at);
        replay(older.flip(), exists);
      }
    }
    replay(newest.duplicate().flip(), exists);
    Set<Long> live = Maps.filterValues(exists, Boolean.TRUE::equals).keySet();
    return keys.stream().filter(key -> live.contains(fingerprint(key))).collect(Collectors.toSet());
  }

  private static void replay(ByteBuffer rows, Map<Long, Boolean> exists) {
    while (rows.remaining() >= Long.BYTES) {
      long row = rows.getLong();
      exists.replace(row & ~DELETED, (row & DELETED) == 0);
    }
  }

  @Override
  public void close() throws IOException {
    if (spilled.isPresent()) {
      spilled.get().close();
    }
  }
}
