package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.restore.keys.KeyDifference.Kind;
import io.lodestone.restore.remedy.RestoreRemedy;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Restores selected keys into a running cluster. Each write succeeds only if the key is unchanged
 * since it was compared, so no newer write is lost. An interrupted restore can be run again. Used
 * once.
 *
 * <p>Reads and writes keys page by page, so that memory does not depend on their number.
 */
public final class KeyRestore {
  private final SelectedKeys selected;
  private final ClusterKeys liveKeys;
  private final KeyRestoreRules rules;
  private final Consumer<KeyDifference> reporter;
  private final LongConsumer progress;
  private final Map<Kind, Long> left = new EnumMap<>(Kind.class);
  private final Map<Kind, Long> done = new EnumMap<>(Kind.class);
  private final Map<Long, Long> regranted = new HashMap<>();
  private Optional<GuardedKeyWrites> writes = Optional.empty();
  private long count;
  private long same;

  /**
   * @param target the caller closes it
   * @param reporter called for every difference, in no particular order
   * @param progress called regularly with the number of selected keys compared
   */
  public KeyRestore(
      SelectedKeys selected,
      EtcdConnection target,
      KeyRestoreRules rules,
      Consumer<KeyDifference> reporter,
      LongConsumer progress) {
    this.selected = selected;
    this.liveKeys = new ClusterKeys(target);
    this.rules = rules;
    this.reporter = reporter;
    this.progress = progress;
  }

  /** The result that {@link #execute} would have now; changes nothing. */
  public KeyRestoreReport plan() {
    compareAll((difference, source) -> {});
    return report();
  }

  /**
   * Compares page by page and writes the differences that the rules allow. Fails with an {@link
   * io.lodestone.client.UnavailableException} if the cluster does not respond; the keys {@link
   * #written} until then stay written.
   */
  public KeyRestoreReport execute() {
    GuardedKeyWrites guarded = new GuardedKeyWrites(liveKeys.connection());
    writes = Optional.of(guarded);
    compareAll(
        (difference, source) ->
            source.ifPresentOrElse(
                row -> guarded.put(difference, row.getValue(), leaseFor(row)),
                () -> guarded.delete(difference)));
    guarded.flush();
    return report();
  }

  /** How many keys the cluster has acknowledged so far, the deleted ones included. */
  public long written() {
    return writes.map(GuardedKeyWrites::held).orElse(0L);
  }

  /**
   * Takes a difference that the rules allow, with the row to put; without one, the key is to go.
   */
  private interface Change {
    void make(KeyDifference difference, Optional<KeyValue> source);
  }

  private void compareAll(Change change) {
    for (List<KeyValue> page = selected.after(Optional.empty());
        !page.isEmpty();
        page = selected.after(Optional.of(page.get(page.size() - 1).getKey()))) {
      compare(page, change);
      progress.accept(count);
    }
    if (selected.undone().isPresent()) {
      compareAdded(selected.undone().get(), change);
    } else {
      selected.selection().targetPrefixes().forEach(prefix -> compareExtra(prefix, change));
    }
  }

  private void compare(List<KeyValue> page, Change change) {
    for (List<KeyValue> part : ClusterKeys.parts(page)) {
      Optional<Map<ByteString, KeyValue>> now =
          liveKeys.get(part.stream().map(kv -> selected.selection().renamed(kv.getKey())).toList());
      if (now.isPresent()) {
        part.forEach(kv -> compare(kv, now.get(), change));
      } else {
        // The cluster's values are much larger than those in the backup.
        part.forEach(kv -> compare(List.of(kv), change));
      }
    }
  }

  private void compare(KeyValue source, Map<ByteString, KeyValue> now, Change change) {
    count++;
    ByteString name = requireUnique(source.getKey());
    Optional<KeyValue> there = Optional.ofNullable(now.get(name));
    if (source.getLease() != 0 && !rules.grantLeases()) {
      differs(new KeyDifference(Kind.LEASED, name, source.getModRevision(), revision(there)));
    } else if (there.isEmpty()) {
      restore(new KeyDifference(Kind.MISSING, name, source.getModRevision(), 0), source, change);
    } else if (there.get().getValue().equals(source.getValue())) {
      same++;
    } else {
      Kind kind =
          selected.undone().filter(set -> set.wrote(there.get())).isPresent()
              ? Kind.UNDONE
              : Kind.CHANGED;
      restore(
          new KeyDifference(kind, name, source.getModRevision(), revision(there)), source, change);
    }
  }

  private static long revision(Optional<KeyValue> there) {
    return there.map(KeyValue::getModRevision).orElse(0L);
  }

