package io.lodestone.restore.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Verify;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.recover.ScriptedMachine;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a recovery checks and does on a machine in a folder, before and while it puts files back.
 */
@NullMarked
final class MachinePreparationTest {
  private static final String UNIT = "/etc/systemd/system/etcd.service";
  private static final String SETTINGS = "/etc/etcd.env";
  private static final String SERVER = "/var/lib/rancher/k3s/server";
  private static final String K3S_CONFIG = "/etc/rancher/k3s/config.yaml";

  @TempDir Path folder;
  private final List<KeptFile> kept = new ArrayList<>();
  private ScriptedMachine host;
  private InstalledMember member;

  @BeforeEach
  void installPrograms() throws IOException {
    host = new ScriptedMachine(folder.resolve("root"), "cp1", "m1");
    member = new InstalledMember(host.machine, Optional.empty(), folder);
    host.write("/usr/bin/k3s", "");
    Verify.verify(host.machine.resolve("/usr/bin/k3s").toFile().setExecutable(true));
    Files.createSymbolicLink(host.machine.resolve("/usr/bin/etcd"), EtcdRelease.of("3.5").etcd());
  }

  @AfterEach
  void close() throws IOException {
    member.close();
  }

  @Test
  void refusesForceNewClusterThatIsSetAfterThePlan() throws Exception {
    keepMember();
    survey();
    assertThat(problems()).isEmpty();

    host.write(UNIT + ".d/override.conf", "Environment=ETCD_FORCE_NEW_CLUSTER=true");

    assertThatThrownBy(() -> member.prepare(folder.resolve("units")))
        .hasMessageContaining("force-new-cluster")
        .isInstanceOfSatisfying(
            LodestoneException.class,
            refusal -> assertThat(refusal.hint()).contains("override.conf"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/etc/etcd/d", "/var/lib/etcd", "/var/lib/etcd/member/snap/db"})
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void reportsAnotherUsersLinkBeforeAnyChange(String path) throws Exception {
    keepMember();
    keep("/etc/etcd/d/login.sh", "");
    Path link = host.machine.resolve(path);
    DurableFiles.deleteTree(link);
    Files.createDirectories(DurableFiles.parent(link));
    Files.createSymbolicLink(link, Files.createDirectory(folder.resolve("profile.d")));
    survey();
    assertThat(problems()).isEmpty();

    Files.setAttribute(link, "unix:uid", 4321, LinkOption.NOFOLLOW_LINKS);

    assertThat(problems()).singleElement().asString().contains(path + " is a link");
  }

  @Test
  void leavesOutDeletedDropInWithForceNewCluster() throws Exception {
    keepMember();
    keep(UNIT + ".d/force.conf", "Environment=ETCD_FORCE_NEW_CLUSTER=true");
    keep(
        UNIT + ".d/harmless.conf",
        "# --force-new-cluster\nEnvironment=ETCD_FORCE_NEW_CLUSTER=false");

    MachineSurvey survey = survey();

    assertThat(survey.missingFiles()).containsExactly(UNIT, SETTINGS, UNIT + ".d/harmless.conf");
    assertThat(survey.warnings()).singleElement().asString().contains("force.conf is not put back");
    assertThat(problems()).isEmpty();
  }

  @Test
  void reportsMissingProgramCertificateAndUser() throws Exception {
    keepMember();
    keep(
        UNIT + ".d/own.conf",
        "User=no-such-user\nGroup=no-such-group\nEnvironment=ETCD_KEY_FILE=/etc/key.pem");
    Files.delete(host.machine.resolve("/usr/bin/etcd"));

    survey();

    assertThat(String.join("\n", problems()))
        .contains("no program /usr/bin/etcd", "needs /etc/key.pem", "no-such-user, no-such-group");
  }

  @Test
  void refusesEtcdProgramThatIsCutOff() throws Exception {
    keepMember();
    Path program = host.machine.resolve("/usr/bin/etcd");
    try (InputStream whole = Files.newInputStream(program)) {
      Files.delete(program);
      Files.write(program, whole.readNBytes(100_000));
    }
    Verify.verify(program.toFile().setExecutable(true));

    survey();

    assertThat(problems()).singleElement().asString().contains("/usr/bin/etcd", "does not run");
  }

  @Test
  void refusesEtcdReleaseThatLacksFlagOfUnit() throws Exception {
    keep(UNIT, "ExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd --socket-reuse-port");
    survey();
    assertThat(problems()).isEmpty();

    Files.delete(host.machine.resolve("/usr/bin/etcd"));
    Files.createSymbolicLink(host.machine.resolve("/usr/bin/etcd"), EtcdRelease.of("3.4").etcd());

    assertThat(problems()).singleElement().asString().contains("etcd 3.4", "flags");
  }

  @Test
  void fetchesImageOfKeptManifestBeforeAnyFileIsPutBack() throws Exception {
    String manifest = "/etc/kubernetes/manifests/etcd.yaml";
    keep(
        manifest,
        """
        spec:
          containers:
          - name: etcd
            image: etcd:3.5
            command: [etcd, --data-dir=/data]
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, hostPath: {path: /data}}]
        """);
    for (String program : List.of("/usr/bin/kubelet", "/usr/bin/crictl")) {
      host.write(program, "#!/bin/sh\n[ $1 = version ]\n");
      Verify.verify(host.machine.resolve(program).toFile().setExecutable(true));
    }
    survey();

    assertThatThrownBy(() -> member.prepare(folder.resolve("units")))
        .hasMessageContaining("lacks the image etcd:3.5");
    assertThat(host.machine.resolve(manifest)).doesNotExist();
  }

  @Test
  void enablesOnlyUnitsThatWereEnabled() throws Exception {
    keepMember();
    keep("/etc/systemd/system/etcd-defrag.timer", "");
    keep("/etc/systemd/system/etcd-unused.timer", "");
    keep(EnabledUnitsNote.PATH, "{\"units\":[\"etcd-defrag.timer\",\"etcd.service\"]}");

    assertThat(survey().missingFiles()).doesNotContain(EnabledUnitsNote.PATH);
    assertThat(member.planPreparation().units())
        .containsExactly("etcd-defrag.timer", "etcd.service");
  }

  @Test
  void restoresAliasThatNamesItsUnitThroughLinkedDirectory() throws Exception {
    String alias = "/etc/systemd/system/etcd3.service";
    String unit = "[Service]\nExecStart=/usr/bin/etcd";
    Files.createSymbolicLink(host.machine.resolve("/lib"), Path.of("usr/lib"));
    keep(alias, unit);
    keep("/usr/lib/systemd/system/etcd.service", unit);
    kept.add(
        new FileSetNotes(
                List.of(new FileSetNotes.Link(alias, "../../../lib/systemd/system/etcd.service")))
            .toFile());
    survey();

    member.putFilesBack(folder.resolve("saved"));

    assertThat(host.machine.resolve(alias)).isSymbolicLink().hasContent(unit);
  }

  @Test
  void installsRepairAgainUnlessItWasTurnedOff() throws Exception {
    String repair = "/etc/systemd/system/lodestone-repair-etcd.service";
    keepMember();
    survey();
    member.putFilesBack(folder.resolve("saved"));
    keep(UNIT + ".d/lodestone-repair.conf", "");
    assertThat(survey().with(Remaining.START).missingFiles()).isEmpty();
    assertThat(survey().warnings()).anyMatch(text -> text.contains("repair does not come back"));
    host.write("/etc/lodestone/agent.yaml", "clusters: {default: {repository: /backups}}");
    assertThat(survey().with(Remaining.START).missingFiles()).containsExactly(repair);

    host.write(repair, "");

    assertThat(survey().missingFiles()).isEmpty();
  }

  @Test
  void bringsAgentBackWithoutSecretsOfOtherCluster() throws Exception {
    keepMember();
    keep(
        AgentUnit.SETTINGS,
        """
        clusters:
          default: {repository: /backups}
          small: {source: {user: root, password-file: /etc/lodestone/small.password}}
        """);
    keep(UsedFilesNote.AGENT_PATH, "{\"files\":[\"/etc/lodestone/agent.yaml\"],\"tooLarge\":[]}");

    assertThat(survey().missingFiles()).contains(AgentUnit.PATH);
    assertThat(survey().warnings())
        .filteredOn(text -> text.contains("small.password"))
        .singleElement()
        .asString()
        .contains("cannot back up cluster small");
  }

  @Test
  void promisesNoAgentOrRepairWhoseSecretsAreNotKept() throws Exception {
    String repair = "/etc/systemd/system/lodestone-repair-etcd.service";
    keepMember();
    keep(UNIT + ".d/lodestone-repair.conf", "");
    keep("/etc/lodestone/agent.yaml", "clusters: {default: {repository: /backups}}");
    keep(UsedFilesNote.AGENT_PATH, "{\"files\":[\"/etc/lodestone/agent.env\"],\"tooLarge\":[]}");

    assertThat(survey().missingFiles()).doesNotContain(repair, AgentUnit.PATH);
    assertThat(survey().warnings())
        .anyMatch(text -> text.matches(".*agent does not come back.*agent.env.*"))
        .anyMatch(text -> text.contains("repair does not come back"));

    host.write("/etc/lodestone/agent.env", "");

    assertThat(survey().missingFiles()).contains(repair, AgentUnit.PATH);
    assertThat(survey().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void setsRotatedTokenOfK3sBack(boolean disablesEtcd) throws Exception {
    String role = "\ndisable-etcd: " + disablesEtcd;
    keepK3s("token: first" + role);
    host.write(K3S_CONFIG, "token: second" + role);
    host.write(SERVER + "/token", "second");

    Installation found = survey().installation();
    assertThat(problems()).isEmpty();
    member.putFilesBack(folder.resolve("saved"));

    assertThat(found.hasMember()).isNotEqualTo(disablesEtcd);
    assertThat(found.services()).extracting(Service::name).containsExactly("k3s.service");
    assertThat(host.machine.resolve(K3S_CONFIG)).hasContent("token: first" + role);
    assertThat(Files.getLastModifiedTime(host.machine.resolve(SERVER + "/token")).toInstant())
        .isBefore("2019-01-01T00:00:00Z");
  }

  @Test
  void leavesOtherSettingsOfK3sAndRefusesTokenInNewDropIn() throws Exception {
    keepK3s("token: first");
    host.write(K3S_CONFIG, "token: first\ndebug: true");
    host.write(K3S_CONFIG + ".d/rotated.yaml", "token: second");

    assertThat(survey().files().differing()).containsExactly(K3S_CONFIG);
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("another token")
        .doesNotContain("first", "second");
  }

  private void keepMember() throws IOException {
    keep(UNIT, "EnvironmentFile=" + SETTINGS + "\nExecStart=/usr/bin/etcd");
    keep(
        SETTINGS, "ETCD_DATA_DIR=/var/lib/etcd\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://cp1:2380");
  }

  private void keepK3s(String config) throws IOException {
    keep("/etc/systemd/system/k3s.service", "ExecStart=/usr/bin/k3s server");
    keep(K3S_CONFIG, config);
    keep(SERVER + "/token", "K10abc::server:first\n");
  }

  private void keep(String path, String text) throws IOException {
    PosixFileAttributes own = Files.readAttributes(folder, PosixFileAttributes.class);
    kept.add(
        new KeptFile(
            path,
            own.owner().getName(),
            own.group().getName(),
            0600,
            Optional.of(
                Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)))));
  }

  @CanIgnoreReturnValue
  private MachineSurvey survey() throws Exception {
    return member.find(
        new SurveyRequest(Optional.empty(), kept, MemberLogin.NONE),
        Optional.empty(),
        Optional.empty());
  }

  private List<String> problems() throws Exception {
    return member.planPreparation().problems().stream().map(StartProblem::text).toList();
  }
}
