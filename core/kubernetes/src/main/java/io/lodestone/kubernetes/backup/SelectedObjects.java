package io.lodestone.kubernetes.backup;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.kubernetes.backup.ObjectScopes.Part;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ObjectSelection.ObjectPattern;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.kubernetes.resource.UnknownTypeException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.deletions.DeletionScope;
import io.lodestone.repository.deletions.KeyGroup;
import io.lodestone.repository.deletions.ObjectStorage;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.resolve.DeletionResolver;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The objects that a query selects, at the point that a person means. Before a deletion, that is
 * the deletion of these objects, whatever else was deleted since, and only those that it took are
 * restored. Confined to one thread.
 */
public final class SelectedObjects implements AutoCloseable {
  private final Lineage lineage;
  private final ClusterObjects cluster;
  private final ObjectSelection selection;
  private final Optional<StateBeforeDeletion> deleted;

  private SelectedObjects(
      Lineage lineage,
      ClusterObjects cluster,
      ObjectSelection selection,
      Optional<StateBeforeDeletion> deleted) {
    this.lineage = lineage;
    this.cluster = cluster;
    this.selection = selection;
    this.deleted = deleted;
  }

  /**
   * A backup to select from. The resolver's warnings say which deletion was found.
   *
   * @param spool the folder for temporary files
   */
  public record Source(
      Repository repository,
      LineageResolver resolver,
      KeyLayout layout,
      StorageCodec codec,
      Path spool) {

    /** What {@code DeletionFinder} must know of this cluster's objects. */
    public ObjectStorage storage() {
      return scopes().storage();
    }

    /** The objects to show. */
    public SelectedObjects toRead(ObjectQuery query, RecoveryTarget target) throws IOException {
      Optional<SelectedObjects> found =
          DeletionChoice.of(target).isEmpty()
              ? Optional.empty()
              : deletions().orWholeCluster(beforeOwnDeletion(query, target));
      return found.isPresent() ? found.get() : at(resolver.toRead(target), query);
    }

    /** The objects to restore. Without a point, what is gone is taken from before its deletion. */
    public SelectedObjects toRestore(ObjectQuery query, RecoveryTarget target) throws IOException {
      if (DeletionChoice.of(target).isPresent()) {
        return beforeOwnDeletion(query, target)
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "the backup has no deletion of the selected objects",
                        "check the names and the namespace, or choose a revision or a time"));
      }
      Optional<SelectedObjects> found = Optional.empty();
      RepositorySource point = resolver.toRestore(target);
      if (target.equals(RecoveryTarget.NEWEST)) {
        try (SelectedObjects newest = at(point, query)) {
          found =
              search(query, newest, DeletionChoice.UNNAMED, part -> isGone(part, newest.cluster));
        }
      }
      return found.isPresent() ? found.get() : at(point, query);
    }

    /** The objects before one of their deletions; empty if the backup has no such deletion. */
    public Optional<SelectedObjects> before(ObjectQuery query, DeletionChoice choice)
        throws IOException {
      try (SelectedObjects newest =
          at(new RepositorySource(repository, resolver.current()), query)) {
        return search(query, newest, choice, part -> true);
      }
    }

    private Optional<SelectedObjects> beforeOwnDeletion(ObjectQuery query, RecoveryTarget target)
        throws IOException {
      DeletionChoice choice = DeletionChoice.of(target).orElseThrow();
      try {
        return before(query, choice);
      } catch (UnknownTypeException e) {
        // The short names of a CRD are gone with it, but the cluster's own point has them.
        try (SelectedObjects then = at(resolver.toRead(target), query)) {
          return search(query, then, choice, part -> true);
        }
      }
    }

    private Optional<SelectedObjects> search(
        ObjectQuery query, SelectedObjects known, DeletionChoice choice, PartTest isDeleted)
        throws IOException {
      List<DeletionScope> deleted = new ArrayList<>();
      List<DeletionScope> present = new ArrayList<>();
      for (Part part : scopes().parts(known.selection)) {
        (isDeleted.test(part) ? deleted : present).add(scopes().scope(part));
      }
      Optional<StateBeforeDeletion> found =
          deletions().find(new DeletedSelection(deleted, present, choice));
      if (found.isEmpty()) {
        return Optional.empty();
      }
      try {
        StateBeforeDeletion state = found.get();
        return Optional.of(open(state.lineage(), state.contents(), state.state(), query, found));
      } catch (IOException | RuntimeException e) {
        found.get().close();
        throw e;
      }
    }

    /** A namespace or CRD counts as gone as soon as Kubernetes has begun to delete it. */
    private static boolean isGone(Part part, ClusterObjects newest) throws IOException {
      ObjectSelection named =
          part.head()
              .map(
                  head ->
                      new ObjectSelection(
                          List.of(ObjectPattern.of(head)), LabelSelector.EVERYTHING))
              .orElse(part.objects());
      AtomicBoolean exists = new AtomicBoolean();
      List<ObjectRef> missing =
          newest.list(named, object -> exists.compareAndSet(false, !object.isTerminating()));
      return !missing.isEmpty() || !exists.get();
    }

    private SelectedObjects at(RepositorySource point, ObjectQuery query) throws IOException {
      BackupContents contents = new BackupContents(repository, point.lineage(), spool);
      BackupState state =
          point.until().isPresent() ? contents.at(point.until().getAsLong()) : contents.newest();
      return open(point.lineage(), contents, state, query, Optional.empty());
    }

    private SelectedObjects open(
        Lineage lineage,
        BackupContents contents,
        BackupState state,
        ObjectQuery query,
        Optional<StateBeforeDeletion> deleted)
        throws IOException {
      ClusterObjects cluster =
          new ClusterObjects(new KubernetesBackup(contents, layout, codec), state, deleted);
      try {
        return new SelectedObjects(lineage, cluster, query.resolve(cluster.customTypes()), deleted);
      } catch (IOException | RuntimeException e) {
        cluster.close();
        throw e;
      }
    }

    private DeletionResolver deletions() {
      return new DeletionResolver(repository, resolver, spool);
    }

    private ObjectScopes scopes() {
      return new ObjectScopes(layout, codec);
    }
  }

  private interface PartTest {
    boolean test(Part part) throws IOException;
  }

  /**
   * A query that has all objects of a deletion, whose undo narrows it; empty unless it took
   * objects.
   */
  public static Optional<ObjectQuery> queryFor(Deletion deletion, KeyLayout layout) {
    Optional<KeyGroup> objects =
        deletion.objects().filter(group -> group.etcdPrefix().equals(layout.prefix()));
    if (objects.isEmpty()) {
      return Optional.empty();
    }
    KeyGroup group = objects.get();
    Optional<ObjectRef> only =
        layout
            .parse(deletion.prefix())
            .filter(ref -> deletion.keys() == 1 && !deletion.withOwner());
    if (only.isPresent()) {
      Optional<String> namespace = Optional.of(only.get().namespace()).filter(n -> !n.isEmpty());
      return Optional.of(query(only.get().typeAndName(), namespace, false));
    }
    if (group.kind() == KeyGroup.Kind.NAMESPACE) {
      return Optional.of(query("ns/" + KeyText.of(group.name()), Optional.empty(), true));
    }
    return Optional.of(
        deletion.withOwner()
            ? query("crd/" + group.resource(), Optional.empty(), true)
            : query(group.resource(), Optional.empty(), false));
  }

  private static ObjectQuery query(String name, Optional<String> namespace, boolean withContents) {
    return new ObjectQuery(List.of(name), namespace, false, withContents, LabelSelector.EVERYTHING);
  }

  public Lineage lineage() {
    return lineage;
  }

  public ClusterObjects cluster() {
    return cluster;
  }

  public ObjectSelection selection() {
    return selection;
  }

  /** The deletions from before which the objects are taken; none for any other point. */
  public List<Deletion> deletions() {
    return deleted.map(StateBeforeDeletion::deletions).orElse(List.of());
  }

  /** The namespaces and CRDs that are selected without any of their objects. */
  public List<ObjectRef> ownersWithoutContents() {
    return selection.named().stream()
        .filter(
            ref ->
                ref.type().equals(BuiltInTypes.NAMESPACES)
                    ? selection.patterns().stream().noneMatch(one -> isIn(one, ref.name()))
                    : ref.type().equals(BuiltInTypes.DEFINITIONS)
                        && selection.patterns().stream().noneMatch(one -> isOf(one, ref.name())))
        .toList();
  }

  private static boolean isIn(ObjectPattern pattern, String namespace) {
    return pattern.namespace().equals(namespace);
  }

  private static boolean isOf(ObjectPattern pattern, String definition) {
    return pattern.type().map(ResourceType::qualifiedName).equals(Optional.of(definition));
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      if (deleted.isPresent()) {
        deleted.get().close();
      }
    }
  }
}
