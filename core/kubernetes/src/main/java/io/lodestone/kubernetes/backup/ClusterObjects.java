package io.lodestone.kubernetes.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.backup.DeletionTracker.DeletionMark;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.conversion.CustomResourceDefinition;
import io.lodestone.kubernetes.resource.CustomTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ObjectSelection.ObjectPattern;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.repository.contents.BackupContents.VersionValueVisitor;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Gets and lists the objects that a cluster had at one revision. Objects that are named one by one
 * cost a look-up each, and any other selection one scan. Confined to one thread.
 */
public final class ClusterObjects implements AutoCloseable {
  private final KubernetesBackup backup;
  private final BackupState state;
  private final KeyLayout layout;
  private final StoredDiscovery discovery;
  private final StoredDefinitions definitions;
  private final ObjectReader reader;

  /** If present, only its keys are restored. */
  private final Optional<StateBeforeDeletion> undo;

  ClusterObjects(KubernetesBackup backup, BackupState state, Optional<StateBeforeDeletion> undo) {
    this.undo = undo;
    this.backup = backup;
    this.state = state;
    this.layout = backup.layout();
    this.discovery = new StoredDiscovery(state, layout);
    this.definitions = new StoredDefinitions(state, layout, backup.codec());
    this.reader = new ObjectReader(layout, backup.codec(), discovery);
  }

  /** Takes objects, one after another. */
  @FunctionalInterface
  public interface ObjectVisitor {
    void object(KubernetesObject object) throws IOException;
  }

  public BackupState state() {
    return state;
  }

  /** Whether a restore of these objects undoes a deletion, rather than going back to a point. */
  public boolean undoesDeletion() {
    return undo.filter(set -> !set.deletions().isEmpty()).isPresent();
  }

  public KeyLayout layout() {
    return layout;
  }

  public CustomTypes customTypes() {
    return definitions;
  }

  ObjectReader reader() {
    return reader;
  }

  /** Whether an API server has used this etcd. */
  public boolean hasApiServer() {
    return discovery.hasApiServer();
  }

  /**
   * Whether an API server stores an object's {@code status} as it is given, like any other field.
   * That holds for a custom resource, unless its definition is known to have the status
   * subresource.
   */
  public boolean isStatusData(KubernetesObject object) throws IOException {
    ResourceType type = object.ref().type();
    return type.isCustom()
        && definitions
            .of(type)
            .filter(known -> known.hasStatusSubresource(object.json()))
            .isEmpty();
  }

  /**
   * The revision that has set the {@code deletionTimestamp} of an object; empty if the backup does
   * not have it. Reads the object's history.
   */
  public Optional<Long> deletionStart(KubernetesObject object) throws IOException {
    DeletionTracker tracker = backup.newDeletionTracker();
    AtomicReference<Optional<Long>> start = new AtomicReference<>(Optional.empty());
    backup
        .contents()
        .history(
            object.key(),
            0,
            object.revision(),
            (version, row) -> {
              DeletionMark mark = tracker.next(row);
              if (mark != DeletionMark.NONE) {
                start.set(
                    mark == DeletionMark.BEGINS
                        ? Optional.of(version.revision())
                        : Optional.empty());
              }
            });
    return start.get();
  }

  /** Decodes the value of any key; empty if it is no object of an API server. */
  public Optional<DecodedValue> decode(KeyValue row) throws IOException {
    return reader.decode(row, Optional.empty(), definitions::of);
  }

  /**
   * Decodes a row of any revision. A custom resource stays as it is stored, without later defaults.
   */
  public KubernetesObject readForComparison(ObjectRef ref, KeyValue row) throws IOException {
    return reader.read(ref, row, Optional.empty(), type -> Optional.empty());
  }

  /**
   * Visits the selected objects in kubectl's order: as they were named, then by key. An unreadable
   * object passes any label selector, so that it gets reported. Returns the named objects that do
   * not exist.
   */
  public List<ObjectRef> list(ObjectSelection selection, ObjectVisitor visitor) throws IOException {
    try (SortedSelection listing =
        new SortedSelection(
            selection,
            ref -> selection.patterns().indexOf(selection.patternOf(ref).orElseThrow()))) {
      listing.collect();
      return listing.visit(visitor);
    }
  }

  /**
   * Like {@link #list}, in the order of a rank, and with custom resources in their stored version,
   * so that no field is pruned. An undo has only the objects of its set. At any other point, this
   * adds the definitions of those whose type was not named.
   */
  public List<ObjectRef> listForRestore(
      ObjectSelection selection, ToIntFunction<ObjectRef> rank, ObjectVisitor visitor)
      throws IOException {
    try (SortedSelection listing = new SortedSelection(selection, rank)) {
      listing.only = undo;
      listing.conversions =
          type -> definitions.of(type).map(CustomResourceDefinition::preferringStoredVersion);
      listing.collect();
      if (undo.isEmpty()) {
        listing.addDefinitions();
      }
      return listing.visit(visitor);
    }
  }

