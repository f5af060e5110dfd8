package io.lodestone.revisions.leases;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The leases and leased keys of a point to which a cluster goes back. Collect them, then ask which
 * leases must end. Spills to disk beyond a few MiB. Confined to one thread at a time.
 */
@NullMarked
public final class LeaseHolders implements Closeable {
  /** Knows all keys of the point, also those without a lease. */
  @FunctionalInterface
  public interface AllKeys {
    Set<ByteString> existingAmong(Set<ByteString> keys) throws IOException;
  }

  private final Path scratch;
  private final LeaseRules rules;
  private final AllKeys allKeys;
  private final LeasedKeys keys;
  private final Map<LeaseId, LeaseState> leases = new HashMap<>();

  /**
   * @param scratch for temporary files, if there are very many leased keys
   */
  public LeaseHolders(Path scratch, LeaseRules rules, AllKeys allKeys) {
    this.scratch = scratch;
    this.rules = rules;
    this.allKeys = allKeys;
    this.keys = LeasedKeys.withRows(scratch);
  }

  public void addLease(LeaseState lease) {
    leases.put(lease.id(), lease);
  }

  /** Adds a key that has a lease. */
  public void addKey(KeyValue row) throws IOException {
    keys.put(row);
    leases.computeIfAbsent(new LeaseId(row.getLease()), rules::substituteFor);
  }

  /** Follows a stream that leads to the point. */
  void accept(StreamItem item) throws IOException {
    track(item, keys, leases);
  }

  private static void track(StreamItem item, LeasedKeys keys, Map<LeaseId, LeaseState> leases)
      throws IOException {
    keys.accept(item);
    if (item instanceof LeaseState lease) {
      leases.put(lease.id(), lease);
    } else if (item instanceof LeaseGone gone) {
      leases.remove(gone.id());
    } else if (item instanceof BaseStart) {
      leases.clear();
    }
  }

  /**
   * Ends the leases whose keys changed their holder. The result depends on the two states only, not
   * on the way between them. The caller closes it.
   *
   * @param toNewest leads from the point to the newest state, by changes or by a new base; the
   *     caller closes it
   */
  public LeaseEndings endChanged(RevisionStream toNewest) throws IOException, InterruptedException {
    return compare(toNewest, endings -> {});
  }

  /**
   * Like {@link #endChanged}, and ends the other leases too, as {@link #endAll} does. This is for a
   * cluster that has gone on beyond the newest state that is known.
   */
  public LeaseEndings endChangedAndOthers(RevisionStream toNewest)
      throws IOException, InterruptedException {
    return compare(toNewest, this::addRemainingLeases);
  }

  private LeaseEndings compare(RevisionStream toNewest, Rule afterwards)
      throws IOException, InterruptedException {
    try (LeasedKeys newest = LeasedKeys.withRows(scratch)) {
      newest.putAll(keys);
      Map<LeaseId, LeaseState> laterLeases = new HashMap<>();
      for (StreamItem item = toNewest.next(); !(item instanceof End); item = toNewest.next()) {
        track(item, newest, laterLeases);
      }
      return decide(
          laterLeases,
          endings -> {
            new HolderComparison(keys, newest, allKeys, endings).run();
            afterwards.fill(endings);
          });
    }
  }

  /**
   * Ends all leases except those of Kubernetes' own keys, for a caller that cannot read the later
   * revisions. The caller closes the result.
   */
  public LeaseEndings endAll() throws IOException {
    return decide(Map.of(), this::addRemainingLeases);
  }

  private void addRemainingLeases(LeaseEndings endings) throws IOException {
    Set<LeaseId> ofKubernetes = KubernetesLeases.leasesIn(keys);
    for (EntryCursor entries = keys.entries(); entries.next(); ) {
      LeaseId lease = LeasedKeys.leaseOf(entries);
      if (!ofKubernetes.contains(lease) && !endings.ends(lease)) {
        endings.keep(LeasedKeys.rowOf(entries));
      }
    }
    leases.keySet().stream().filter(id -> !ofKubernetes.contains(id)).forEach(endings::end);
  }

  private interface Rule {
    void fill(LeaseEndings endings) throws IOException;
  }

  private LeaseEndings decide(Map<LeaseId, LeaseState> later, Rule rule) throws IOException {
    LeaseEndings endings = new LeaseEndings(scratch, new KnownLeases(leases, later, rules));
    try {
      rule.fill(endings);
      return endings;
    } catch (IOException | RuntimeException e) {
      endings.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    keys.close();
  }
}
