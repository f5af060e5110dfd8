package io.lodestone.kubernetes.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.KubernetesRelease;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ObjectSelection.ObjectPattern;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.repository.deletions.DeletionScope;
import io.lodestone.repository.deletions.ObjectStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Divides a selection into parts that come back from one deletion each: every named object, a
 * namespace or CRD together with its objects, and all the rest. Immutable.
 */
record ObjectScopes(KeyLayout layout, StorageCodec codec) {
  /**
   * @param head the object that was named
   */
  record Part(Optional<ObjectRef> head, ObjectSelection objects) {}

  ObjectStorage storage() {
    return ObjectStorage.of(layout.prefix(), row -> codec.decrypted(row.getKey(), row.getValue()));
  }

  List<Part> parts(ObjectSelection selection) {
    List<ObjectPattern> unnamed = new ArrayList<>(selection.patterns());
    unnamed.removeIf(pattern -> pattern.exact().isPresent());
    List<Part> parts = new ArrayList<>();
    for (ObjectPattern pattern : selection.patterns()) {
      if (pattern.exact().isPresent()) {
        List<ObjectPattern> own = new ArrayList<>(List.of(pattern));
        unnamed.stream().filter(other -> owns(pattern.exact().get(), other)).forEach(own::add);
        unnamed.removeAll(own);
        parts.add(new Part(pattern.exact(), new ObjectSelection(own, selection.selector())));
      }
    }
    if (!unnamed.isEmpty()) {
      parts.add(new Part(Optional.empty(), new ObjectSelection(unnamed, selection.selector())));
    }
    return parts;
  }

  private static boolean owns(ObjectRef owner, ObjectPattern objects) {
    return owner.type().equals(BuiltInTypes.NAMESPACES)
        ? objects.equals(ObjectPattern.everythingIn(owner.name()))
        : objects
            .type()
            .filter(ResourceType::isCustom)
            .map(ResourceType::definition)
            .equals(Optional.of(owner));
  }

  DeletionScope scope(Part part) {
    Optional<ByteString> head = part.head.map(layout::key);
    if (part.objects.isExact()) {
      return DeletionScope.ofKey(head.orElseThrow(), storage());
    }
    Predicate<KeyValue> labelled =
        row ->
            head.equals(Optional.of(row.getKey()))
                || codec
                    .decode(row.getKey(), row.getValue(), KubernetesRelease.NEWEST)
                    .filter(value -> value.readable())
                    .map(value -> part.objects.selector().matches(value.object()))
                    .orElse(true);
    return new DeletionScope(
        part.objects.range(layout),
        keysOf(part.objects),
        head,
        Optional.of(labelled).filter(any -> !part.objects.selector().isEverything()),
        storage());
  }

  private Predicate<ByteString> keysOf(ObjectSelection objects) {
    // Most keys of the log are in other namespaces, which a search for the name shows quickly.
    List<String> names =
        objects.patterns().stream()
            .map(pattern -> pattern.namespace().isEmpty() ? pattern.name() : pattern.namespace())
            .distinct()
            .toList();
    Predicate<String> hasName =
        names.size() == 1 ? text -> text.contains(names.get(0)) : text -> true;
    return key ->
        hasName.test(key.toStringUtf8())
            && layout.parse(key).flatMap(objects::patternOf).isPresent();
  }
}
