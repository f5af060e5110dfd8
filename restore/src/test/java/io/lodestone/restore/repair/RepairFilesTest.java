package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.RESTORE;
import static io.lodestone.restore.repair.RepairDecision.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.lodestone.api.ClusterId;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataReplacement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The paths, permissions and durability of the files that an automatic repair uses. */
final class RepairFilesTest extends RepairFixture {
  @Test
  void keepsStateAtDocumentedPaths() throws Exception {
    startWithoutBackup(1);
    assertThat(site().starts().path())
        .hasToString(StateDirectory.PATH + "/starts-etcd.service.json");
    assertThat(site().refusals().path()).hasToString("/run/lodestone-repair/etcd.service.json");
    machine.isContainer = true;
    assertThat(site().starts().path()).hasToString("/var/lib/etcd/lodestone-recover-starts.json");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void letsMembersUserReachRecreatedDirectory(boolean forScratch) throws Exception {
    startWithoutBackup(1);
    machine.isContainer = true;
    machine.replace();
    if (forScratch) {
      site().createScratch().close();
    } else {
      DataReplacement unused =
          site().begin(starting.condition(), new ClusterId(cluster.id), "It has rejoined");
    }
    assertThat(Files.getPosixFilePermissions(machine.disk.path("/var/lib")))
        .contains(PosixFilePermission.OTHERS_EXECUTE);
  }

  @Test
  void refusesEmptyStartUnlessDeletionOfMarkerIsSynced() throws Exception {
    startWithoutBackup(1);
    wipe();
    Path marker = Files.createFile(site().emptyMarker());
    simulation.afterEachStep(() -> machine.disk.failWrites(Files.notExists(marker)));
    assertThatThrownBy(this::repair).hasMessage("Input/output error");
  }

  @Test
  void completesRecordsOfRepairKilledAfterLastMove() throws Exception {
    start(3);
    wipe();
    interruptRepairAt("REPORT");
    Path aside = site().place().data().resolve(site().journal().attempt().orElseThrow().aside());
    Files.delete(aside.resolve("installed"));
    assertThat(boot()).isEqualTo(START);
    assertThat(aside.resolve("installed")).exists();
    assertThat(site().starts().read()).isPresent();
  }

  @Test
  void acceptsJournalWithoutMountPoints() throws Exception {
    start(1);
    restart();
    site().save(site().journal().started(Map.of(), site().journal().seen()));
    wipe();
    assertThat(boot()).isEqualTo(RESTORE);
  }

  @Test
  void refusesUnreadableRepositoryFolder(@TempDir Path folder) throws Exception {
    Path closed =
        Files.setPosixFilePermissions(Files.createDirectory(folder.resolve("closed")), Set.of());
    assumeFalse(Files.isReadable(closed), "root reads every folder");
    startWithoutBackup(1);
    wipe();
    world.bucketAddress = closed.toString();
    assertRefused("is not a readable folder");
  }
}
