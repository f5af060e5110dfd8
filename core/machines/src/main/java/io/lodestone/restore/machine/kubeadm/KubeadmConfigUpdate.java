package io.lodestone.restore.machine.kubeadm;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Retries;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.YamlNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Points a restored {@code kubeadm-config} at the etcd that the API server uses now. After a
 * recovery to before a migration or its rollback, the next upgrade would otherwise cut the API
 * server off. Immutable.
 */
public record KubeadmConfigUpdate(Machine machine, Installation installation) {
  /** The control planes do this at the same time, and their load balancer may lag behind them. */
  private static final int ATTEMPTS = 5;

  /**
   * Returns what was changed, or is left to do. The cluster works without it, so this does not
   * fail.
   */
  public Optional<Remark> run() throws IOException, InterruptedException {
    Optional<ApiServer> server =
        ApiServer.of(machine, installation).filter(own -> own.service() instanceof StaticPod);
    if (server.isEmpty() || machine.find("/etc/kubernetes/admin.conf").isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> flags = server.get().flags();
    try {
      return Retries.get(
              Retries.<Optional<String>>upTo(machine.hasProgram("kubectl") ? ATTEMPTS : 1)
                  .handleIf(e -> e instanceof IOException || e instanceof LodestoneException)
                  .withDelay(Duration.ofSeconds(2)),
              () -> update(flags))
          .map(Remark::fact);
    } catch (IOException | LodestoneException e) {
      return Optional.of(
          Remark.undone(
              "cannot check kubeadm-config: " + FailureText.reason(e),
              "if etcd has moved since the point, make its section etcd match --etcd-servers="
                  + flags.get("etcd-servers")
                  + " before the next upgrade: kubectl -n kube-system edit configmap kubeadm-config"));
    }
  }

  private Optional<String> update(Map<String, String> flags)
      throws IOException, InterruptedException {
    KubeadmConfig config = new KubeadmConfig(machine);
    Optional<String> section = correction(config.document(), flags);
    if (section.isEmpty()) {
      return Optional.empty();
    }
    config.setEtcdSection(section.get());
    return Optional.of(
        "the restored kubeadm-config named a former etcd; it now has "
            + (installation.hasMember()
                ? "etcd.local. Add your own extraArgs of etcd to it, if there are any"
                : "etcd.external, at " + flags.get("etcd-servers")));
  }

  /** Returns the right section, if the document names none of the API server's endpoints. */
  Optional<String> correction(String document, Map<String, String> flags) {
    List<String> servers = new EtcdSettings(flags).list("etcd-servers");
    YamlNode etcd = YamlNode.parse("kubeadm-config", document).get("etcd");
    List<String> named =
        etcd.get("external").get("endpoints").items().stream().map(YamlNode::text).toList();
    if (etcd.names().isEmpty() || servers.stream().anyMatch(document::contains)) {
      return Optional.empty();
    }
    if (!installation.hasMember()) {
      return Optional.of(KubeadmConfig.external(flags));
    }
    return named.isEmpty()
            || EtcdTopology.areExternal(servers)
            || !Collections.disjoint(named, installation.clientUrls())
        ? Optional.empty()
        : Optional.of("etcd:\n  local:\n    dataDir: " + installation.dataDirectory());
  }
}
