package io.lodestone.restore;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.source.Undo;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyDifference.Kind;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.restore.keys.UndoneKeys;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.restore.root.Workspace;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DiskReserve;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Plans a {@link PartialRestore}, carries it out and proves it. It reads the source once, and keeps
 * the selected keys on disk until it is closed. The listener hears of each difference in the plan,
 * and again while the keys are written. Confined to one thread.
 */
@NullMarked
public final class KeysOperation implements Operation<KeysPlan, PartialRestoreResult>, Closeable {
  private static final int MOST_NAMED = 5;

  private final PartialRestore request;
  private final boolean countsInPlan;
  private final Restore restore;
  private final KeySelection selection;
  private final KeyRestoreRules rules;
  private final RestoreListener listener;
  private final Closer resources = Closer.create();
  private Optional<Source> source = Optional.empty();

  /**
   * The selected keys on disk, and the cluster to compare them with.
   *
   * @param undone present if they are the set of an undo
   * @param isOwn whether the source is a backup of a cluster with this id
   */
  private record Source(
      EtcdConnection cluster,
      SelectedKeys keys,
      Optional<BackupPoint> point,
      Optional<StateBeforeDeletion> undone,
      boolean isOwn) {
    /** Keys that changed during their deletion have later revisions than the point. */
    long revision() {
      return Math.min(point.map(BackupPoint::revision).orElse(Long.MAX_VALUE), keys.revision());
    }

    List<Deletion> deletions() {
      return undone.map(StateBeforeDeletion::deletions).orElse(List.of());
    }

    PartialRestoreResult result(KeyRestoreReport report) {
      return new PartialRestoreResult(revision(), keys.at(), report);
    }
  }

  KeysOperation(PartialRestore request, boolean countsInPlan) {
    this.countsInPlan = countsInPlan;
    this.request = request;
    this.restore = request.restore();
    this.selection = request.selection();
    this.rules = request.rules();
    this.listener = restore.listener();
  }

