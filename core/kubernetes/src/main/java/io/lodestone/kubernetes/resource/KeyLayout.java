package io.lodestone.kubernetes.resource;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Maps objects to etcd keys and back: {@code PREFIX/KEY-PATH/[NAMESPACE/]NAME}. Immutable.
 *
 * @param prefix kube-apiserver's {@code --etcd-prefix}; gets a slash at both ends
 */
public record KeyLayout(String prefix) {
  public static final KeyLayout DEFAULT = new KeyLayout("/registry");

  public KeyLayout {
    prefix = ("/" + prefix + "/").replaceAll("/+", "/");
  }

  public ByteString key(ObjectRef object) {
    return key(directory(object.type(), object.namespace()) + object.name());
  }

  /** The key for a path below the prefix. */
  public ByteString key(String path) {
    return ByteString.copyFromUtf8(prefix + path);
  }

  public KeyRange all() {
    return KeyRange.prefix(key(""));
  }

  /** The keys of a type in one namespace; in all, if {@code namespace} is empty. */
  public KeyRange range(ResourceType type, String namespace) {
    return KeyRange.prefix(key(directory(type, namespace)));
  }

  private static String directory(ResourceType type, String namespace) {
    return type.keyPath() + "/" + (namespace.isEmpty() ? "" : namespace + "/");
  }

  /**
   * The object under a key. Empty for other keys, such as the API server's own {@code
   * masterleases}.
   */
  public Optional<ObjectRef> parse(ByteString key) {
    String text = key.toStringUtf8();
    List<String> path =
        text.startsWith(prefix)
            ? Splitter.on('/').splitToList(text.substring(prefix.length()))
            : List.of();
    if (path.size() < 2) {
      return Optional.empty();
    }
    return typeOf(path)
        .flatMap(
            type -> {
              List<String> rest = path.subList(type.keyPath().contains("/") ? 2 : 1, path.size());
              return rest.size() == (type.namespaced() ? 2 : 1)
                  ? Optional.of(
                      new ObjectRef(
                          type, type.namespaced() ? rest.get(0) : "", rest.get(rest.size() - 1)))
                  : Optional.empty();
            });
  }

  private static Optional<ResourceType> typeOf(List<String> path) {
    String first = path.get(0);
    Optional<ResourceType> builtIn =
        BuiltInTypes.storedAt(first).or(() -> BuiltInTypes.storedAt(first + "/" + path.get(1)));
    if (builtIn.isPresent()
        || Set.of("masterleases", "peerserverleases", "ranges").contains(first)) {
      return builtIn;
    }
    // The group of a custom resource has a dot. Any other type is of a newer Kubernetes.
    return Optional.of(
        first.contains(".")
            ? ResourceType.custom(first, path.get(1), path.size() > 3)
            : new ResourceType("", first, "", path.size() > 2, List.of(), List.of(), first));
  }
}
