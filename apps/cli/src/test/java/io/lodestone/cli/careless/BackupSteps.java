package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.Cli;
import java.util.List;

/** The commands that write, tidy and judge backups. */
final class BackupSteps {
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

  /** Returns whether the command succeeded. */
  @CanIgnoreReturnValue
  static boolean backUp(Site site, Aim aim, String command) throws Exception {
    Result result = aim.type(site, command);
    if (result.succeeded()) {
      Cluster source = site.reachedFrom(aim.machine());
      String lineage = result.json().path("lineage").asText();
      assertThat(site.ownerOf(lineage)).as("the cluster that was backed up").isSameAs(source);
      aim.promise(site, lineage, source.revision(), false);
    }
    return result.succeeded();
  }

  static void compact(Site site) throws Exception {
    Aim.draw(site).type(site, "backup compact");
  }

  static void synthesize(Site site) throws Exception {
    Aim.draw(site).type(site, "backup synthesize");
  }

  static void mark(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    long revision = site.anyRevisionIn(aim.backup());
    Result result = aim.type(site, "backup mark --at " + revision);
    if (result.succeeded()) {
      aim.promise(site, result.json().path("lineage").asText(), revision, true);
    }
  }

  /** The usual rules cover every point of a test. One base gives up all but marks and the end. */
  static void expire(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    String rules = site.anyOf(List.of(USUAL_RULES, "1 bases", "1 bases", "monthly for 12m"));
    Cli.Outcome before =
        site.shell()
            .ask(
                "backup describe --output json --repository "
                    + aim.backup().address()
                    + " --keyset "
                    + aim.savedKeyset());
    Result result = aim.type(site, "backup expire", "--keep", rules);
    if (rules.equals("1 bases") && !result.refused() && !before.out().isEmpty()) {
      String lineage = before.json().path("lineage").asText();
      aim.backup().release(promise -> promise.lineage().equals(lineage) && !promise.marked());
      if (result.succeeded()) {
        aim.promise(site, lineage, before.json().path("lastRevision").asLong(), false);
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

  static void saveKeyset(Site site) throws Exception {
    site.anyMachine().saveKeyset();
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
      JsonNode cluster = result.json().path("clusters").path(0);
      site.promise(
          machine,
          machine.backup(),
          cluster.path("lineage").asText(),
          cluster.path("restorableRevision").asLong());
    }
  }

  static void inspect(Site site) throws Exception {
    Aim aim = Aim.draw(site);
    if (aim.type(site, "inspect").succeeded()) {
      aim.assertKeysetOpens();
    }
  }

  static void reclaim(Site site) throws Exception {
    Aim.draw(site).type(site, "reclaim --yes");
  }
}
