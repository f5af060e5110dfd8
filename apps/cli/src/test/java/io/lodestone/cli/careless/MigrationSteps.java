package io.lodestone.cli.careless;

import com.google.common.collect.Maps;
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
}
