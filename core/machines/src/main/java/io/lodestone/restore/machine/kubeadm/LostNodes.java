package io.lodestone.restore.machine.kubeadm;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.contents.BackupContents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the Kubernetes Nodes that a recovery has lost, because they joined after its point. A
 * kubelet registers only once after its start, so such a machine stays outside the cluster. It also
 * loses its kube-proxy, and so keeps the rules of Services that no longer exist. Stateless.
 */
@NullMarked
public final class LostNodes {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("/registry/minions/");
  private static final KeyRange NODES = KeyRange.prefix(PREFIX);

  private LostNodes() {}

  /**
   * Compares the backups of the replaced cluster and of the recovered one. Empty if the latter has
   * had every Node, or is no Kubernetes cluster; the former is then not read.
   */
  public static Optional<Shortfall> between(BackupContents replaced, BackupContents recovered)
      throws IOException {
    Set<ByteString> registered = new HashSet<>();
    if (recovered.newest().covers(NODES)) {
      // A Node that was deleted since the recovery is not lost.
      recovered.history(NODES, 0, Long.MAX_VALUE, (version, row) -> registered.add(row.getKey()));
    }
    if (registered.isEmpty()) {
      return Optional.empty();
    }
    List<String> lost = new ArrayList<>();
    replaced.sortedKeys(
        NODES,
        replaced.newestRevision(),
        row -> {
          if (!registered.contains(row.getKey())) {
            lost.add(row.getKey().substring(PREFIX.size()).toStringUtf8());
          }
        });
    return lost.isEmpty() ? Optional.empty() : Optional.of(shortfall(String.join(", ", lost)));
  }

  private static Shortfall shortfall(String names) {
    return new Shortfall(
        "Kubernetes no longer knows the nodes that joined after this point: " + names,
        "run 'systemctl restart kubelet' on those that still exist, and set your own labels and taints again");
  }
}