  /** Visits the wanted objects that are not in the undo's set, with their rows. */
  void others(Predicate<ObjectRef> wanted, BiConsumer<KubernetesObject, KeyValue> visitor)
      throws IOException {
    state.rows(
        layout.all(),
        row -> {
          Optional<ObjectRef> ref = layout.parse(row.key()).filter(wanted);
          if (ref.isPresent() && !undo.orElseThrow().contains(row.key())) {
            visitor.accept(readForComparison(ref.get(), row.keyValue()), row.keyValue());
          }
        });
  }

  /**
   * Visits all later versions of objects, oldest first. Returns false if damage may have hidden
   * some.
   */
  boolean history(VersionValueVisitor visitor) throws IOException {
    return backup.contents().history(layout.all(), state.revision(), Long.MAX_VALUE, visitor);
  }

  /** Whether the backup has all objects, and not only those of a prefix. */
  boolean hasAllObjects() {
    return state.covers(layout.all());
  }

  @Override
  public void close() throws IOException {
    definitions.close();
  }

  /** The selected rows, sorted by rank and key. */
  private final class SortedSelection implements AutoCloseable {
    private final ObjectSelection selection;
    private final ToIntFunction<ObjectRef> rank;
    private final SpillingMap sorted = state.newSorter();
    private final Map<ByteString, ObjectRef> missing = new LinkedHashMap<>();
    private final Set<ResourceType> unnamedCustomTypes = new HashSet<>();
    private ObjectReader.DefinitionLookup conversions = definitions::of;
    private Optional<StateBeforeDeletion> only = Optional.empty();

    SortedSelection(ObjectSelection selection, ToIntFunction<ObjectRef> rank) {
      this.selection = selection;
      this.rank = rank;
    }

    void collect() throws IOException {
      selection.named().forEach(ref -> missing.put(layout.key(ref), ref));
      if (!selection.isExact()) {
        state.rows(selection.range(layout), this::offer);
        return;
      }
      for (ObjectRef ref : selection.named()) {
        Optional<RevisionRecord> row = state.get(layout.key(ref));
        if (row.isPresent()) {
          offer(row.get());
        }
      }
    }

    private void offer(RevisionRecord row) throws IOException {
      Optional<ObjectRef> ref =
          layout.parse(row.key()).filter(found -> selection.patternOf(found).isPresent());
      missing.remove(row.key());
      if (ref.isPresent() && (only.isEmpty() || only.get().contains(row.key()))) {
        add(ref.get(), row.keyValue());
        if (ref.get().type().isCustom() && !selection.namesTypeOf(ref.get())) {
          unnamedCustomTypes.add(ref.get().type());
        }
      }
    }

    void addDefinitions() throws IOException {
      for (ResourceType type : unnamedCustomTypes) {
        Optional<KeyValue> row = definitions.row(type.qualifiedName());
        if (row.isPresent()) {
          add(type.definition(), row.get());
        }
      }
    }

    private void add(ObjectRef ref, KeyValue row) throws IOException {
      ByteBuffer key =
          ByteBuffer.allocate(Integer.BYTES + row.getKey().size()).putInt(rank.applyAsInt(ref));
      sorted.put(
          ByteString.copyFrom(key.put(row.getKey().asReadOnlyByteBuffer()).flip()),
          row.toByteString());
    }

    List<ObjectRef> visit(ObjectVisitor visitor) throws IOException {
      EntryCursor rows = sorted.entries(KeyRange.all());
      while (rows.next()) {
        KeyValue row = KeyValue.parseFrom(rows.value());
        ObjectRef stored = layout.parse(row.getKey()).orElseThrow();
        Optional<ObjectPattern> pattern = selection.patternOf(stored);
        ObjectRef ref =
            new ObjectRef(
                pattern.flatMap(ObjectPattern::type).orElse(stored.type()),
                stored.namespace(),
                stored.name());
        KubernetesObject object =
            reader.read(ref, row, pattern.flatMap(ObjectPattern::version), conversions);
        boolean byLabel =
            pattern.isPresent() && pattern.get().name().isEmpty() && object.value().readable();
        if (!byLabel || selection.selector().matches(object.json())) {
          visitor.object(object);
        }
      }
      return List.copyOf(missing.values());
    }

    @Override
    public void close() throws IOException {
      sorted.close();
    }
  }
}
