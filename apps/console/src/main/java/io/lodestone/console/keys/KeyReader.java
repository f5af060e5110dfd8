package io.lodestone.console.keys;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads levels of the tree and single keys, of the present or of a moment. Thread-safe. */
public final class KeyReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyReader.class);
  private static final int PAGE = 100;

  /** How long a page waits for the backup before it shows the progress instead. */
  private static final Duration PATIENCE = Duration.ofMillis(100);

  private final Path spoolDirectory;
  private final LiveTrees liveTrees = new LiveTrees(PAGE);
  private final BackupTrees backupTrees;
  private final EntryMeter meter = new EntryMeter();
  private final Cache<Change, CaptureTime> times =
      CacheBuilder.newBuilder().maximumSize(1000).build();

  private record Change(Backup backup, KeyRange keys, long revision) {}

  private record Backup(String cluster, Lineage lineage) {}

  private interface Scan<T> {
    T over(KeySource source) throws IOException, InterruptedException;
  }

  public KeyReader(Path spoolDirectory) {
    this.spoolDirectory = spoolDirectory;
    this.backupTrees = new BackupTrees(spoolDirectory);
  }

  /**
   * The page of entries below {@code prefix} that begins at {@code from}. If that takes a long pass
   * over the backup, it returns the progress, and the caller asks again.
   */
  public Listing level(Cluster cluster, Optional<Moment> moment, ByteString prefix, ByteString from)
      throws IOException, InterruptedException {
    if (moment.isEmpty()) {
      return Listing.ofCluster(liveTrees.level(cluster, 0, prefix, from));
    }
    long revision = moment.get().revision();
    if (mayAskCluster(cluster, moment.get(), prefix)) {
      try {
        return Listing.ofCluster(liveTrees.level(cluster, revision, prefix, from));
      } catch (LodestoneException e) { // as a rule, it has compacted the revision
        LOG.atDebug().setCause(e).log("reading the moment from the backup");
      }
    }
    return backupTrees.level(cluster, moment.get(), prefix, from, PAGE, PATIENCE);
  }

  private static boolean mayAskCluster(Cluster cluster, Moment moment, ByteString prefix) {
    return cluster.sharesHistoryWithBackup(moment.lineage(), moment.revision())
        && prefix.startsWith(cluster.config().rootPrefix());
  }

  /** The sizes and counts of a page's entries, as far as they can be measured in two seconds. */
  public List<EntryDetails> details(
      Cluster cluster, Optional<Moment> moment, ByteString prefix, List<TreeEntry> entries)
      throws IOException, InterruptedException {
    return scan(cluster, moment, prefix, source -> meter.measure(cluster, moment, source, entries));
  }

  /** Searches the names of the keys below {@code prefix}, from the key {@code from} on. */
  public KeySearch search(
      Cluster cluster, Optional<Moment> moment, ByteString prefix, ByteString from, ByteString text)
      throws IOException, InterruptedException {
    KeyRange all = KeyRange.prefix(prefix);
    KeyRange rest = !from.isEmpty() && all.contains(from) ? new KeyRange(from, all.end()) : all;
    return scan(cluster, moment, prefix, source -> KeySearch.run(source, rest, text));
  }

  private <T> T scan(Cluster cluster, Optional<Moment> moment, ByteString prefix, Scan<T> scan)
      throws IOException, InterruptedException {
    if (moment.isEmpty()) {
      return scan.over(KeySource.of(cluster.connection(), 0));
    }
    if (mayAskCluster(cluster, moment.get(), prefix)) {
      try {
        return scan.over(KeySource.of(cluster.connection(), moment.get().revision()));
      } catch (LodestoneException e) { // as a rule, it has compacted the revision
        LOG.atDebug().setCause(e).log("scanning the moment in the backup");
      }
    }
    return scan.over(backupTrees.keys(cluster, moment.get(), prefix, PATIENCE));
  }

  /** When the backup agent saw a revision that changed one of these keys; empty if none did. */
  public Optional<CaptureTime> timeOf(
      Cluster cluster, Lineage lineage, KeyRange keys, long revision) throws IOException {
    Change wanted = new Change(new Backup(cluster.name(), lineage), keys, revision);
    if (times.getIfPresent(wanted) == null) {
      contents(cluster, lineage)
          .loggedChanges(
              keys,
              revision - 1,
              revision,
              change ->
                  change
                      .at()
                      .ifPresent(
                          at -> times.put(wanted, new CaptureTime(at, change.capturedLate()))));
    }
    return Optional.ofNullable(times.getIfPresent(wanted));
  }

  /**
   * Prepares the top of the tree and the newest moments in the background, since a person has
   * opened the cluster.
   */
  public void prepareTree(Cluster cluster) {
    liveTrees.prepareTop(cluster);
    backupTrees.prepare(cluster);
  }

  /** Prepares in the background what a person may open next from a page of the cluster. */
  public void prepareAfter(Cluster cluster, ByteString prefix, ByteString from, TreeLevel shown) {
    liveTrees.prepareAfter(cluster, prefix, from, shown);
    backupTrees.prepare(cluster);
  }

  /** The key; empty if it does not exist. */
  public Optional<KeyValue> get(Cluster cluster, Optional<Moment> moment, ByteString key)
      throws IOException {
    return moment.isPresent()
        ? contents(cluster, moment.get().lineage())
            .get(key, moment.get().revision())
            .map(RevisionRecord::keyValue)
        : live(cluster, key, 0);
  }

  /** The key as a member has it at a revision, 0 for its newest. Needs no quorum. */
  public static Optional<KeyValue> live(Cluster cluster, ByteString key, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(key).setRevision(revision).setSerializable(true).build();
    return cluster.connection().read(KVGrpc.getRangeMethod(), request).getKvsList().stream()
        .findFirst();
  }

  /**
   * The key at a revision: from the cluster's own history if that has it, and else from the backup.
   * The parameter {@code lineage} names another history than the cluster's.
   */
  public Optional<KeyValue> atRevision(
      Cluster cluster, Parameters parameters, ByteString key, long revision) throws IOException {
    if (revision == 0) {
      return Optional.empty();
    }
    if (isOfRunningCluster(cluster, parameters)) {
      try {
        return live(cluster, key, revision);
      } catch (StoreException e) {
        if (cluster.config().backup().isEmpty()
            || (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.FUTURE_REVISION)) {
          throw e;
        }
      }
    }
    // A base may have a version that is older than its first restorable revision.
    BackupContents contents = contents(cluster, cluster.lineage(parameters));
    List<Optional<KeyValue>> exact = new ArrayList<>();
    contents.history(
        key,
        revision - 1,
        revision,
        (version, row) -> exact.add(Optional.of(row).filter(any -> !version.deleted())));
    return exact.isEmpty()
        ? contents.get(key, revision).map(RevisionRecord::keyValue)
        : Iterables.getLast(exact);
  }

  /** Whether the revisions in a request are those of the cluster as it runs now. */
  static boolean isOfRunningCluster(Cluster cluster, Parameters parameters) {
    Optional<String> present =
        cluster.backupHealth().flatMap(BackupHealth::lineage).map(Lineage::toString);
    boolean otherLineage =
        parameters.text("lineage").isPresent() && !parameters.text("lineage").equals(present);
    return !otherLineage && !(cluster.health().isDown() && cluster.config().backup().isPresent());
  }

  public BackupContents contents(Cluster cluster, Lineage lineage) throws IOException {
    return new BackupContents(cluster.repository().withReadCache(), lineage, spoolDirectory);
  }

  public Path spoolDirectory() {
    return spoolDirectory;
  }

  @Override
  public void close() {
    liveTrees.close();
    backupTrees.close();
  }
}
