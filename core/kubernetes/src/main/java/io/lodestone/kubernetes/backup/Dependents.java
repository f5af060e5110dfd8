package io.lodestone.kubernetes.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ResourceType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds what the deletion of some objects did to the others that they owned. The garbage collector
 * deletes those, or with {@code --cascade=orphan} removes their references. It takes one scan, and
 * one pass over the later log if there are any. Confined to one thread.
 */
@NullMarked
public final class Dependents {
  private final ClusterObjects cluster;
  private final Predicate<ResourceType> wantedTypes;
  private final Map<ByteString, Followed> followed = new LinkedHashMap<>();
  private final Set<String> namespaces = new HashSet<>();

  /** The uids of the followed objects whose deletion has begun. */
  private final Set<String> going = new HashSet<>();

  private boolean isComplete = true;

  /**
   * An object that lost an owner.
   *
   * @param object its last version that still had the owner, and no mark
   * @param lostOwners its references to the deleted objects
   * @param wasCollected whether it was deleted with them
   */
  public record Dependent(
      KubernetesObject object, List<OwnerReference> lostOwners, boolean wasCollected) {}

  private static class Followed {
    final String uid;
    final long revision;

    Followed(KubernetesObject object) {
      this.uid = object.uid();
      this.revision = object.revision();
    }
  }

  private static final class Owned extends Followed {
    KubernetesObject last;
    boolean isOrphan;
    boolean wasCollected;

    Owned(KubernetesObject object) {
      super(object);
      this.last = object;
    }
  }

  public Dependents(ClusterObjects cluster, Predicate<ResourceType> wantedTypes) {
    this.cluster = cluster;
    this.wantedTypes = wantedTypes;
  }

  /** Takes an object that the undo brings back. */
  public void addOwner(KubernetesObject owner) {
    followed.put(owner.key(), new Followed(owner));
    namespaces.add(owner.ref().namespace());
  }

  /** Returns the dependents of all owners, each after its own owner. Call it once. */
  public List<Dependent> find() throws IOException {
    List<Owned> owned = followed.isEmpty() || !cluster.hasAllObjects() ? List.of() : findOwned();
    if (owned.isEmpty()) {
      return List.of();
    }
    isComplete = cluster.history((version, row) -> follow(row, version.revision()));
    List<Dependent> found = new ArrayList<>();
    for (Owned one : owned) {
      boolean survived = one.isOrphan || !going.contains(one.uid);
      if (one.wasCollected || (survived && !lostOwners(one.last).isEmpty())) {
        found.add(new Dependent(one.last, lostOwners(one.last), one.wasCollected));
      }
    }
    return found;
  }

  /** Whether {@link #find} has read all that it needs; false if it has passed over damage. */
  public boolean isComplete() {
    return isComplete;
  }

  /** Finds the objects outside the undo that lead to one of its objects through their owners. */
  private List<Owned> findOwned() throws IOException {
    ListMultimap<String, KeyValue> byOwner = ArrayListMultimap.create();
    cluster.others(
        this::mayBeOwned,
        (object, row) -> object.owners().forEach(owner -> byOwner.put(owner.uid(), row)));
    List<Owned> owned = new ArrayList<>();
    Queue<Followed> owners = new ArrayDeque<>(followed.values());
    while (!owners.isEmpty()) {
      for (KeyValue row : byOwner.removeAll(owners.remove().uid)) {
        Owned dependent = new Owned(read(row));
        if (followed.putIfAbsent(row.getKey(), dependent) == null) {
          owned.add(dependent);
          owners.add(dependent);
        }
      }
    }
    return owned;
  }

  /** An owner with a namespace has all its dependents there. */
  private boolean mayBeOwned(ObjectRef ref) {
    return wantedTypes.test(ref.type())
        && (namespaces.contains("") || namespaces.contains(ref.namespace()));
  }

  private void follow(KeyValue row, long revision) throws IOException {
    Followed known = followed.get(row.getKey());
    if (known == null || revision <= known.revision || going.contains(known.uid)) {
      return;
    }
    if (row.getVersion() == 0 || read(row).isTerminating()) {
      going.add(known.uid);
      if (known instanceof Owned owned) {
        owned.wasCollected = !owned.isOrphan && !lostOwners(owned.last).isEmpty();
      }
    } else if (known instanceof Owned owned && !owned.isOrphan) {
      KubernetesObject next = read(row);
      owned.isOrphan = lostOwners(next).size() < lostOwners(owned.last).size();
      owned.last = owned.isOrphan ? owned.last : next;
    }
  }

  private List<OwnerReference> lostOwners(KubernetesObject object) {
    return object.owners().stream().filter(owner -> going.contains(owner.uid())).toList();
  }

  private KubernetesObject read(KeyValue row) throws IOException {
    return cluster.readForComparison(cluster.layout().parse(row.getKey()).orElseThrow(), row);
  }
}
