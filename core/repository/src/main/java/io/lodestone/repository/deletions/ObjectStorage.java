package io.lodestone.repository.deletions;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the search for deletions knows of the way Kubernetes stores its objects. Immutable. */
public final class ObjectStorage {
  /** Kubernetes and OpenShift with their default prefixes, without keys for encrypted objects. */
  public static final ObjectStorage DEFAULT =
      new ObjectStorage(KeyGroup.ETCD_PREFIXES, KeyValue::getValue);

  private static final ByteString ENCRYPTED = ByteString.copyFromUtf8("k8s:enc:");

  private final List<String> etcdPrefixes;
  private final Function<KeyValue, ByteString> decrypt;
  private final List<ByteString> roots;
  private final List<ByteString> clocks;
  private final List<ByteString> namespaces;
  private final List<ByteString> definitions;
  private final List<ByteString> userData;

  private ObjectStorage(List<String> etcdPrefixes, Function<KeyValue, ByteString> decrypt) {
    this.etcdPrefixes = etcdPrefixes;
    this.decrypt = decrypt;
    this.roots = etcdPrefixes.stream().map(ByteString::copyFromUtf8).toList();
    this.clocks = folders("leases/kube-system");
    this.namespaces = folders(KeyGroup.NAMESPACES);
    this.definitions = folders(KeyGroup.DEFINITIONS);
    this.userData = folders("configmaps", "secrets");
  }

  /**
   * The objects of one API server.
   *
   * @param etcdPrefix the API server's, with a slash at both ends
   * @param decrypt returns the plain value of a row, or else the stored one
   */
  public static ObjectStorage of(String etcdPrefix, Function<KeyValue, ByteString> decrypt) {
    return new ObjectStorage(
        KeyGroup.ETCD_PREFIXES.contains(etcdPrefix) ? KeyGroup.ETCD_PREFIXES : List.of(etcdPrefix),
        decrypt);
  }

  private List<ByteString> folders(String... paths) {
    List<ByteString> folders = new ArrayList<>();
    for (String path : paths) {
      etcdPrefixes.forEach(prefix -> folders.add(ByteString.copyFromUtf8(prefix + path + "/")));
    }
    return folders;
  }

  private static boolean isIn(ByteString key, List<ByteString> folders) {
    for (ByteString folder : folders) {
      if (key.startsWith(folder)) {
        return true;
      }
    }
    return false;
  }

  /** The keys of namespaces and CRDs. */
  List<KeyRange> ownerRanges() {
    return Stream.concat(namespaces.stream(), definitions.stream()).map(KeyRange::prefix).toList();
  }

  /** The keys that may have a {@link #tick}. */
  List<KeyRange> clockRanges() {
    return clocks.stream().map(KeyRange::prefix).toList();
  }

  boolean isClock(ByteString key) {
    return isIn(key, clocks);
  }

  List<KeyGroup> groups(ByteString key) {
    return KeyGroup.of(key, etcdPrefixes);
  }

  /**
   * The one namespace, type or top-level folder under which a list of deletions shows a key.
   *
   * @param marked the namespaces and CRDs whose deletion began together with the key's
   */
  KeyGroup listedUnder(ByteString key, Set<ByteString> marked) {
    Stream<ByteString> owners = marked.isEmpty() ? Stream.empty() : owners(key).stream();
    return Stream.concat(Stream.of(key).filter(this::isOwner), owners.filter(marked::contains))
        .findFirst()
        .map(this::ownedBy)
        .orElseGet(
            () ->
                groups(key).stream()
                    .filter(group -> group.kind() != KeyGroup.Kind.DEEP_PREFIX)
                    .reduce(KeyGroup.ALL, (wider, narrower) -> narrower));
  }

  boolean isNamespace(ByteString key) {
    return isIn(key, namespaces);
  }

  boolean isObject(ByteString key) {
    return isIn(key, roots);
  }

  /** Whether Kubernetes creates and deletes objects of this type by itself, as it does pods. */
  boolean isTransient(ByteString key) {
    return groups(key).isEmpty();
  }

  /** Whether this is a namespace or a CRD, with which Kubernetes deletes other objects. */
  boolean isOwner(ByteString key) {
    return isNamespace(key) || isIn(key, definitions);
  }

  /** The keys of an object's namespace and CRD, as far as it has them. */
  List<ByteString> owners(ByteString key) {
    return groups(key).stream()
        .flatMap(group -> group.owner().stream())
        .filter(owner -> !owner.equals(key))
        .toList();
  }

  /** The group that is deleted with a namespace or a CRD. */
  KeyGroup ownedBy(ByteString owner) {
    List<ByteString> folders = isNamespace(owner) ? namespaces : definitions;
    int index = Iterables.indexOf(folders, owner::startsWith);
    ByteString name = owner.substring(folders.get(index).size());
    return isNamespace(owner)
        ? new KeyGroup(KeyGroup.Kind.NAMESPACE, name, etcdPrefixes.get(index))
        : KeyGroup.ofDefinition(name, etcdPrefixes.get(index));
  }

  /** Whether an update of this key is unlikely to be a controller's report of a status. */
  boolean holdsOnlyUserData(ByteString key) {
    return isIn(key, userData) || !isObject(key);
  }

  /** The time in a row, if it is a Lease that the control plane renews every few seconds. */
  Optional<Instant> tick(ByteString key, RevisionRecord row) {
    return !row.tombstone() && isClock(key)
        ? ObjectTimestamps.renewal(decrypt.apply(row.keyValue()))
        : Optional.empty();
  }

  /** Returns empty if the object is encrypted or damaged. */
  Optional<ObjectTimestamps> timestamps(KeyValue row) {
    return ObjectTimestamps.parse(decrypt.apply(row));
  }

  /** Whether this is an object that has a {@code deletionTimestamp}. */
  boolean isMarked(KeyValue row) {
    return isObject(row.getKey())
        && timestamps(row).flatMap(ObjectTimestamps::deletedSeconds).isPresent();
  }

  /** Whether this is an object that is encrypted with a key that was not given. */
  boolean isEncrypted(KeyValue row) {
    return row.getValue().startsWith(ENCRYPTED) && timestamps(row).isEmpty();
  }

  /** Helm changes a release's status before it deletes anything, as Kubernetes marks an object. */
  boolean isUninstalledRelease(KeyValue row) {
    return row.getKey().toStringUtf8().contains("/sh.helm.release.v1.")
        && ObjectTimestamps.isUninstalledRelease(decrypt.apply(row));
  }

  /** A key as people read it; that of an object without the API server's prefix. */
  String show(ByteString key) {
    String text = KeyText.of(key);
    return etcdPrefixes.stream()
        .filter(text::startsWith)
        .findFirst()
        .map(prefix -> text.substring(prefix.length()))
        .orElse(text);
  }
}
