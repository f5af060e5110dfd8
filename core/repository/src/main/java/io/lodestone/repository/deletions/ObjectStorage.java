package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What the search for deletions knows of the way Kubernetes stores its objects. Immutable. */
public final class ObjectStorage {
  /** Kubernetes and OpenShift with their default prefixes, without keys for encrypted objects. */
  static final ObjectStorage DEFAULT =
      new ObjectStorage(KeyGroup.ETCD_PREFIXES, KeyValue::getValue);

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

  List<KeyGroup> groups(ByteString key) {
    return KeyGroup.of(key, etcdPrefixes);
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
    return isIn(key, namespaces) || isIn(key, definitions);
  }

  /** The keys of an object's namespace and CRD, as far as it has them. */
  List<ByteString> owners(ByteString key) {
    return groups(key).stream()
        .flatMap(group -> group.owner().stream())
        .filter(owner -> !owner.equals(key))
        .toList();
  }

  /** The group that is deleted with a namespace or a CRD. */
  Optional<KeyGroup> ownedBy(ByteString owner) {
    return groups(owner).stream()
        .filter(group -> group.kind() == KeyGroup.Kind.KUBERNETES_TYPE)
        .findFirst()
        .map(type -> type.ownedBy(owner.substring(Math.min(owner.size(), type.name().size()))));
  }

  /** Whether an update of this key is unlikely to be a controller's report of a status. */
  boolean holdsOnlyUserData(ByteString key) {
    return isIn(key, userData) || !isObject(key);
  }

  /** Whether this is a Lease that the control plane renews every few seconds. */
  boolean isClock(ByteString key) {
    return isIn(key, clocks);
  }

  Optional<Instant> renewal(KeyValue lease) {
    return ObjectTimestamps.renewal(decrypt.apply(lease));
  }

  /** Returns empty if the object is encrypted or damaged. */
  Optional<ObjectTimestamps> timestamps(KeyValue row) {
    return ObjectTimestamps.parse(decrypt.apply(row));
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
