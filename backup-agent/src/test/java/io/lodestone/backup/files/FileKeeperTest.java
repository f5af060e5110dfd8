package io.lodestone.backup.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.kept.FileReferences;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.NeededFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FileKeeperTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final String UNIT = "/etc/systemd/system/etcd.service";
  private static final String CA = "/etc/kubernetes/pki/ca.key";

  @TempDir(factory = BelowTmp.class)
  Path folder;

  /** Other users cannot enter the temporary directory that {@code ./check} gives the tests. */
  static final class BelowTmp implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      return Files.createTempDirectory(Path.of("/tmp"), "kept-files");
    }
  }

  private Instant now = Instant.parse("2026-03-02T06:00:00Z");

  private List<Endpoint> endpoints = List.of();

  private Path path(String absolute) {
    return folder.resolve("root" + absolute);
  }

  private void write(String absolute, String text) throws IOException {
    Files.createDirectories(path(absolute).getParent());
    Files.writeString(path(absolute), text);
  }

  private FileSets sets(String name, ContentCipher cipher) {
    return new FileSets(ObjectStores.open(folder.resolve(name).toString()), cipher);
  }

  private void keep(FileSelection selection) throws IOException {
    now = now.plusSeconds(60);
    new FileKeeper(path(""), selection, endpoints, "cp1", Clock.fixed(now, ZoneOffset.UTC))
        .keep(sets("backup", KEYSET));
  }

  private Map<String, String> keptAt(Instant time) throws IOException {
    return sets("backup", KEYSET).at("cp1", time).orElseThrow().files().stream()
        .filter(file -> file.content().isPresent() && !file.path().equals(UsedFilesNote.PATH))
        .collect(
            Collectors.toMap(KeptFile::path, file -> file.content().orElseThrow().toStringUtf8()));
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("backup/files/cp1"))) {
      return files.filter(file -> !file.endsWith("checked.json")).sorted().toList();
    }
  }

  @Test
  void neitherKeepsNorNeedsSecretsOfOtherCluster() throws IOException {
    String settings = "/etc/lodestone/agent.yaml";
    String own = "/etc/lodestone/shop.password";
    write(CA, "key");
    write(own, "ours");
    write("/etc/lodestone/small.password", "theirs");
    write(
        settings,
        """
        clusters:
          shop:
            source: {endpoints: [10.0.0.1:2379], password-file: /etc/lodestone/shop.password}
          small:
            source: {endpoints: [10.0.1.1:2379], password-file: /etc/lodestone/small.password}
        """);
    write(
        "/etc/systemd/system/lodestone-repair-etcd.service",
        "[Service]\nExecStart=/opt/lodestone/lodestone recover --if-needed --cluster shop\n");
    endpoints = List.of(Endpoint.parse("10.0.0.1:2379"));

    keep(new FileSelection(true, List.of(Path.of(settings), Path.of(own))));

    List<KeptFile> kept = sets("backup", KEYSET).at("cp1", now).orElseThrow().files();
    assertThat(UsedFilesNote.in(kept, UsedFilesNote.AGENT_PATH).files())
        .containsExactly(settings, own);
    assertThat(keptAt(now)).doesNotContainValue("theirs");
    Machine bare = new Machine(folder.resolve("bare"), "cp1", Optional.empty());
    assertThat(new NeededFiles(bare, kept).shortfalls()).isEmpty();
  }

  @Test
  void recordsOnlySuccessfulChecksAndNotEachOne() throws IOException {
    FileSets sets = sets("backup", KEYSET);
    FileKeeper keeper =
        new FileKeeper(
            path(""), FileSelection.KNOWN, endpoints, "cp1", Clock.fixed(now, ZoneOffset.UTC));
    keeper.tryToKeep(sets);
    assertThat(sets.lastCheck("cp1")).isEmpty();

    write(CA, "key");
    keeper.keep(sets);
    assertThat(sets.lastCheck("cp1")).hasValue(now);

    // The stored form, which later builds have to read.
    Path note = folder.resolve("backup/files/cp1/checked.json");
    Files.writeString(note, "{\"at\":\"1970-01-01T00:00:00Z\"}");
    keeper.keep(sets);
    assertThat(sets.lastCheck("cp1")).hasValue(Instant.EPOCH);

    Files.writeString(note, "{}");
    assertThatThrownBy(() -> sets.lastCheck("cp1")).hasMessageContaining("checked.json");
    keep(FileSelection.KNOWN);
    assertThat(sets.lastCheck("cp1")).hasValue(now);
  }

  @Test
  void theKnownFilesIncludeThoseThatTheirSettingsName() throws IOException {
    write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "- --encryption-provider-config=/etc/enc/keys.yaml\n- --log-file=/srv/log\n");
    write("/etc/systemd/system/etcd.service", "EnvironmentFile=-/opt/etcd.env");
    write("/opt/etcd.env", "ETCD_KEY_FILE=\"/opt/key.pem\"");
    List<String> others =
        List.of(
            CA,
            "/etc/enc/keys.yaml",
            "/opt/key.pem",
            "/var/lib/rancher/k3s/server/token",
            "/var/lib/k0s/pki/ca.key");
    for (String file : Iterables.concat(others, List.of("/srv/log", "/etc/shadow"))) {
      write(file, "x");
    }
    keep(FileSelection.KNOWN);
    assertThat(keptAt(now).keySet()).containsAll(others).hasSize(others.size() + 3);
  }

  @Test
  void eachChangeIsASetAndALostDirectoryStays() throws IOException {
    write(CA, "first");
    write("/etc/kubernetes/manifests/etcd.yaml", "etcd");
    write("/etc/kubernetes/manifests/retired.yaml", "retired");
    keep(FileSelection.KNOWN);
    keep(FileSelection.KNOWN);
    Instant before = now;
    write(CA, "second");
    keep(FileSelection.KNOWN);
    assertThat(objects()).hasSize(2);

    DurableFiles.deleteTree(path("/etc/kubernetes/pki"));
    Files.delete(path("/etc/kubernetes/manifests/retired.yaml"));
    keep(FileSelection.KNOWN);
    assertThat(keptAt(before)).containsEntry(CA, "first").hasSize(3);
    assertThat(keptAt(now)).containsEntry(CA, "second").hasSize(2);
  }

  @Test
  void filesAreNeverStoredOrTakenInTheClear() throws IOException {
    write(CA, "secret");
    FileKeeper keeper =
        new FileKeeper(path(""), FileSelection.KNOWN, endpoints, "cp1", Clock.systemUTC());
    assertThatThrownBy(() -> keeper.keep(sets("backup", ContentCipher.NONE)))
        .hasMessageContaining("only in an encrypted backup");
    keep(FileSelection.KNOWN);
    Path object = objects().get(0);
    assertThat(Files.readString(object, StandardCharsets.ISO_8859_1)).doesNotContain("kubernetes");

    String name = "files/cp1/" + object.getFileName();
    ByteString planted = HeaderJson.write(new FileSet(now, List.of()));
    Files.write(
        object, SealedObject.fileSet(ContentCipher.NONE, name, planted).bytes().toByteArray());
    assertThatThrownBy(() -> keptAt(now)).isInstanceOf(CorruptDataException.class);

    keep(FileSelection.KNOWN);
    assertThat(keptAt(now)).containsEntry(CA, "secret");
  }

  @Test
  void aCopyHasTheSetsWithoutTheKeyset() throws IOException {
    write(CA, "x");
    keep(FileSelection.KNOWN);
    sets("backup", ContentCipher.NONE).copyTo(sets("copy", ContentCipher.NONE));
    assertThat(sets("copy", KEYSET).at("cp1", now))
        .isEqualTo(sets("backup", KEYSET).at("cp1", now));
  }

  @Test
  void whatCannotBeKeptIsAFailure() throws IOException {
    assertThatThrownBy(() -> FileSelection.parse("pki")).hasMessageContaining("absolute path");
    assertThatThrownBy(() -> keep(FileSelection.KNOWN))
        .hasMessageContaining("no files of a known distribution");
    assertThatThrownBy(() -> keep(FileSelection.parse("/etc/typo")))
        .hasMessageContaining("no file to back up at /etc/typo");
    write("/srv/large", "x".repeat(FileSets.MAX_BYTES + 1));
    assertThatThrownBy(() -> keep(FileSelection.parse("/srv")))
        .hasMessageContaining("exceed 8 MiB");
  }

  private List<KeptFile> newest() throws IOException {
    return sets("backup", KEYSET).at("cp1", now).orElseThrow().files();
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void keepsNoLinkOfAnotherUserAndOnlyWhatThatUserCouldRead() throws Exception {
    Files.setAttribute(folder, "unix:mode", 0755);
    write("/etc/etcd/own.key", "own");
    write("/etc/shadow", "secret");
    write("/closed/file", "secret");
    Files.setAttribute(path("/etc/etcd/own.key"), "unix:uid", 4321);
    Files.setAttribute(path("/etc/shadow"), "unix:mode", 0600);
    Files.setAttribute(path("/closed"), "unix:mode", 0700);
    Map<String, String> links = Map.of("a", "own.key", "b", "../shadow", "c", "../../closed/file");
    for (Map.Entry<String, String> link : links.entrySet()) {
      Path made =
          Files.createSymbolicLink(path("/etc/etcd/" + link.getKey()), Path.of(link.getValue()));
      Files.setAttribute(made, "unix:uid", 4321, LinkOption.NOFOLLOW_LINKS);
    }

    keep(new FileSelection(false, List.of(Path.of("/etc/etcd"))));

    assertThat(keptAt(now)).isEqualTo(Map.of("/etc/etcd/own.key", "own", "/etc/etcd/a", "own"));
  }

  @Test
  void restoresLinksOfKubesprayAndKubelet() throws Exception {
    String current = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    List<String> plain =
        List.of(
            "/etc/kubernetes/ssl/ca.key",
            "/etc/kubernetes/kubelet.env",
            "/etc/kubernetes/kubelet-config.yaml",
            "/var/lib/kubelet/instance-config.yaml",
            "/var/lib/kubelet/rotated.pem");
    for (String file : plain) {
      write(file, "x");
    }
    write("/etc/systemd/system/etcd.service", "ExecStart=/usr/bin/etcd");
    Files.createSymbolicLink(path("/etc/kubernetes/pki"), Path.of("ssl"));
    Files.createDirectories(path(current).getParent());
    Files.createSymbolicLink(path(current), Path.of("../rotated.pem"));
    keep(FileSelection.KNOWN);
    DurableFiles.deleteTree(path("/var"));
    keep(FileSelection.KNOWN);
    Machine bare = new Machine(folder.resolve("bare"), "cp1", Optional.empty());
    FileRestore restore = new FileRestore(bare, newest(), any -> false);

    restore.putBack(
        new InstallationFinder(restore.previewIn(folder.resolve("preview"))).find(Optional.empty()),
        folder.resolve("saved"));

    assertThat(bare.resolve("/etc/kubernetes/pki")).isSymbolicLink();
    assertThat(bare.resolve(current)).isSymbolicLink().hasContent("x");
    plain.forEach(file -> assertThat(bare.resolve(file)).hasContent("x"));
    assertThat(bare.resolve(FileSetNotes.PATH)).doesNotExist();
  }

  @Test
  void keepsFilesOfMountedVolumesAndCustomDataDirectory() throws IOException {
    write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        """
     spec:
       containers:
       - command:
         - --authorization-config=/inside/authz.yaml
         - --kubelet-client-key=/inside/absent.key
         # - --audit-policy-file=/inside/unused.yaml
         volumeMounts: [{name: own, mountPath: /inside}]
       volumes: [{name: own, hostPath: {path: /srv/api}}]
     """);
    write("/srv/api/authz.yaml", "x");
    write("/lib/systemd/system/rke2-server.service", "ExecStart=/usr/bin/rke2 server");
    write("/etc/rancher/rke2/config.yaml", "data-dir: /overridden");
    write("/etc/rancher/rke2/config.yaml.d/50-disk.yaml", "data-dir: /srv/rke2");
    write("/srv/rke2/server/token", "x");

    keep(FileSelection.KNOWN);

    assertThat(keptAt(now)).containsKeys("/srv/api/authz.yaml", "/srv/rke2/server/token");
    assertThat(missingFrom(newest())).containsExactly("/srv/api/absent.key");
  }

  @Test
  void keepsDropInAndCertificatesOfMigratedMember() throws IOException {
    Map<String, String> files =
        Map.of(
            "/etc/systemd/system/etcd.service.d/member.conf",
            "[Service]\nEnvironmentFile=\nEnvironmentFile=/etc/etcd/member.env\n",
            "/etc/etcd/member.env",
            "ETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key\n",
            "/etc/etcd/pki/peer.key",
            "key",
            "/etc/etcd/pki/peer-ca.crt",
            "ca");
    for (Map.Entry<String, String> file : files.entrySet()) {
      write(file.getKey(), file.getValue());
    }
    FileKeeper keeper =
        new FileKeeper(path(""), FileSelection.KNOWN, endpoints, "cp1", Clock.systemUTC());

    keep(FileSelection.KNOWN);

    assertThat(keptAt(now)).isEqualTo(files);
    assertThat(missingFrom(newest())).isEmpty();
    assertThat(keeper.isUpToDate(sets("backup", KEYSET))).isTrue();
    write("/etc/etcd/pki/peer.key", "of a second migration");
    assertThat(keeper.isUpToDate(sets("backup", KEYSET))).isFalse();
  }

  @Test
  void keepsNoSetDuringRecovery() throws IOException {
    String journal =
        Files.readString(Path.of("../restore/src/test/resources/stored/recovery-journal-1.json"));
    for (String stage : List.of("STAGED", "STOPPING", "PROVED", "DONE")) {
      write(
          "/var/lib/lodestone-recover/journal.json",
          journal.replaceFirst("(\"stage\" *: *\")\\w+", "$1" + stage));
      write(CA, stage);
      keep(FileSelection.KNOWN);
      assertThat(keptAt(now)).containsEntry(CA, stage.equals("DONE") ? "DONE" : "STAGED");
    }
  }

  private void installMember() throws IOException {
    write(UNIT, "[Service]\nEnvironmentFile=-/etc/default/etcd\nExecStart=/usr/bin/etcd\n");
    write(
        "/etc/default/etcd",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=https://cp1:2380\nETCD_KEY_FILE=/etc/etcd/key.pem\n");
    write("/etc/etcd/key.pem", "key");
    write("/etc/etcd/README", "text");
    write("/etc/systemd/system/kubelet.service", "[Service]\nExecStart=/usr/bin/kubelet\n");
    write("/etc/systemd/system/multi-user.target.wants/etcd.service", "");
  }

  private Set<String> keptAfterDeleting(String path) throws IOException {
    keep(FileSelection.KNOWN);
    DurableFiles.deleteTree(path(path));
    keep(FileSelection.KNOWN);
    keep(FileSelection.KNOWN);
    return keptAt(now).keySet();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Environment=ETCD_FORCE_NEW_CLUSTER=true",
        "ExecStart=\nExecStart=/usr/bin/etcd --log-level=debug",
        "ExecStartPre=/bin/true"
      })
  void dropsRevertedDropIn(String setting) throws IOException {
    installMember();
    write(UNIT + ".d/override.conf", "[Service]\n" + setting);

    assertThat(keptAfterDeleting(UNIT + ".d")).contains(UNIT);
    assertThat(newest()).noneMatch(file -> file.path().startsWith(UNIT + ".d"));
  }

  @ParameterizedTest
  @ValueSource(strings = {UNIT, "/etc/default/etcd", "/etc/etcd/key.pem", "/etc/systemd", "/etc"})
  void keepsLostFilesThatMemberNeeds(String lost) throws IOException {
    installMember();
    write(UNIT + ".d/limits.conf", "[Service]\nLimitNOFILE=40000");

    assertThat(keptAfterDeleting(lost))
        .contains(UNIT, UNIT + ".d/limits.conf", "/etc/default/etcd", "/etc/etcd/key.pem");
    // The stored form, which later builds have to read.
    assertThat(keptAt(now).get(EnabledUnitsNote.PATH))
        .isEqualToIgnoringWhitespace("{\"units\":[\"etcd.service\"]}");
  }

  @Test
  void keepsLostDropInThatDefinesMember() throws IOException {
    write(UNIT, "[Service]\nExecStart=/usr/bin/etcd\n");
    write(UNIT + ".d/member.conf", "[Service]\nEnvironmentFile=/opt/member.env");
    write(UNIT + ".d/limits.conf", "[Service]\nLimitNOFILE=40000");
    write("/opt/member.env", "ETCD_INITIAL_ADVERTISE_PEER_URLS=https://cp1:2380");

    assertThat(keptAfterDeleting(UNIT + ".d"))
        .containsOnly(UNIT, UNIT + ".d/member.conf", "/opt/member.env");
  }

  private void installTwoClusters() throws IOException {
    write("/etc/etcd/ca.pem", "shared");
    for (String name : List.of("etcd", "etcd-events")) {
      write(
          "/etc/systemd/system/" + name + ".service",
          "[Service]\nEnvironmentFile=/opt/" + name + "/vars.env\nExecStart=/usr/bin/etcd\n");
      write("/etc/systemd/system/" + name + ".service.d/limits.conf", "[Service]\nNice=1\n");
      write(
          "/opt/" + name + "/vars.env",
          "ETCD_ADVERTISE_CLIENT_URLS=https://cp1:%s\nETCD_KEY_FILE=/etc/etcd/%s.key\nETCD_TRUSTED_CA_FILE=/etc/etcd/ca.pem\n"
              .formatted(name.equals("etcd") ? 2379 : 2383, name));
      write("/etc/etcd/" + name + ".key", "key");
    }
  }

  @Test
  void keepsOnlyFilesOfOwnClusterAlsoAfterSetWithBoth() throws IOException {
    installTwoClusters();
    keep(FileSelection.KNOWN);
    assertThat(keptAt(now)).containsKey("/opt/etcd-events/vars.env");

    endpoints = List.of(Endpoint.parse("https://cp1:2379"));
    keep(FileSelection.KNOWN);

    assertThat(keptAt(now))
        .containsOnlyKeys(
            UNIT,
            UNIT + ".d/limits.conf",
            "/opt/etcd/vars.env",
            "/etc/etcd/etcd.key",
            "/etc/etcd/ca.pem");
  }

  @Test
  void forgetsFilesOfEarlierSetsOnceThoseAreDeleted() throws IOException {
    installTwoClusters();
    keep(FileSelection.KNOWN);
    Instant earlier = now;
    endpoints = List.of(Endpoint.parse("https://cp1:2379"));

    DurableFiles.deleteTree(folder.resolve("backup/files/cp1"));
    keep(FileSelection.KNOWN);

    assertThat(keptAt(earlier).keySet()).contains(UNIT).noneMatch(file -> file.contains("events"));
  }

  @Test
  void keepsLostFilesOfOwnClusterBesideAnother() throws Exception {
    installTwoClusters();
    write("/etc/systemd/system/multi-user.target.wants/etcd.service", "");
    endpoints = List.of(Endpoint.parse("https://cp1:2379"));
    Machine machine = new Machine(path(""), "cp1", Optional.empty());
    InstallationRecords.save(
        machine, new InstallationFinder(machine).describe(Optional.of("etcd")), "1f");

    assertThat(keptAfterDeleting(UNIT))
        .contains(UNIT, "/opt/etcd/vars.env", "/etc/etcd/etcd.key", "/etc/etcd/ca.pem")
        .noneMatch(file -> file.contains("events"));
  }

  @Test
  void keepsControlPlaneOnlyWithClusterThatItUses() throws IOException {
    installTwoClusters();
    write(CA, "key");
    write("/etc/kubernetes/admin.conf", "admin");
    write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "spec: {containers: [{name: kube-apiserver, command: [kube-apiserver, '--etcd-servers=https://cp1:2379']}]}");
    endpoints = List.of(Endpoint.parse("https://cp1:2379"));
    keep(FileSelection.KNOWN);
    assertThat(keptAt(now)).containsKeys(CA, "/etc/kubernetes/admin.conf");

    endpoints = List.of(Endpoint.parse("https://cp1:2383"));
    keep(FileSelection.KNOWN);
    assertThat(keptAt(now).keySet()).noneMatch(file -> file.startsWith("/etc/kubernetes"));
  }

  @Test
  void dropsUnitThatWasDisabledAndDeleted() throws IOException {
    String events = "/etc/systemd/system/etcd-events.service";
    installMember();
    write(events, "[Service]\nExecStart=/usr/bin/etcd --name=events\n");

    assertThat(keptAfterDeleting(events)).contains(UNIT).doesNotContain(events);
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1,true", "etcd1,false"})
  void keepsManifestOfEtcdOnlyWhileApiServerNeedsIt(String host, boolean stays) throws IOException {
    String manifest = "/etc/kubernetes/manifests/etcd.yaml";
    write(manifest, "spec: {}");
    write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "spec: {containers: [{command: ['--etcd-servers=https://" + host + ":2379']}]}");

    assertThat(keptAfterDeleting(manifest).contains(manifest)).isEqualTo(stays);
  }

  @Test
  void keepsRegistriesAndUserManifestsOfRke2() throws IOException {
    String manifests = "/var/lib/rancher/rke2/server/manifests/";
    List<String> own =
        List.of(
            "/etc/rancher/rke2/registries.yaml",
            "/etc/rancher/rke2/audit-policy.yaml",
            "/var/lib/rancher/rke2/server/token",
            manifests + "rke2-canal-config.yaml",
            manifests + "shop[1].yaml");
    for (String file : own) {
      write(file, file.startsWith(manifests) ? "config: /inside/pod" : "x");
    }
    write(manifests + "rke2-canal.yaml", "packaged");
    write(manifests + "huge.yaml", "x".repeat(FileSets.MAX_BYTES));

    keep(FileSelection.KNOWN);

    assertThat(keptAt(now)).containsOnlyKeys(own);
    assertThat(missingFrom(newest())).isEmpty();
    assertThat(keptAfterDeleting(manifests)).containsExactlyInAnyOrderElementsOf(own.subList(0, 3));
  }

  private static List<String> missingFrom(List<KeptFile> files) {
    List<String> kept = files.stream().map(KeptFile::path).toList();
    return FileReferences.required(files).stream().filter(path -> !kept.contains(path)).toList();
  }
}
