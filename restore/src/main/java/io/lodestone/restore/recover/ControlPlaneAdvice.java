package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.kubeadm.EtcdTopology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a recovery leaves to a person on the kubeadm control planes that the backup knows.
 * Immutable.
 *
 * @param leftOut those that use an external etcd, and that the recovery does not restart
 * @param etcdHasMoved whether the point's {@code kubeadm-config} may name where etcd used to be
 */
@NullMarked
public record ControlPlaneAdvice(List<String> leftOut, boolean etcdHasMoved) {
  static final ControlPlaneAdvice NONE = new ControlPlaneAdvice(List.of(), false);

  public ControlPlaneAdvice {
    leftOut = List.copyOf(leftOut);
  }

  /** A failure is only a warning. */
  static ControlPlaneAdvice find(RecoveryOverview overview, RecoveryOptions options) {
    try {
      return of(overview, options.source, options.map);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      options.listener.warning("cannot look for control planes in the backup: " + e.getMessage());
      return NONE;
    }
  }

  /** Returns what is still undone when the recovery has ended. */
  List<Shortfall> shortfalls(RecoveryOverview overview) {
    List<Shortfall> undone = new ArrayList<>();
    if (!leftOut.isEmpty()) {
      undone.add(
          new Shortfall(
              "the control planes on " + String.join(", ", leftOut) + " may have stale caches",
              "restart kube-apiserver, kube-controller-manager and kube-scheduler on "
                  + String.join(", ", leftOut)));
    }
    if (etcdHasMoved
        && overview.hosts().stream().allMatch(host -> host.installation().dependents().isEmpty())) {
      undone.add(
          new Shortfall(
              "the restored kubeadm-config may name where etcd used to be",
              "before the next 'kubeadm upgrade' or 'kubeadm join', make the section etcd match the API server's flags: kubectl -n kube-system edit configmap kubeadm-config"));
    }
    return undone;
  }

  static ControlPlaneAdvice of(RecoveryOverview overview, RecoverySource source, HostMap map)
      throws IOException {
    List<String> leftOut = new ArrayList<>();
    boolean moved = false;
    for (String host : source.hostsWithFiles()) {
      if (overview.hosts().stream().noneMatch(own -> map.oldOf(own.name()).equalsIgnoreCase(host))
          && EtcdTopology.in(source.files(host, Instant.MAX)).isExternal()) {
        leftOut.add(host);
      }
      moved |= source.hasEtcdMoved(host, overview.plan().point().stateAt());
    }
    return new ControlPlaneAdvice(leftOut, moved);
  }
}
