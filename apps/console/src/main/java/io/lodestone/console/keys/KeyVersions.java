package io.lodestone.console.keys;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.Parameters;
import io.lodestone.repository.contents.BackupContents;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One page of a key's history, from the running cluster and its backup together. Immutable.
 *
 * @param versions the newest first
 * @param next the {@code before} of the next page; empty if this is the last one
 * @param failure why the backup's versions are missing
 */
public record KeyVersions(
    ByteString key, List<Version> versions, Optional<Long> next, Optional<Failure> failure) {
  private static final int PAGE = 50;

  /**
   * One change of the key.
   *
   * @param at when an agent saw it; empty if only the cluster or a base has it
   * @param capturedLate whether it may be much older than that
   */
  public record Version(
      long revision,
      boolean deleted,
      long version,
      long sizeBytes,
      Optional<Instant> at,
      boolean capturedLate) {}

  /** Reads the versions with revisions below {@code before}. */
  public static KeyVersions read(
      KeyReader reader, Cluster cluster, Parameters parameters, ByteString key, long before)
      throws IOException {
    TreeMap<Long, Version> found = new TreeMap<>();
    boolean running = KeyReader.isOfRunningCluster(cluster, parameters);
    if (running) {
      addLive(cluster, key, before, found);
    }
    Optional<Failure> failure = Optional.empty();
    try {
      if (cluster.config().backup().isPresent()) {
        addBackedUp(reader.contents(cluster, cluster.lineage(parameters)), key, before, found);
      }
    } catch (IOException | LodestoneException e) {
      if (!running) {
        throw e;
      }
      failure = Optional.of(Failure.of(e));
    }
    List<Version> page = found.descendingMap().values().stream().limit(PAGE).toList();
    Optional<Long> next =
        found.size() > PAGE ? Optional.of(Iterables.getLast(page).revision()) : Optional.empty();
    return new KeyVersions(key, page, next, failure);
  }

  /** Steps back from version to version, until the key's creation or a compaction. */
  private static void addLive(
      Cluster cluster, ByteString key, long before, Map<Long, Version> found) {
    try {
      Optional<KeyValue> row =
          before == 1
              ? Optional.empty()
              : KeyReader.live(cluster, key, before == Long.MAX_VALUE ? 0 : before - 1);
      while (row.isPresent() && found.size() <= PAGE) {
        KeyValue value = row.get();
        found.put(
            value.getModRevision(),
            new Version(
                value.getModRevision(),
                false,
                value.getVersion(),
                value.getValue().size(),
                Optional.empty(),
                false));
        row =
            value.getVersion() > 1
                ? KeyReader.live(cluster, key, value.getModRevision() - 1)
                : Optional.empty();
      }
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.FUTURE_REVISION) {
        throw e;
      }
    }
  }

  private static void addBackedUp(
      BackupContents contents, ByteString key, long before, TreeMap<Long, Version> found)
      throws IOException {
    contents.history(
        key,
        0,
        before - 1,
        (change, row) -> {
          found.put(
              change.revision(),
              new Version(
                  change.revision(),
                  change.deleted(),
                  change.version(),
                  change.valueBytes(),
                  change.at(),
                  change.capturedLate()));
          if (found.size() > PAGE + 1) {
            found.pollFirstEntry();
          }
        });
  }
}
