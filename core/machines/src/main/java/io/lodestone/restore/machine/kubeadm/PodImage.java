package io.lodestone.restore.machine.kubeadm;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Pulls the image of etcd's static pod, which the kubelet would do only at its start. Stateless.
 */
final class PodImage {
  private static final String CLIENT = "crictl";
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PULL_TIMEOUT = Duration.ofMinutes(15);

  private PodImage() {}

  /** Fails with a hint. Does nothing unless crictl reaches the container runtime. */
  static void fetch(Machine preview) throws IOException, InterruptedException {
    Optional<Path> manifest = preview.find(StaticPod.manifestOf("etcd"));
    if (manifest.isEmpty()
        || !preview.hasProgram(CLIENT)
        || call(preview, QUERY_TIMEOUT, "version").exitCode() != 0) {
      return;
    }
    for (YamlNode container : YamlNode.read(manifest.get()).get("spec").get("containers").items()) {
      String image = container.get("image").text();
      if (!image.isEmpty() && call(preview, QUERY_TIMEOUT, "inspecti", image).exitCode() != 0) {
        pull(preview, image);
      }
    }
  }

  private static void pull(Machine preview, String image) throws IOException, InterruptedException {
    Machine.Outcome pulled = call(preview, PULL_TIMEOUT, "pull", image);
    if (pulled.exitCode() != 0 && !kubeletHasOwnLogin(preview)) {
      throw new LodestoneException(
          preview.hostName()
              + " lacks the image "
              + image
              + ", and cannot get it: "
              + pulled.output().strip().lines().reduce((first, last) -> last).orElse("timed out"),
          "pull or import it there, and run the command again");
    }
  }

  /** If so, it may get an image that the registry refuses to crictl. */
  private static boolean kubeletHasOwnLogin(Machine preview) throws IOException {
    return preview.find("/var/lib/kubelet/config.json").isPresent()
        || preview.find("/root/.docker/config.json").isPresent()
        || UnitFile.read(preview, StaticPod.KUBELET)
            .filter(unit -> unit.command().toString().contains("image-credential-provider"))
            .isPresent();
  }

  private static Machine.Outcome call(Machine machine, Duration timeout, String... arguments)
      throws IOException, InterruptedException {
    return machine.run(Optional.of(timeout), Map.of(), CLIENT, arguments);
  }
}
