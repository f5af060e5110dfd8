package io.lodestone.restore.machine.kept;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class StartCheckTest {
  private static final String UNIT = "/etc/systemd/system/etcd.service";
  private static final String DROP_IN = "/run/systemd/system/etcd.service.d/20-boot.conf";
  private static final String COMMAND = "ExecStart=/usr/bin/etcd";
  private static final String URLS = "[Service]\nEnvironment=ETCD_LISTEN_PEER_URLS=http://a:1\n";

  private final FolderMachine host;
  private final List<KeptFile> kept = new ArrayList<>();

  StartCheckTest(@TempDir Path root) throws IOException {
    host = new FolderMachine(root);
    host.program("/usr/bin/etcd", "");
    host.write("/usr/bin/etcd", "echo etcd Version: 3.5.0"); // With "#!", it would be a wrapper.
    host.unit(UNIT, COMMAND);
  }

  @Test
  void refusesUnitThatContradictsHowEtcdRanUntilItIsCorrected() throws Exception {
    host.listProcess("/bin/sh", Instant.now(), "/usr/bin/etcd", "ETCD_DATA_DIR=/disk");
    record();
    host.endProcesses();

    assertThat(problems()).singleElement().asString().contains("etcd.service", "data-dir");

    host.unit(UNIT, COMMAND + " --data-dir /disk");
    assertThat(problems()).isEmpty();
  }

  @Test
  void acceptsProcessThatDiffersOnlyInTuningAndSpecifiers() throws Exception {
    host.unit(UNIT, COMMAND, "Environment=ETCD_CERT_FILE=%d/crt");
    host.listProcess(
        "/bin/sh", Instant.now(), "/usr/bin/etcd", "ETCD_LOG_LEVEL=debug ETCD_CERT_FILE=/a/crt");
    record();

    assertThat(problems()).isEmpty();
  }

  @Test
  void refusesUnitThatHasLostItsUrlsBelowRunUntilTheyAreBack() throws Exception {
    recordAndLose(DROP_IN, URLS);

    assertThat(problems()).singleElement().asString().contains(DROP_IN);

    host.write(DROP_IN.replace("/run/", "/etc/"), URLS.replace("//a", "//b"));
    assertThat(problems()).isEmpty();
  }

  @Test
  void acceptsLossOfTuningBelowRun() throws Exception {
    recordAndLose(DROP_IN, "[Service]\nEnvironment=ETCD_LOG_LEVEL=debug\n");

    assertThat(problems()).isEmpty();
  }

  @Test
  void refusesLossOfRequiredEnvironmentFileBelowRun() throws Exception {
    host.unit(UNIT, COMMAND, "EnvironmentFile=/run/etcd.env");
    recordAndLose("/run/etcd.env", "ETCD_LOG_LEVEL=debug");

    assertThat(problems()).singleElement().asString().contains("/run/etcd.env");
  }

  private void recordAndLose(String path, String text) throws Exception {
    host.write(path, text);
    record();
    kept.add(new UsedFilesNote(List.of(UNIT, path), List.of()).toFile(UsedFilesNote.PATH));
    Files.delete(host.machine.resolve(path));
  }

  private MemberDescription describe() throws Exception {
    return new InstallationFinder(host.machine).describe(Optional.empty());
  }

  private void record() throws Exception {
    InstallationRecords.save(host.machine, describe(), "1f");
  }

  private List<StartProblem> problems() throws Exception {
    return StartCheck.of(host.machine, describe().installation(), kept).problems();
  }
}
