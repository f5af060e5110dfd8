package io.lodestone.restore.machine.kept;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.certificates.PemContents;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.kubeadm.KubeletLogin;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Maps files that the real kubeadm has made. */
@Tag("slow")
@EnabledIf("hasKubeadm")
final class MappedFilesTest {
  private static final Optional<Path> KUBEADM = ProgramFolders.find("kubernetes", "bin", "kubeadm");
  private static final String PKI = "/etc/kubernetes/pki/";
  private static final String MANIFEST = StaticPod.manifestOf("kube-apiserver");
  private static final HostMap MAP = HostMap.parse(List.of("cp1=cp4", "192.0.2.11=192.0.2.14"));

  @TempDir Path folder;
  private Machine machine;
  private final List<KeptFile> kept = new ArrayList<>();

  static boolean hasKubeadm() {
    return KUBEADM.isPresent();
  }

  @BeforeEach
  void keepFiles() throws Exception {
    machine = new Machine(folder.resolve("root"), "cp4", Optional.empty());
    Files.createSymbolicLink(
        Files.createDirectories(machine.resolve("/usr/bin")).resolve("kubeadm"),
        KUBEADM.orElseThrow());
    Path config =
        Files.writeString(
            folder.resolve("kubeadm.yaml"),
            """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        nodeRegistration: {name: cp1, criSocket: "unix:///unused"}
        localAPIEndpoint: {advertiseAddress: 192.0.2.11}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        apiServer: {certSANs: [api.example.com]}
        certificatesDir: %s
        kubernetesVersion: %s
        """
                .formatted(
                    machine.resolve(PKI),
                    machine.run("kubeadm", "version", "--output=short").output()));
    for (String phase :
        List.of(
            "certs ca",
            "certs apiserver",
            "kubeconfig kubelet --kubeconfig-dir=" + machine.resolve("/etc/kubernetes"))) {
      machine
          .run("kubeadm", ("init phase " + phase + " --config=" + config).split(" ", -1))
          .requireSuccess();
    }
    Files.createDirectories(machine.resolve(StaticPod.MANIFESTS));
    Files.writeString(
        machine.resolve(MANIFEST),
        "spec: {containers: [{name: kube-apiserver, command: [--tls-cert-file="
            + PKI
            + "apiserver.crt, --advertise-address=192.0.2.11]}]}");
    for (String path :
        List.of(
            MANIFEST,
            KubeletLogin.KUBECONFIG,
            PKI + "ca.crt",
            PKI + "ca.key",
            PKI + "apiserver.crt",
            PKI + "apiserver.key")) {
      kept.add(
          new KeptFile(
              path,
              "root",
              "root",
              0600,
              Optional.of(
                  Base64.getEncoder().encodeToString(Files.readAllBytes(machine.resolve(path))))));
    }
  }

  /** Writes one changed file at a time and starts again, as if each run were killed. */
  private void mapWithInterruptions() throws Exception {
    for (int limit = 1; limit <= 3; limit++) {
      MappedFiles mapped = MappedFiles.of(machine, kept, MAP);
      for (KeptFile file :
          mapped.files().stream()
              .filter(one -> mapped.changedPaths().contains(one.path()))
              .limit(limit == 3 ? kept.size() : 1)
              .toList()) {
        Files.write(machine.resolve(file.path()), file.content().orElseThrow().toByteArray());
      }
    }
    assertThat(MappedFiles.of(machine, kept, MAP).changedPaths()).isEmpty();
  }

  private PemContents read(String name) throws IOException {
    return PemContents.of(Files.readString(machine.resolve(PKI + name)), name);
  }

  private void assertServesNewHosts() throws Exception {
    X509Certificate server = read("apiserver.crt").leaf().orElseThrow();
    assertThat(server.getSubjectAlternativeNames())
        .map(name -> name.get(1).toString())
        .contains("cp4", "192.0.2.14", "api.example.com")
        .doesNotContain("cp1", "192.0.2.11");
    assertThat(read("ca.crt").issuerOf(server)).isPresent();
    assertThat(read("apiserver.key").keyOf(server)).isPresent();
  }

  private void removeKubeadmAndKubelet() throws IOException {
    Files.delete(machine.resolve("/usr/bin/kubeadm"));
    Files.delete(machine.resolve(KubeletLogin.KUBECONFIG));
  }

  @Test
  void issuesMatchingKeysAndCertificatesDespiteInterruptions() throws Exception {
    mapWithInterruptions();
    assertServesNewHosts();
    assertThat(KubeletLogin.of(machine)).map(KubeletLogin::node).containsExactly("cp4");
  }

  @Test
  void signsWithKeptCaWithoutKubeadm() throws Exception {
    removeKubeadmAndKubelet();
    mapWithInterruptions();
    assertServesNewHosts();
  }

  @Test
  void namesCertificateToIssueIfKeyOfCaIsMissing() throws Exception {
    removeKubeadmAndKubelet();
    Files.delete(machine.resolve(PKI + "ca.key"));
    assertThatThrownBy(() -> MappedFiles.of(machine, kept, MAP))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            failure ->
                assertThat(failure.hint())
                    .contains("issue a certificate for", "cp4", "192.0.2.14"));
  }

  private void keep(String path, String text) throws IOException {
    Files.createDirectories(machine.resolve(path).getParent());
    Files.writeString(machine.resolve(path), text);
    kept.add(
        new KeptFile(
            path,
            "root",
            "root",
            0600,
            Optional.of(Base64.getEncoder().encodeToString(text.getBytes(UTF_8)))));
  }

  @Test
  void leavesKubeletsOwnCertificateAndEmbeddedCaAlone() throws Exception {
    removeKubeadmAndKubelet();
    String serving = "/var/lib/kubelet/pki/kubelet.crt";
    String ca = Files.readString(machine.resolve(PKI + "ca.crt"));
    keep(serving, Files.readString(machine.resolve(PKI + "apiserver.crt")) + ca);
    keep("/etc/oidc.yaml", "certificateAuthority: \"" + ca.replace("\n", "\\n") + "\"");
    keep(
        "/etc/flags.env",
        "FLAGS=--tls-cert-file=" + serving + " --authentication-config=/etc/oidc.yaml");

    MappedFiles mapped = MappedFiles.of(machine, kept, MAP);

    assertThat(mapped.files()).map(KeptFile::path).contains(serving);
    assertThat(mapped.changedPaths()).containsExactly(MANIFEST, PKI + "apiserver.crt");
  }
}
