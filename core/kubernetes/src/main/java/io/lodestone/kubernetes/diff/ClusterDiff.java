package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.resource.CustomTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the selected objects that were created, changed or deleted between two revisions, ordered
 * by type and namespace. Holds the two versions of one object in memory. Confined to one thread.
 */
public final class ClusterDiff {
  private final BackupContents contents;
  private final ClusterObjects from;
  private final ClusterObjects to;
  private final ObjectSelection selection;
  private final boolean withNoise;

  /**
   * Looks the query's types up at both revisions, since a definition may exist at only one.
   *
   * @param withNoise whether to report {@link Noise}; a type that the query names is no noise
   */
  public ClusterDiff(
      BackupContents contents,
      ClusterObjects from,
      ClusterObjects to,
      ObjectQuery query,
      boolean withNoise)
      throws IOException {
    this.contents = contents;
    this.from = from;
    this.to = to;
    this.selection = query.resolve(new TypesOfEither(to.customTypes(), from.customTypes()));
    this.withNoise = withNoise;
  }

  public ObjectSelection selection() {
    return selection;
  }

  /**
   * Visits the changes. For objects that are named one by one, the author of a field is the very
   * write that changed it. Otherwise it is the field's owner. Returns the objects so named that
   * exist at neither revision.
   */
  public List<ObjectRef> visit(Consumer<ObjectChange> visitor) throws IOException {
    KeyLayout layout = to.layout();
    if (!selection.isExact()) {
      to.state()
          .changesSince(
              from.state(),
              selection.range(layout),
              key -> layout.parse(key).filter(this::isWanted).isPresent(),
              (before, after) ->
                  compare(
                          layout.parse(after.or(() -> before).orElseThrow().getKey()).orElseThrow(),
                          before,
                          after)
                      .ifPresent(visitor));
      return List.of();
    }
    List<ObjectRef> missing = new ArrayList<>();
    for (ObjectRef ref : selection.named()) {
      Optional<KeyValue> before = from.state().get(layout.key(ref)).map(RevisionRecord::keyValue);
      Optional<KeyValue> after = to.state().get(layout.key(ref)).map(RevisionRecord::keyValue);
      Optional<ObjectChange> change =
          before.equals(after) ? Optional.empty() : compare(ref, before, after);
      if (change.isPresent()) {
        visitor.accept(blame(change.get()));
      } else if (after.isEmpty()) {
        missing.add(ref);
      }
    }
    return missing;
  }

  private boolean isWanted(ObjectRef ref) {
    return selection.patternOf(ref).isPresent() && !(hidesNoiseOf(ref) && Noise.isType(ref.type()));
  }

  private boolean hidesNoiseOf(ObjectRef ref) {
    return !withNoise && !selection.namesTypeOf(ref);
  }

  private Optional<ObjectChange> compare(
      ObjectRef ref, Optional<KeyValue> before, Optional<KeyValue> after) throws IOException {
    ObjectChange change = new ObjectChange(read(ref, before), read(ref, after), List.of());
    if (change.versions().stream().noneMatch(this::isShown)) {
      return Optional.empty();
    }
    if (!change.isComparable()) {
      return Optional.of(change);
    }
    JsonNode now = change.latest().json();
    List<FieldChange> fields =
        FieldDiff.between(
                change.before().orElseThrow().json(),
                now,
                withNoise ? Noise::isBookkeeping : Noise::isField)
            .stream()
            .map(field -> field.by(ManagedFields.owner(field, now)))
            .toList();
    boolean mayHideChanges =
        change.versions().stream().anyMatch(version -> version.value().problem().isPresent());
    return fields.isEmpty() && !mayHideChanges
        ? Optional.empty()
        : Optional.of(change.withFields(fields));
  }

  private boolean isShown(KubernetesObject version) {
    return !version.value().readable()
        || (selection.selector().matches(version.json())
            && !(hidesNoiseOf(version.ref()) && Noise.isObject(version)));
  }

  private ObjectChange blame(ObjectChange change) throws IOException {
    if (change.fields().isEmpty()) {
      return change;
    }
    List<KubernetesObject> ends =
        change.versions().stream()
            .sorted(Comparator.comparingLong(KubernetesObject::revision))
            .toList();
    KubernetesObject last = ends.get(1);
    FieldBlame blame = new FieldBlame(ends.get(0).json(), change.fields());
    long after = Math.min(from.state().revision(), to.state().revision());
    contents.history(
        last.key(),
        after,
        last.revision(),
        (version, row) -> {
          DecodedValue value = to.readForComparison(last.ref(), row).value();
          if (value.readable()) {
            blame.next(version, value.object());
          }
        });
    return change.withFields(blame.fields());
  }

  /** Reads both sides in the same API version, so that an upgrade between them changes nothing. */
  private Optional<KubernetesObject> read(ObjectRef ref, Optional<KeyValue> row)
      throws IOException {
    return row.isEmpty() ? Optional.empty() : Optional.of(to.readForComparison(ref, row.get()));
  }

  private record TypesOfEither(CustomTypes first, CustomTypes second) implements CustomTypes {
    @Override
    public Optional<ResourceType> named(String qualifiedName) throws IOException {
      Optional<ResourceType> type = first.named(qualifiedName);
      return type.isPresent() ? type : second.named(qualifiedName);
    }

    @Override
    public List<ResourceType> all() throws IOException {
      Map<String, ResourceType> types = new TreeMap<>();
      second.all().forEach(type -> types.put(type.qualifiedName(), type));
      first.all().forEach(type -> types.put(type.qualifiedName(), type));
      return List.copyOf(types.values());
    }
  }
}