  private ByteString requireUnique(ByteString key) {
    ByteString name = selected.selection().renamed(key);
    selected
        .selection()
        .clashing(key, name)
        .filter(other -> selected.get(other).isPresent())
        .ifPresent(
            other -> {
              throw new LodestoneException(
                  "both " + shown(key) + " and " + shown(other) + " would become " + shown(name),
                  "choose a new prefix that none of the selected keys has");
            });
    return name;
  }

  private static String shown(ByteString key) {
    return "'" + KeyText.of(key) + "'";
  }

  private void restore(KeyDifference difference, KeyValue source, Change change) {
    if (differs(difference)) {
      change.make(difference, Optional.of(source));
    }
  }

  /**
   * Reports the keys that the undone revisions created. One that was written since counts as
   * changed.
   */
  private void compareAdded(UndoneKeys undone, Change change) {
    List<ByteString> part = new ArrayList<>();
    undone.forEachWritten(
        key -> {
          if (selected.get(key).isEmpty() && selected.selection().renamed(key).equals(key)) {
            part.add(key);
          }
          if (part.size() == ClusterKeys.KEYS_PER_READ) {
            compareAdded(part, undone, change);
            part.clear();
          }
        });
    compareAdded(part, undone, change);
  }

  private void compareAdded(List<ByteString> keys, UndoneKeys undone, Change change) {
    if (keys.isEmpty()) {
      return;
    }
    Optional<Map<ByteString, KeyValue>> now = liveKeys.get(keys);
    if (now.isEmpty()) {
      keys.forEach(key -> compareAdded(List.of(key), undone, change));
      return;
    }
    count += keys.size();
    same += keys.size() - now.get().size();
    for (KeyValue there : now.get().values()) {
      Kind kind = undone.wrote(there) || rules.overwrite() ? Kind.ADDED : Kind.CHANGED;
      KeyDifference added = new KeyDifference(kind, there.getKey(), 0, there.getModRevision());
      if (differs(added)) {
        change.make(added, Optional.empty());
      }
    }
  }

  /** Reports a difference; returns whether the rules allow a write for it. */
  private boolean differs(KeyDifference difference) {
    boolean allowed = rules.allow(difference.kind());
    (allowed ? done : left).merge(difference.kind(), 1L, Long::sum);
    reporter.accept(difference);
    return allowed;
  }

  private long leaseFor(KeyValue source) {
    if (source.getLease() == 0) {
      return 0;
    }
    return regranted.computeIfAbsent(
        source.getLease(),
        old -> {
          OptionalLong ttl = selected.grantedTtl(new LeaseId(old));
          return liveKeys.grant(
              ttl.orElseThrow(
                  () ->
                      new LodestoneException(
                              "the source does not know lease " + Long.toHexString(old),
                              "restore without the keys that have leases")
                          .remediedBy(RestoreRemedy.SKIP_LEASED_KEYS)));
        });
  }

  /**
   * Reports the keys below a prefix that have no counterpart in the source, and deletes them if
   * that is allowed.
   */
  private void compareExtra(ByteString prefix, Change change) {
    PagedRange pages = liveKeys.below(prefix);
    while (pages.hasNext()) {
      for (KeyValue there : pages.next(0).getKvsList()) {
        if (isExtra(there.getKey())) {
          KeyDifference extra =
              new KeyDifference(Kind.EXTRA, there.getKey(), 0, there.getModRevision());
          if (differs(extra)) {
            change.make(extra, Optional.empty());
          }
        }
      }
    }
  }

  /** Whether the selection covers this name, but the source has no key for it. */
  private boolean isExtra(ByteString name) {
    List<ByteString> origins = selected.selection().origins(name);
    return !origins.isEmpty()
        && origins.stream().noneMatch(origin -> selected.get(origin).isPresent());
  }

  private KeyRestoreReport report() {
    return new KeyRestoreReport(
        count,
        same,
        written(Kind.MISSING),
        written(Kind.CHANGED) + written(Kind.UNDONE),
        written(Kind.EXTRA) + written(Kind.ADDED),
        left.getOrDefault(Kind.CHANGED, 0L),
        left.getOrDefault(Kind.EXTRA, 0L),
        left.getOrDefault(Kind.LEASED, 0L),
        writes.map(GuardedKeyWrites::refused).orElse(0L),
        regranted.size());
  }

  /** The number of writes, without those that failed because another client had changed the key. */
  private long written(Kind kind) {
    long refused = writes.map(made -> made.refused(kind)).orElse(0L);
    return done.getOrDefault(kind, 0L) - refused;
  }
}
