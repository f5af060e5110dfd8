package io.lodestone.console.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.Link;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionFinder;
import io.lodestone.repository.deletions.ObjectStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks a backup for its recent deletions, and chooses the action that undoes each. Immutable. */
record RecentDeletionSearcher(Path spool) implements BackgroundSearch.Searcher<RecentDeletion> {
  /** One more is searched for, which shows that the list is cut. */
  static final int MOST = 50;

  private static final int LONGEST_TEXT = 160;

  @Override
  public List<RecentDeletion> search(Cluster cluster, Lineage lineage, long newest)
      throws IOException, InterruptedException {
    return recent(cluster, lineage, RecentDeletions.MOST_REVISIONS, MOST + 1).stream()
        .map(deletion -> describe(cluster, deletion))
        .toList();
  }

  @Override
  public boolean hasNews(Cluster cluster, Lineage lineage, long after)
      throws IOException, InterruptedException {
    long revisions = Moment.newest(cluster, lineage).revision() - after;
    return !recent(cluster, lineage, Math.min(revisions, RecentDeletions.MOST_REVISIONS), 2)
        .isEmpty();
  }

  private List<Deletion> recent(Cluster cluster, Lineage lineage, long revisions, int most)
      throws IOException, InterruptedException {
    ObjectStorage storage =
        KubernetesKeys.source(cluster, cluster.resolver(new Parameters(Map.of())), spool).storage();
    return new DeletionFinder(cluster.repository().withReadCache(), lineage, spool)
        .recent(cluster.config().rootPrefix(), storage, revisions, most);
  }

  private static RecentDeletion describe(Cluster cluster, Deletion deletion) {
    KeyLayout layout = cluster.config().kubernetes().layout();
    Optional<ObjectQuery> query = SelectedObjects.queryFor(deletion, layout);
    // Other programs keep keys below /registry/ too. Only a running cluster can tell.
    boolean objects =
        deletion.objects().isPresent()
            && (query.isEmpty()
                || cluster.health().isDown()
                || KubernetesKeys.contains(cluster, layout.key("")));
    Optional<Link> undo =
        objects ? query.map(named -> asObjects(cluster, named)) : asKeys(cluster, deletion);
    return new RecentDeletion(
        cluster.name(),
        deletion.before(),
        deletion.at(),
        deletion.capturedLate(),
        deletion.keys(),
        deletion.keys() == 1 ? deletion.prefix() : deletion.folder(),
        Formats.shortened(KeyText.visible(deletion.subject()), LONGEST_TEXT),
        objects,
        undo.map(link -> link.with("at", deletion.undo()).with("lineage", deletion.lineage())));
  }

  private static Link asObjects(Cluster cluster, ObjectQuery query) {
    return action(cluster, "restore-objects")
        .with("objects", String.join(" ", query.arguments()))
        .with("namespace", query.namespace().orElse(""))
        .with("all", query.withContents() ? "true" : "");
  }

  /** Empty if the keys cannot be selected without those of an API server. */
  private static Optional<Link> asKeys(Cluster cluster, Deletion deletion) {
    boolean single = deletion.keys() == 1;
    ByteString path = deletion.prefix();
    return KubernetesKeys.isKnownToOverlap(cluster, path)
        ? Optional.empty()
        : Optional.of(action(cluster, "restore-prefix").with(single ? "key" : "prefix", path));
  }

  private static Link action(Cluster cluster, String name) {
    return Link.to("/clusters/" + cluster.name() + "/actions/" + name);
  }
}
