package io.lodestone.console.keys;

import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.tree.IndexedKey;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Pages through a range of a backup's index. Confined to one thread. */
final class BackupPages implements KeySource.Pages {
  private static final int PAGE = 2000;

  /** Returns the first keys of a range; empty while the index is still being built. */
  interface Index {
    Optional<List<IndexedKey>> keys(KeyRange range, int size)
        throws IOException, InterruptedException;
  }

  private final Index index;
  private KeyRange rest;
  private boolean over;

  BackupPages(Index index, KeyRange range) {
    this.index = index;
    this.rest = range;
  }

  @Override
  public boolean hasNext() {
    return !over;
  }

  @Override
  public KeySource.Page next() throws IOException, InterruptedException {
    Optional<List<IndexedKey>> found = index.keys(rest, PAGE + 1);
    List<IndexedKey> keys = found.orElse(List.of());
    over = found.isPresent() && keys.size() <= PAGE;
    if (keys.size() > PAGE) {
      rest = new KeyRange(keys.get(PAGE).key(), rest.end());
    }
    return new KeySource.Page(
        keys.stream().limit(PAGE).map(BackupPages::row).toList(), OptionalLong.empty());
  }

  private static KeySource.Row row(IndexedKey key) {
    return new KeySource.Row(
        KeyValue.newBuilder().setKey(key.key()).setModRevision(key.modRevision()).build(),
        key.valueBytes());
  }
}
