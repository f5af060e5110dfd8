package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The commands that move keys to another cluster. */
final class MigrationSteps {
  private static final String CHECKPOINTS = "lodestone/copy/";

  private MigrationSteps() {}

  /**
   * Copies into the other cluster, which has keys of its own. The copy owns only a prefix that was
   * empty when it began.
   */
  static void copy(Site site) throws Exception {
    Cluster from = site.anyOf(site.clusters());
    Cluster to = site.other(from);
    String target = site.oneIn(2) ? "/app/" : "/" + site.newPath("copy").getFileName() + "/";
    Result result =
        site.shell()
            .type(
                site.anyMachine(),
                "migrate copy --once --prefix /app/ --to-prefix "
                    + target
                    + " "
                    + from.server().options("--")
                    + " "
                    + to.server().options("--to-"));
    Map<String, String> wanted = new TreeMap<>(to.keys());
    from.keys()
        .forEach(
            (key, value) -> {
              if (key.startsWith("/app/")) {
                wanted.putIfAbsent(target + key.substring("/app/".length()), value);
              }
            });
    wanted.putAll(
        Maps.filterKeys(to.server().client().read(0).keys(), key -> key.startsWith(CHECKPOINTS)));
    to.assertChangedTo(wanted, result);
  }

  /** Copies all keys into an empty cluster. */
  static void copyToNewCluster(Site site) throws Exception {
    Cluster from = site.anyOf(site.clusters());
    Server to = newDestination(site, from);
    try (to) {
      String line =
          "migrate copy --once " + from.server().options("--") + " " + to.options("--to-");
      if (site.shell().type(site.anyMachine(), line).succeeded()) {
        assertThat(withoutCheckpoints(to.client().read(0).keys()))
            .isEqualTo(withoutCheckpoints(from.keys()));
      }
      to.assertGuarded();
    }
  }

  private static Map<String, String> withoutCheckpoints(Map<String, String> keys) {
    return Maps.filterKeys(keys, key -> !key.startsWith(CHECKPOINTS));
  }

  /** Loads a backup into a running cluster. */
  static void cold(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Backup backup = machine.backup();
    long revision = site.anyRevisionIn(backup);
    Server to = drawDestination(site, site.clusterOf(machine));
    String line =
        "migrate cold --repository "
            + backup.address()
            + " --keyset "
            + machine.keyset()
            + " --at "
            + revision
            + " --dir "
            + site.newPath("cold")
            + " "
            + to.options("--");
    if (site.shell().type(machine, line).succeeded()) {
      site.assertBackedUp(to.client().read(0).keys(), backup, revision);
    }
    to.assertGuarded();
    site.stopUnlessCluster(to);
  }

  /** A new cluster, or by mistake the other one. */
  static Server drawDestination(Site site, Cluster source) throws IOException {
    return site.oneIn(6) ? site.other(source).server() : newDestination(site, source);
  }

  /** An empty cluster, which the operator sometimes forgets to guard as the source is. */
  private static Server newDestination(Site site, Cluster source) throws IOException {
    Guard guard = source.server().guard();
    boolean open = site.oneIn(3);
    site.shell().note(open ? "  a new cluster admits everybody" : "  a new cluster is guarded");
    Server server = site.newServer(open && guard.usesTls() ? Guard.NONE : guard);
    server.start();
    if (!open) {
      server.client().requireLogin();
    }
    return server;
  }
}