  /**
   * @throws AmbiguousDeletionException if several deletions may be meant
   */
  @Override
  public KeysPlan plan() throws IOException, InterruptedException {
    return Interrupts.checked(
        () -> {
          Source read = source();
          if (!countsInPlan) {
            return planOf(read, new KeyRestoreReport(0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
          }
          listener.keysCompared(0);
          return planOf(
              read, comparison(read, listener::keyDiffers, listener::keysCompared).plan());
        });
  }

  private KeysPlan planOf(Source read, KeyRestoreReport counts) {
    List<Deletion> deletions = read.deletions();
    RecoveryTarget point = request.search().asked();
    if (read.undone.isEmpty() && read.point.isPresent()) {
      point = point.equals(RecoveryTarget.NEWEST) ? point : RecoveryTarget.of(read.revision());
    } else if (read.undone.filter(StateBeforeDeletion::isOfOneDeletion).isPresent()) {
      point = RecoveryTarget.of(deletions.get(0).undo());
    }
    return new KeysPlan(
        read.cluster.target(),
        read.result(counts),
        read.point.map(BackupPoint::lineage),
        deletions,
        point);
  }

  @Override
  public PartialRestoreResult act(KeysPlan plan, Consent consent)
      throws IOException, InterruptedException {
    return Interrupts.checked(
        () -> {
          Source read = source();
          read.cluster.require(plan.cluster());
          listener.keysCompared(0);
          KeyRestore keys = comparison(read, listener::keyDiffers, listener::keysCompared);
          try {
            return read.result(keys.execute());
          } catch (RuntimeException e) {
            listener.brokeOff(keys.written());
            throw e;
          }
        });
  }

  /** Compares the selected keys with the cluster once more. */
  @Override
  public List<Shortfall> prove(KeysPlan plan, PartialRestoreResult result)
      throws IOException, InterruptedException {
    Source read = source();
    Names unwritten = new Names();
    Names kept = new Names();
    Names leased = new Names();
    // A cluster is usually ahead of its backup's newest state, and leased keys come and go.
    boolean wantsValues =
        read.point.isEmpty()
            || read.undone.isPresent()
            || !request.search().asked().equals(RecoveryTarget.NEWEST);
    boolean wantsLeased = result.keys().leased() == result.keys().selected() || undoesChanges();
    Set<ByteString> named = new HashSet<>();
    selection.keys().forEach(key -> named.add(selection.renamed(key)));
    Consumer<KeyDifference> sorting =
        difference -> {
          boolean isNamed = named.contains(difference.key());
          if (rules.allow(difference.kind())) {
            unwritten.add(difference);
          } else if (difference.kind() == Kind.CHANGED && (wantsValues || isNamed)) {
            kept.add(difference);
          } else if (difference.kind() == Kind.LEASED && (wantsLeased || isNamed)) {
            leased.add(difference);
          }
        };
    KeyRestoreReport unused =
        Interrupts.checked(() -> comparison(read, sorting, compared -> {}).plan());
    List<Shortfall> shortfalls = new ArrayList<>();
    if (unwritten.count > 0) {
      shortfalls.add(
          new Shortfall(
              unwritten.describe("changed by another client during the restore"),
              "stop that client, and restore again"));
    }
    if (kept.count > 0) {
      shortfalls.add(
          new Shortfall(
              kept.describe("kept with a newer value"),
              "if the older values are the right ones, overwrite these keys",
              RestoreRemedy.OVERWRITE_KEYS));
    }
    if (leased.count > 0) {
      shortfalls.add(
          new Shortfall(
              leased.describe("skipped because of a lease"),
              "let their clients write them again, or restore them on new leases",
              RestoreRemedy.RESTORE_LEASED_KEYS));
    }
    return shortfalls;
  }

  /** Counts keys, and names the first. */
  private static final class Names {
    private final List<String> first = new ArrayList<>();
    long count;

    void add(KeyDifference difference) {
      if (count++ < MOST_NAMED) {
        first.add(KeyText.of(difference.key()));
      }
    }

    String describe(String state) {
      String more = count > first.size() ? " and " + (count - first.size()) + " more" : "";
      return Quantities.count(count, "key") + " " + state + ": " + String.join(", ", first) + more;
    }
  }

  private KeyRestore comparison(Source read, Consumer<KeyDifference> to, LongConsumer progress) {
    return new KeyRestore(read.keys, read.cluster, rules, to, progress);
  }

  private boolean undoesChanges() {
    return request
        .search()
        .asked()
        .undo()
        .filter(one -> one.kind() == Undo.Kind.CHANGE)
        .isPresent();
  }

  private Source source() throws IOException, InterruptedException {
    if (source.isEmpty()) {
      resources.<Closeable>register(DiskReserve.release()::close);
      Path work = resources.register(Workspace.temporary(request.spoolDirectory(), "keys")).path();
      source = Optional.of(read(request.cluster().connect(resources), work));
    }
    return source.get();
  }

  private Source read(EtcdConnection cluster, Path work) throws IOException, InterruptedException {
    DeletedKeys search = request.search().of(selection, rules);
    Optional<OpenedSource> deleted = search.open(restore, work);
    if (deleted.isEmpty() && request.search().asked().undo().isPresent()) {
      throw new LodestoneException(
          "only a repository knows what '" + request.search().asked().undo().get() + "' means",
          "name a revision instead");
    }
    OpenedSource opened = deleted.isPresent() ? deleted.get() : request.openAtPoint();
    Source read = select(cluster, opened, search, work.resolve("selected"));
    if (restore.point().revision().isEmpty() && restore.point().time().isEmpty()) {
      read.point
          .flatMap(BackupPoint::tail)
          .flatMap(tail -> tail.describeLag(Instant.now()))
          .ifPresent(listener::warning);
    }
    if (!read.isOwn || !selection.renames().isEmpty() || search.partlyPresent().isEmpty()) {
      return read;
    }
    // The newest state lacks the deleted part of a prefix, unless the backup is behind.
    DeletedKeys again = search.knowing(writesBelow(search.partlyPresent(), read));
    Optional<OpenedSource> part = again.open(restore, work);
    if (part.isEmpty()) {
      return read;
    }
    Source undone = select(cluster, part.get(), again, work.resolve("part"));
    requireCurrentBackup(undone, read.deletions());
    return undone;
  }

  /** A backup that has fallen behind may lack the deletion that is meant, and show an older one. */
  private static void requireCurrentBackup(Source read, List<Deletion> certain) {
    List<Candidate> uncertain =
        read.deletions().stream()
            .filter(one -> !certain.contains(one))
            .map(one -> one.toCandidate(""))
            .toList();
    boolean isBehind =
        read.point
            .flatMap(BackupPoint::tail)
            .filter(tail -> tail.describeLag(Instant.now()).isPresent())
            .filter(tail -> tail.revision() < read.cluster.revision())
            .isPresent();
    if (isBehind && !uncertain.isEmpty()) {
      throw new AmbiguousDeletionException(
          "the cluster has all keys of the backup's newest state, but the backup is behind, so its last deletion may not be the one that you mean",
          uncertain);
    }
  }

  /** Counts the keys that a restore of this source would write below each prefix. */
  private Map<ByteString, Long> writesBelow(List<ByteString> prefixes, Source read) {
    Map<ByteString, Long> writes = new HashMap<>();
    prefixes.forEach(prefix -> writes.put(prefix, 0L));
    Consumer<KeyDifference> counting =
        difference -> {
          if (rules.allow(difference.kind())) {
            writes.replaceAll(
                (prefix, count) -> count + (difference.key().startsWith(prefix) ? 1 : 0));
          }
        };
    KeyRestoreReport unused = comparison(read, counting, compared -> {}).plan();
    return writes;
  }

  private Source select(
      EtcdConnection cluster, OpenedSource opened, DeletedKeys search, Path folder)
      throws IOException, InterruptedException {
    resources.<Closeable>register(opened::close);
    RevisionStream stream = rules.grantLeases() ? opened.withLeases(restore.leaseRules()) : opened;
    resources.<Closeable>register(stream::close);
    Optional<RepositorySource> history = opened.history();
    boolean isOwn =
        history.isPresent()
            && history.get().lineage().clusterId()
                == Lineage.history(cluster.clusterId(), history.get().prefix());
    boolean destroys = rules.overwrite() || rules.deleteExtra() || undoesChanges();
    if (!request.namedCluster() && (destroys || (history.isPresent() && !isOwn))) {
      requireOwnCluster(cluster, opened.point());
    }
    listener.opened(opened.point());
    // To delete what is extra, the whole selection must go back, and not only the set.
    Optional<UndoneKeys> set =
        search.found().filter(any -> !rules.deleteExtra()).map(UndoneKeys::new);
    SelectedKeys keys = SelectedKeys.read(stream, selection, set, folder);
    resources.<Closeable>register(keys::close);
    if (!undoesChanges()) {
      requireAll(keys, rules.deleteExtra() || set.isPresent(), opened);
    }
    return new Source(cluster, keys, opened.point(), search.found(), isOwn);
  }

  /** Only the selection was read of a repository, but the failure names a similar key. */
  private static void requireAll(SelectedKeys keys, boolean emptyPrefixes, OpenedSource opened)
      throws IOException, InterruptedException {
    if (keys.hasEmptyName(emptyPrefixes) && opened.history().isPresent()) {
      long revision = opened.point().orElseThrow().revision();
      try (RevisionStream all = opened.history().get().at(revision).openAtBase(Reason.INITIAL)) {
        keys.findSimilarIn(all);
      }
    }
    keys.requireAll(emptyPrefixes);
  }

  /** Only a repository says whose backup it is. */
  private void requireOwnCluster(EtcdConnection cluster, Optional<BackupPoint> point)
      throws IOException {
    if (point.isPresent()
        && restore.source() instanceof BackupRepository repository
        && repository.isBackupOf(cluster, point.get())) {
      return;
    }
    throw new LodestoneException(
            "the source is not known to be a backup of the cluster at "
                + cluster.endpoints()
                + ", so no key is changed there",
            "if you mean this cluster, name its endpoints")
        .remediedBy(RestoreRemedy.NAME_ENDPOINTS);
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
