package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.Optional;

/** The commands that write, tidy and judge backups. */
final class BackupSteps {
  private static final String ONE_BASE = "1 bases";
  private static final String USUAL_RULES = "any point for 48 h, hourly for 7 d, daily for 30 d";

  private BackupSteps() {}

  static void snapshot(Site site) throws Exception {
    backUp(site, Aim.draw(site), "backup snapshot");
  }

  static void runUntilCaughtUp(Site site) throws Exception {
    backUp(site, Aim.draw(site), "backup run --until-caught-up");
  }

  /** Names no keyset, on a machine that has one. */
  static void backUpToNewRepository(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Backup backup = site.oneIn(2) ? site.newBucketBackup() : site.newFolderBackup();
    String source =
        site.oneIn(2) ? machine.saved() : site.reachedFrom(machine).server().options("--");
    backUp(
        site,
        new Aim(
            machine, backup, machine.savedKeyset(), source + " --repository " + backup.address()),
        "backup snapshot");
  }

  /** Names the endpoint of either cluster, together with any repository. */
  static void backUpNamedEndpoint(Site site) throws Exception {
    Cluster source = site.anyOf(site.clusters());
    backUp(site, Aim.draw(site), "backup snapshot " + source.server().options("--"), source);
  }

  /** Backs up whatever is at the saved address, and returns whether that succeeded. */
  @CanIgnoreReturnValue
  static boolean backUp(Site site, Aim aim, String command) throws Exception {
    return backUp(site, aim, command, site.reachedFrom(aim.machine()));
  }

  @CanIgnoreReturnValue
  private static boolean backUp(Site site, Aim aim, String command, Cluster source)
      throws Exception {
    Result result = aim.type(site, command);
    if (result.succeeded()) {
      String lineage = result.json().path("lineage").asText();
      assertThat(site.ownerOf(lineage)).as("the cluster that was backed up").isSameAs(source);
      aim.promise(site, lineage, source.revision());
    }
    return result.succeeded();
  }

  static void compact(Site site) throws Exception {
    Aim.draw(site).type(site, "backup compact");
  }

  static void synthesize(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    Optional<JsonNode> before = aim.describe(site);
    if (aim.type(site, "backup synthesize").succeeded() && before.isPresent()) {
      assertThat(aim.describe(site).orElseThrow().path("bases"))
          .as("the bases, of which one is at the backup's end")
          .anyMatch(
              base -> base.path("revision").asLong() >= before.get().path("lastRevision").asLong());
    }
  }

  static void mark(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    long revision = site.anyRevisionIn(aim.backup());
    Result result = aim.type(site, "backup mark --at " + revision);
    if (result.succeeded()) {
      String lineage = result.json().path("lineage").asText();
      aim.backup().promiseAgain(site.ownerOf(lineage), lineage, revision, true);
    }
  }

  /** The usual rules cover every point of a test. One base gives up all but marks and the end. */
  static void expire(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    String rules = site.anyOf(List.of(USUAL_RULES, ONE_BASE, ONE_BASE, "monthly for 12m"));
    Optional<JsonNode> before = aim.describe(site);
    Result result = aim.type(site, "backup expire", "--keep", rules);
    if (rules.equals(ONE_BASE) && !result.refused() && before.isPresent()) {
      String lineage = before.get().path("lineage").asText();
      long end = before.get().path("lastRevision").asLong();
      aim.backup().release(promise -> promise.lineage().equals(lineage) && !promise.marked());
      if (!site.hasAgent(aim.backup())) {
        aim.backup().promiseAgain(site.ownerOf(lineage), lineage, end, false);
      }
    }
  }

  /** Copies to a new place, or onto any repository that exists. */
  static void copy(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Backup from = machine.backup();
    Backup to = site.oneIn(2) ? site.newFolderBackup() : site.anyOf(site.backups());
    Result result =
        site.shell()
            .type(
                machine,
                "backup copy --all --from "
                    + from.address()
                    + " --to "
                    + to.address()
                    + " --keyset "
                    + machine.keyset());
    if (result.succeeded()) {
      from.promises().forEach(to::promise);
    }
  }

  /** The operator does not save the new key. */
  static void rotateKey(Site site) throws Exception {
    Machine machine = site.anyMachine();
    site.shell().type(machine, "backup keygen --rotate --file " + machine.keyset());
  }

  /** Follows the guide. The last command may be killed and repeated like any other. */
  static void rotateSaveAndConfirm(Site site) throws Exception {
    Machine machine = site.anyMachine();
    String rotate = "backup keygen --rotate --file " + machine.keyset();
    site.shell().type(machine, rotate);
    machine.saveKeyset();
    site.drawKill(3);
    site.shell().type(machine, rotate + " --accept unsaved-key");
    backUp(site, Aim.saved(machine), "backup snapshot");
  }

  static void verify(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    if (aim.type(site, "backup verify").succeeded()) {
      aim.assertKeysetOpens();
    }
  }

  static void drill(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    if (aim.type(site, "restore drill").succeeded()) {
      aim.assertKeysetOpens();
    }
  }

  static void status(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Result result = site.shell().type(machine, "status --output json");
    if (result.succeeded()) {
      JsonNode report = result.json().path("clusters").path(0);
      String lineage = report.path("lineage").asText();
      assertThat(site.ownerOf(lineage))
          .as("the cluster whose backup is called good")
          .isSameAs(site.clusterOf(machine));
      Aim.saved(machine).promise(site, lineage, report.path("restorableRevision").asLong());
    }
  }

  static void inspect(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    if (aim.type(site, "inspect").succeeded()) {
      aim.assertKeysetOpens();
    }
  }

  /** May drop only history that the given repository has. */
  static void reclaim(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    Cluster cluster = site.reachedFrom(aim.machine());
    Result result = aim.type(site, "reclaim --yes" + (site.oneIn(3) ? "" : " --keep-revisions 2"));
    if (!result.refused()) {
      long backedUp = 0;
      for (String lineage : aim.backup().lineages()) {
        if (cluster.owns(lineage)) {
          backedUp = Math.max(backedUp, aim.lastRevisionOf(site, lineage));
        }
      }
      cluster.allowCompactionUpTo(backedUp);
    }
  }
}
