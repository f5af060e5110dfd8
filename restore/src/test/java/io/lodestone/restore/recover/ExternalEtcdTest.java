package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.SnapshotImport;
import io.lodestone.restore.drill.Rehearsal;
import io.lodestone.restore.drill.RehearsalCheck;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryListener.Step;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovers stock etcd on a {@link ScriptedMachine}, from a point at which it was still stacked on a
 * control plane. That has manifests but no kubelet, and OpenSSL answers its readiness probe.
 */
@NullMarked
@Tag("slow")
final class ExternalEtcdTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final String API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  private static final String STACKED = "/etc/kubernetes/manifests/etcd.yaml";
  private static final String OLD_DATA = "/var/lib/etcd/member/snap/db";
  private static final String OLD_POD =
      "spec: {containers: [{name: etcd, command: [etcd, --name=cp1, --cert-file=/gone.crt]}]}";

  @TempDir Path folder;
  private ScriptedMachine etcd;
  private ScriptedMachine plane;
  private Process readiness;
  private final List<String> warnings = new ArrayList<>();
  private final RecoveryListener collecting =
      new RecoveryListener() {
        @Override
        public void warning(String text) {
          warnings.add(text);
        }
      };

  @BeforeEach
  void backUpAndMove() throws Exception {
    etcd = new ScriptedMachine(folder.resolve("etcd1"), "etcd1", "etcd1");
    plane = new ScriptedMachine(folder.resolve("cp1"), "cp1", "");
    CertificateAuthority.Identity server = CertificateAuthority.named("ca", folder).issueEc("api");
    readiness =
        new ProcessBuilder(
                "openssl",
                "s_server",
                "-www",
                "-quiet",
                "-accept",
                "127.0.0.1:" + plane.ports.get(0),
                "-cert",
                server.certificate().toString(),
                "-key",
                server.key().toString())
            .start();
    etcd.install(List.of(etcd));
    etcd.systemctl("start");
    awaitValue("");
    etcd.etcdctl("put", "key", "early");
    backUp("snapshot.db");
    etcd.etcdctl("put", "key", "late");
    keep("cp1", -1, Map.of(STACKED, OLD_POD, API_SERVER, apiServer("https://127.0.0.1:2379")));
    plane.write(API_SERVER, apiServer(etcd.client));
    plane.write(OLD_DATA, "retired");
  }

  private void backUp(String name) throws Exception {
    String snapshot = folder.resolve(name).toString();
    etcd.etcdctl("snapshot", "save", snapshot);
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(snapshot)).into(repository);
    }
  }

  @AfterEach
  void stop() throws Exception {
    readiness.destroyForcibly().waitFor();
    etcd.systemctl("stop");
  }

  @Test
  void resumesAndUndoesWithControlPlane() throws Exception {
    breakOffBefore(Step.REPLACE);
    undo();
    for (Step step : List.of(Step.STOP, Step.REPLACE, Step.START, Step.PROVE)) {
      breakOffBefore(step);
      assertThat(plane.machine.resolve(API_SERVER)).doesNotExist();
    }

    try (Recovery recovery = on("cp1", "etcd1").replacingFiles()) {
      assertThat(recovery.run()).extracting(RecoveredMember::member).containsExactly("etcd1");
    }

    assertServes("early");
    try (Recovery again = on("cp1", "etcd1")) {
      assertThat(again.plan().origin()).isEqualTo(Origin.FINISHED);
    }
    undo();
    assertThat(plane.machine.resolve(OLD_DATA)).hasContent("retired");
  }

  @Test
  void givesBareControlPlaneItsFilesFromAfterTheMove() throws Exception {
    keepMovedControlPlane();
    try (Recovery healthy = on("etcd1", "cp1")) {
      assertThatThrownBy(healthy::plan).hasMessageContaining("still has a quorum");
    }
    etcd.systemctl("stop");
    DurableFiles.deleteTree(plane.machine.resolve("/etc"));
    try (Recovery partial = on("etcd1")) {
      assertThat(partial.controlPlaneAdvice(partial.plan()))
          .isEqualTo(new ControlPlaneAdvice(List.of("cp1"), true));
    }

    try (Recovery recovery = on("etcd1", "cp1")) {
      assertThat(recovery.controlPlaneAdvice(recovery.plan()).leftOut()).isEmpty();
      recovery.run();
    }

    assertServes("early");
  }

  @Test
  void refusesControlPlaneOfAnotherCluster() throws Exception {
    try (EtcdCluster other =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other")).start()) {
      plane.write(API_SERVER, apiServer("http://" + other.member(0).endpoint()));
      assertThatThrownBy(this::planRollback).hasMessageContaining("which is another cluster");
    }
    planRollback();
    assertThat(warnings).anyMatch(text -> text.contains("no member's client URL"));

    warnings.clear();
    plane.write(API_SERVER, apiServer(etcd.client.replace("127.0.0.1", "localhost")));
    planRollback();
    assertThat(warnings).noneMatch(text -> text.contains("no member's client URL"));
  }

  private void planRollback() throws Exception {
    try (Recovery recovery = on("etcd1", "cp1").replacingRunningCluster().reportingTo(collecting)) {
      assertThat(recovery.plan().hosts()).hasSize(2);
    }
  }

  @Test
  void startsNoAgentOnCopyWhoseControlPlaneNeverHadOne() throws Exception {
    keep("etcd1", -1, Map.of(AgentUnit.SETTINGS, "clusters: {}"));
    try (Recovery recovery = on("etcd1", "cp1").replacingRunningCluster().reportingTo(collecting)) {
      assertThat(recovery.plan().hosts().get(0).restoresAgent()).isTrue();
      backUp("later.db");
      recovery.run();
    }
    assertThat(warnings).anyMatch(text -> text.contains("this one is a copy"));
  }

  @Test
  void leavesAgentToNextRunIfRepositoryCannotRuleOutCopy() throws Exception {
    keep("etcd1", -1, Map.of(AgentUnit.SETTINGS, "clusters: {}"));
    Path backup = folder.resolve("backup");
    Path away = folder.resolve("away");
    RecoveryListener breaking =
        new RecoveryListener() {
          @Override
          public void step(Step step, String host) {
            try {
              if (step == Step.PROVE) {
                Files.move(backup, away);
                Files.createSymbolicLink(backup, backup); // Even root cannot read this.
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }

          @Override
          public void warning(String text) {
            warnings.add(text);
          }
        };
    try (Recovery recovery = on("etcd1", "cp1").replacingRunningCluster().reportingTo(breaking)) {
      recovery.run();
    }
    assertThat(warnings).anyMatch(text -> text.startsWith("the agent is not started"));

    Files.delete(backup);
    Files.move(away, backup);
    try (Recovery again = on("etcd1", "cp1").replacingRunningCluster()) {
      assertThat(again.plan().origin()).isEqualTo(Origin.FINISHED);
      assertThat(again.plan().hosts().get(0).restoresAgent()).isTrue();
    }
  }

  @Test
  void refusesControlPlaneAlone() throws Exception {
    try (Recovery recovery = on().on(plane.machine)) {
      assertThatThrownBy(recovery::plan).hasMessageContaining("uses etcd at " + etcd.client);
    }
    assertThatThrownBy(() -> new InstallationFinder(plane.machine).find(Optional.empty()))
        .hasMessage("no etcd is set up on cp1");
  }

  @Test
  void rehearsesControlPlaneWithoutRetiredFilesOrFormerMembers() throws Exception {
    keepMovedControlPlane();
    for (String host : List.of("etcd1", "former")) {
      keep(
          host,
          1,
          Map.of(
              "/etc/systemd/system/etcd.service.d/member.conf",
              "[Service]\nEnvironment=\nEnvironmentFile=\nEnvironmentFile=/etc/etcd/member.env\nExecStart=\nExecStart=/usr/bin/etcd\n",
              "/etc/etcd/member.env",
              "ETCD_NAME=\"" + host + "\"\n"));
    }
    List<String> steps = new ArrayList<>();
    try (Repository repository = openBackup()) {
      Rehearsal.Outcome outcome =
          new Rehearsal(
                  repository,
                  folder,
                  Optional.of(EtcdRelease.of("3.5").etcd()),
                  Optional.of(Path.of("/bin/false")),
                  Clock.systemUTC(),
                  steps::add)
              .run(repository.lineages().get(0));

      assertThat(outcome.names(RehearsalCheck.Result.PASSED))
          .containsExactly(
              "data",
              "files of cp1",
              "certificates of cp1",
              "files of etcd1",
              "certificates of etcd1");
      assertThat(outcome.checks()).extracting(RehearsalCheck::name).doesNotContain("member etcd1");
    }
    assertThat(steps).contains("checking the API server of cp1");
  }

  private String apiServer(String endpoint) {
    return "spec: {containers: [{name: kube-apiserver, command: [kube-apiserver, '--etcd-servers=%s', --secure-port=%s]}]}"
        .formatted(endpoint, plane.ports.get(0));
  }

  private void keepMovedControlPlane() throws IOException {
    keep(
        "cp1",
        1,
        Map.of(
            "/etc/kubernetes/lodestone-retired/etcd.yaml",
            OLD_POD,
            API_SERVER,
            apiServer(etcd.client)));
  }

  private void keep(String host, int hoursFromNow, Map<String, String> texts) throws IOException {
    PosixFileAttributes own = Files.readAttributes(folder, PosixFileAttributes.class);
    List<KeptFile> files = new ArrayList<>();
    texts.forEach(
        (path, text) ->
            files.add(
                new KeptFile(
                    path,
                    own.owner().getName(),
                    own.group().getName(),
                    0600,
                    Optional.of(
                        Base64.getEncoder()
                            .encodeToString(text.getBytes(StandardCharsets.UTF_8))))));
    try (Repository repository = openBackup()) {
      repository
          .fileSets()
          .add(host, new FileSet(Instant.now().plus(Duration.ofHours(hoursFromNow)), files));
    }
  }

  private Repository openBackup() throws IOException {
    return Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()), KEYSET);
  }

  /** Opens the machines in this process instead of over ssh. */
  private Recovery on(String... hosts) {
    Environment system = new SystemEnvironment(Optional.empty());
    Environment direct =
        Reflection.newProxy(
            Environment.class,
            (proxy, method, arguments) ->
                method.getName().equals("connect")
                    ? LocalHost.open(machine((String) arguments[0]), system)
                    : method.invoke(system, arguments));
    Map<String, List<String>> commands = new LinkedHashMap<>();
    List.of(hosts).forEach(host -> commands.put(host, List.of()));
    return Recovery.from(
            RecoverySource.repository(
                folder.resolve("backup").toString(), KEYSET, Optional.empty()))
        .accepting(Consent.to(Harm.Kind.LOST_WRITES))
        .within(direct)
        .awaitingQuorum(Duration.ofMinutes(1))
        .onHosts(commands);
  }

  private Machine machine(String host) {
    return host.equals("cp1") ? plane.machine : etcd.machine;
  }

  private void breakOffBefore(Step chosen) throws IOException {
    RecoveryListener failing =
        new RecoveryListener() {
          @Override
          public void step(Step step, String host) {
            if (step == chosen && host.equals("etcd1")) {
              throw new IllegalStateException("broken off");
            }
          }
        };
    try (Recovery recovery = on("cp1", "etcd1").replacingRunningCluster().reportingTo(failing)) {
      assertThatThrownBy(recovery::run).hasMessage("broken off");
    }
  }

  private void undo() throws Exception {
    try (Recovery recovery = on("cp1", "etcd1")) {
      assertThat(recovery.planUndo().whyRevisionFalls()).isEmpty();
      assertThat(recovery.undo()).hasSize(1);
    }
    assertServes("late");
  }

  private void assertServes(String value) throws IOException {
    awaitValue(value);
    assertThat(plane.machine.resolve(API_SERVER)).hasContent(apiServer(etcd.client));
    assertThat(plane.machine.resolve(STACKED)).doesNotExist();
    assertThat(StateDirectory.isChanging(plane.machine)).isFalse();
  }

  private void awaitValue(String value) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .until(() -> etcd.etcdctl("get", "key", "--print-value-only").strip(), value::equals);
  }
}
