package io.lodestone.bench;

import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The parts of {@link BreadthBench} with the program's servers, and with its tools for a cluster.
 */
@NullMarked
final class ServerTimings {
  private final BreadthScene scene;
  private final Meter meter;

  ServerTimings(BreadthScene scene) {
    this.scene = scene;
    this.meter = scene.meter;
  }

  void all() throws Exception {
    replicaAndStore();
    standby();
    learner();
    proxies();
  }

  private void replicaAndStore() throws Exception {
    long revision = scene.revision();
    String url = BreadthScene.localUrl();
    Path data = scene.scratch("replica");
    try (Meter.Running replica =
        startReplica("replica", data, url, "--endpoints", scene.endpoints)) {
      replica.until("replica: until it serves", () -> BreadthScene.serves(url, revision));
      for (String command : List.of("replica status", "replica verify")) {
        meter.repeat(
            command,
            round -> Meter.lodestone(command, "--replica", url, "--endpoints", scene.endpoints));
      }
    }
    Path store = scene.scratch("store");
    meter.once("replica promote", "replica promote --force --data-dir", data, "--store-dir", store);
    try (Meter.Running server =
        meter.start(
            Meter.lodestone(
                "store --data-dir",
                store,
                "--listen-client-urls",
                url,
                "--advertise-client-urls",
                url,
                "--listen-peer-urls",
                BreadthScene.localUrl()))) {
      server.until("store: until it serves", () -> BreadthScene.serves(url, revision));
    }
  }

  private void standby() throws Exception {
    String url = BreadthScene.localUrl();
    try (Meter.Running standby =
        startReplica(
            "replica --follow",
            scene.scratch("standby"),
            url,
            "--from-repository",
            scene.setup.distant(BreadthScene.REPOSITORY),
            "--keyset",
            scene.keyset)) {
      standby.until("standby: until it serves", () -> BreadthScene.serves(url, scene.end));
      meter.once("replica pause", "replica pause --replica", url);
      meter.once("replica roll-forward", "replica roll-forward --to now --replica", url);
      meter.once("replica resume", "replica resume --replica", url);
    }
  }

  private void learner() throws Exception {
    long revision = scene.revision();
    String url = BreadthScene.localUrl();
    String peerUrl = BreadthScene.localUrl();
    Path data = scene.scratch("learner");
    try (Meter.Running learner =
        startReplica(
            "replica --mode raft --name learner",
            data,
            url,
            "--endpoints",
            scene.endpoints,
            "--listen-peer-urls",
            peerUrl,
            "--initial-advertise-peer-urls",
            peerUrl)) {
      learner.until(
          "replica as a learner: until it serves", () -> BreadthScene.serves(url, revision));
    }
    meter.once("replica leave", "replica leave --data-dir", data, "--endpoints", scene.endpoints);
  }

  private Meter.Running startReplica(String words, Path data, String url, Object... arguments)
      throws IOException {
    List<String> command = Meter.lodestone(words, arguments);
    command.addAll(List.of("--data-dir", data.toString(), "--listen-client-urls", url));
    return meter.start(command);
  }

  private void proxies() throws Exception {
    Path token = Files.writeString(scene.scratch("token"), "a-token-for-this-benchmark-only");
    String address = "127.0.0.1:" + FreePorts.take();
    try (Meter.Running proxy =
        meter.start(
            Meter.lodestone(
                "proxy --endpoints",
                scene.endpoints,
                "--listen-addr",
                address,
                "--admin-token-file",
                token))) {
      proxy.until("proxy: until it serves", () -> BreadthScene.serves(address, 1));
      for (String command : List.of("proxy status", "proxy hold", "proxy release")) {
        meter.once(command, command, "--endpoints", address, "--admin-token-file", token);
      }
      meter.once(
          "proxy switch",
          "proxy switch --force --endpoints",
          address,
          "--admin-token-file",
          token,
          "--to-endpoints",
          scene.endpoints);
    }
    try (Meter.Running gateway =
        meter.start(
            Meter.lodestone("gateway --endpoints", scene.endpoints, "--listen-addr", address))) {
      gateway.until("gateway: until it serves", () -> BreadthScene.serves(address, 1));
    }
  }

  void tools() throws Exception {
    String endpoint = "--endpoints=" + scene.setup.etcd.endpoints().get(0);
    meter.repeat("ctl get", round -> Meter.lodestone("ctl get", endpoint, BreadthScene.KEY));
    meter.repeat("ctl lease list", round -> Meter.lodestone("ctl lease list", endpoint));
    meter.repeat(
        "ctl snapshot save",
        round -> Meter.lodestone("ctl snapshot save", endpoint, scene.scratch("snapshot")));
    meter.repeat("completion", round -> Meter.lodestone("completion bash"));
    meter.once("reclaim", "reclaim --yes --ignore-backup --endpoints", scene.endpoints);
  }
}
