package io.lodestone.restore.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.RecordedMembers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class RecoveryReadinessTest {
  private static final KeptFile SETTINGS =
      kept("/etc/etcd/etcd.yml", "name: m1\ninitial-advertise-peer-urls: 'http://10.0.0.1:2380'\n");
  private static final KeptFile UNIT =
      kept(
          "/usr/lib/systemd/system/etcd.service",
          "[Service]\nExecStart=/opt/bin/etcd --config-file=/etc/etcd/etcd.yml");

  @TempDir Path folder;

  @Test
  void isReadyAndNamesProgramBesideAnotherClustersMember() throws Exception {
    RecoveryReadiness readiness =
        judge(
            SETTINGS,
            UNIT,
            kept(
                "/etc/systemd/system/etcd-events.service",
                "[Service]\nExecStart=/usr/bin/etcd --initial-advertise-peer-urls=http://10.0.0.1:2382"));

    assertThat(readiness.state()).isEqualTo(RecoveryReadiness.State.READY);
    assertThat(readiness.programs()).containsExactly("/opt/bin/etcd");
    assertThat(failedChecks(readiness)).isEmpty();
  }

  @Test
  void failsIfBareMachineHasNothingToStart() throws Exception {
    RecoveryReadiness readiness = judge(SETTINGS);

    assertThat(readiness.state()).isEqualTo(RecoveryReadiness.State.INCOMPLETE);
    assertThat(readiness.gaps()).singleElement().asString().contains("would not start etcd");
    assertThat(failedChecks(readiness)).containsExactly("member m1");
  }

  @Test
  void failsOnForceNewCluster() throws Exception {
    RecoveryReadiness readiness =
        judge(UNIT, kept(SETTINGS.path(), SETTINGS.text() + "force-new-cluster: true"));

    assertThat(readiness.gaps())
        .singleElement()
        .asString()
        .contains("force-new-cluster", SETTINGS.path());
    assertThat(failedChecks(readiness)).containsExactly("settings of cp1");
  }

  @Test
  void reportsOnlyDataIfAgentRunsElsewhere() throws Exception {
    RecoveryReadiness readiness = judge(kept("/etc/motd", ""));

    assertThat(readiness.state()).isEqualTo(RecoveryReadiness.State.DATA_ONLY);
    assertThat(failedChecks(readiness)).containsExactly("member m1");
  }

  private RecoveryReadiness judge(KeptFile... files) throws Exception {
    try (ObjectStore store = ObjectStores.open(folder.toString())) {
      FileSets sets = new FileSets(store, Keyset.generate());
      sets.add("cp1", new FileSet(Instant.EPOCH, List.of(files)));
      MemberList.Entry voter =
          new MemberList.Entry("1", "m1", List.of("http://10.0.0.1:2380"), List.of(), false);
      return RecoveryReadiness.of(sets, new RecordedMembers(List.of(voter), true), Instant.EPOCH);
    }
  }

  private static List<String> failedChecks(RecoveryReadiness readiness) {
    return readiness.checks().stream()
        .filter(check -> check.result() == RehearsalCheck.Result.FAILED)
        .map(RehearsalCheck::name)
        .toList();
  }

  private static KeptFile kept(String path, String text) {
    return new KeptFile(
        path,
        "root",
        "root",
        0600,
        Optional.of(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
  }
}
