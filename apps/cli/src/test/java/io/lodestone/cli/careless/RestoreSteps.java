package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.sandbox.EtcdRelease;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The commands that bring data back. */
final class RestoreSteps {
  private RestoreSteps() {}

  /** Restores into a new directory, and starts etcd on it. */
  static void restore(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    long revision = site.anyRevisionIn(aim.backup());
    try (Server restored = site.newServer(sourceOf(site, aim).server().guard())) {
      if (aim.type(site, "restore --at " + revision + " " + placeOf(restored)).succeeded()) {
        restored.start();
        site.assertBackedUp(restored.client().read(0).keys(), aim.backup(), revision);
        restored.assertGuarded();
      }
    }
  }

  /** The cluster whose login the restored data will have. A repository can hold both. */
  private static Cluster sourceOf(Site site, Aim aim) throws Exception {
    List<Cluster> sources = site.clustersIn(aim.backup());
    if (sources.size() < 2) {
      return (sources.isEmpty() ? site.clusters() : sources).get(0);
    }
    return aim.describe(site)
        .map(selected -> site.ownerOf(selected.path("lineage").asText()))
        .orElse(sources.get(0));
  }

  /** Replaces a cluster by the newest point of its own backup, under a new id. */
  static void replaceCluster(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Cluster cluster = site.clusterOf(machine);
    Aim aim = Aim.saved(machine);
    if (!site.reachedFrom(machine).equals(cluster)
        || !BackupSteps.backUp(site, aim, "backup snapshot")) {
      return;
    }
    Server restored = site.newServer(cluster.server().guard());
    if (aim.type(site, "restore " + placeOf(restored)).succeeded()) {
      Map<String, String> before = cluster.keys();
      cluster.moveTo(restored);
      assertThat(cluster.keys()).as("the newest point, right after a backup").isEqualTo(before);
    }
  }

  /** Without machines, only a rehearsal is possible, and only its check of the data can pass. */
  static void rehearseRecovery(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    String line =
        "recover --rehearse --output json --etcd-binary "
            + EtcdRelease.of("3.5").etcd()
            + " "
            + aim.options();
    site.shell().note("  " + aim.machine() + "$ lodestone " + line);
    Cli.Outcome outcome = site.shell().askOn(aim.machine(), line);
    assertThat(outcome.exitCode())
        .as("the exit code of a rehearsal without kept files")
        .isNotZero();
    boolean restored =
        !outcome.out().isEmpty() && outcome.json().at("/checks/0/result").asText().equals("passed");
    site.shell().count(line, restored);
    if (restored) {
      aim.assertKeysetOpens();
    }
  }

  /** Names the data directory of a running cluster, which must stay as it is. */
  static void restoreOverRunningCluster(Site site) throws Exception {
    Server running = site.anyOf(site.clusters()).server();
    assertThat(Aim.draw(site).type(site, "restore " + placeOf(running)).succeeded())
        .as("a restore into the directory of a running member succeeds")
        .isFalse();
  }

  private static String placeOf(Server server) {
    return "--name m1 --data-dir " + server.dataDir() + " --initial-cluster m1=" + server.peerUrl();
  }

  /** Only a cluster that is named by its endpoint may get the keys of another one. */
  static void restoreKeys(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    long revision = site.anyRevisionIn(aim.backup());
    String prefix = site.anyOf(List.of("/app/", "/app/", "/"));
    String flags =
        site.anyOf(List.of("", " --overwrite", " --delete-extra", " --overwrite --delete-extra"));
    boolean named = site.oneIn(4);
    Cluster target = named ? site.anyOf(site.clusters()) : site.reachedFrom(aim.machine());
    String endpoint = named ? " " + target.server().options("--") : "";
    Result result =
        aim.type(site, "restore keys --prefix " + prefix + " --at " + revision + flags + endpoint);

    List<Map<String, String>> allowed =
        site.clustersIn(aim.backup()).stream()
            .filter(source -> named || source.equals(target))
            .flatMap(source -> source.keysAt(revision).stream())
            .map(backedUp -> merge(target.keys(), backedUp, prefix, flags))
            .toList();
    if (allowed.isEmpty()) {
      target.assertUnchanged();
      assertThat(result.succeeded()).as("exit code 0 without a backup of %s", target).isFalse();
      return;
    }
    Map<String, String> found = target.server().client().read(0).keys();
    target.assertChangedTo(allowed.contains(found) ? found : allowed.get(0), result);
  }

  private static Map<String, String> merge(
      Map<String, String> present, Map<String, String> backedUp, String prefix, String flags) {
    Map<String, String> merged = new TreeMap<>(present);
    if (flags.contains("--delete-extra")) {
      merged.keySet().removeIf(key -> key.startsWith(prefix) && !backedUp.containsKey(key));
    }
    backedUp.forEach(
        (key, value) -> {
          if (key.startsWith(prefix)
              && (flags.contains("--overwrite") || !merged.containsKey(key))) {
            merged.put(key, value);
          }
        });
    return merged;
  }
}
