package io.lodestone.e2e.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.drill.Rehearsal;
import io.lodestone.restore.drill.RehearsalCheck;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A real API server that encrypts Secrets, and its etcd, as units on a machine with its own
 * network.
 */
@Tag("slow")
@EnabledIf("isPossible")
final class RecoverKubernetesTest {
  private static final Logger LOG = LoggerFactory.getLogger(RecoverKubernetesTest.class);
  private static final Keyset KEYSET = Keyset.generate();
  private static final String PKI = "/etc/kubernetes/pki/";
  private static final String ENCRYPTION = "/etc/secrets/encryption.yaml";
  private static final String UNIT = "/etc/systemd/system/kube-apiserver.service";

  @TempDir static Path folder;
  private static SystemdMachine machine;
  private static Path apiServer;
  private static ServerSocketChannel webhook;
  private static List<KeptFile> kept;

  static boolean isPossible() throws InterruptedException {
    return Kubernetes.isInstalled() && SystemdMachine.isPossible();
  }

  @BeforeAll
  static void backUp() throws Exception {
    apiServer = Kubernetes.apiServers().get(0);
    machine = new SystemdMachine(folder.resolve("machine"), "cp1");
    CertificateAuthority authority = CertificateAuthority.named("kubernetes", folder);
    CertificateAuthority.Identity identity = authority.issueEc("api");
    machine.write(PKI + "ca.crt", Files.readString(authority.caFile()));
    machine.write(PKI + "api.crt", Files.readString(identity.certificate()));
    machine.write(PKI + "api.key", Files.readString(identity.key()));
    machine.write(PKI + "tokens", "admin,admin,admin,system:masters");
    machine.write(ENCRYPTION, encryption("a"));
    machine.unit(
        "etcd", "Type=notify\nExecStart=/usr/local/bin/etcd --name=cp1 --data-dir=/var/lib/etcd");
    machine.unit(
        "kube-apiserver",
        ("ExecStart=%s --etcd-servers=http://127.0.0.1:2379 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                + " --client-ca-file=%2$sca.crt --tls-cert-file=%2$sapi.crt --tls-private-key-file=%2$sapi.key"
                + " --service-account-key-file=%2$sapi.key --service-account-signing-key-file=%2$sapi.key"
                + " --service-account-issuer=https://test --token-auth-file=%2$stokens --authorization-mode=RBAC"
                + " --encryption-provider-config=%3$s\nKillSignal=SIGKILL\n")
            .formatted(apiServer, PKI, ENCRYPTION));
    machine.boot("--net");
    machine.run("systemctl start etcd && systemctl start kube-apiserver");
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .ignoreException(IOException.class)
        .until(
            () ->
                kubectl("create secret generic precious --from-literal=answer=forty-two")
                    .contains("created"));
    registerWebhook();
    Files.writeString(folder.resolve("keyset.json"), KEYSET.toJson());
    machine.run(
        "lodestone backup snapshot --endpoints=127.0.0.1:2379 --keep-files=auto"
            + backup()
            + " && systemctl stop kube-apiserver etcd");
    try (Repository repository = open()) {
      kept = repository.fileSets().at("cp1", Instant.MAX).orElseThrow().files();
    }
  }

  @BeforeEach
  void keepOriginalFiles() throws IOException {
    keep(kept.stream());
  }

  @AfterAll
  static void stop() throws IOException {
    machine.close();
    webhook.close();
  }

  /** It listens where the rehearsals run. Every API server writes a lease when it starts. */
  private static void registerWebhook() throws Exception {
    webhook =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    webhook.configureBlocking(false);
    Path manifest =
        Files.writeString(
            folder.resolve("webhook.yaml"),
            """
   apiVersion: admissionregistration.k8s.io/v1
   kind: ValidatingWebhookConfiguration
   metadata: {name: live}
   webhooks:
     - name: live.example.com
       clientConfig: {url: "https://127.0.0.1:%s/"}
       rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [leases]}]
       failurePolicy: Ignore
       sideEffects: None
       admissionReviewVersions: [v1]
   """
                .formatted(webhook.socket().getLocalPort()));
    assertThat(kubectl("create --validate=false -f " + manifest)).contains("created");
  }

  @Test
  void keepsRehearsalFromReachingWebhooks() throws Exception {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    Path log = bin.resolve("log");
    // The real programs, with a log that outlives the rehearsal. kubectl fails until the server has
    // tried the webhook.
    Files.writeString(
        bin.resolve("kube-apiserver"),
        "#!/bin/sh\nexec %s \"$@\" 2>%s\n".formatted(apiServer, log));
    Files.writeString(
        bin.resolve("kubectl"),
        "#!/bin/sh\ngrep -q live.example.com %s && exec %s \"$@\"\n"
            .formatted(log, apiServer.resolveSibling("kubectl")));
    ProgramRunner.run(List.of("chmod", "-R", "+x", bin.toString()));

    run("recover --rehearse --etcd-binary="
            + EtcdRelease.of("3.5").etcd()
            + " --apiserver-binary="
            + bin.resolve("kube-apiserver"))
        .succeeded();

    assertThat(log).content().containsPattern("live.example.com.*connection refused");
    assertThat(webhook.accept()).isNull();
  }

  private static String encryption(String letter) {
    return "---\n{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: k, secret: %s}]}}]}]}"
        .formatted(letter.repeat(32));
  }

  private static String kubectl(String line) throws Exception {
    return machine.run(
        apiServer.resolveSibling("kubectl")
            + " --server=https://127.0.0.1:6443 --token=admin --cache-dir=/run/cache --certificate-authority="
            + PKI
            + "ca.crt "
            + line);
  }

  private static String backup() {
    return " --repository="
        + folder.resolve("backup")
        + " --keyset="
        + folder.resolve("keyset.json");
  }

  private static Repository open() throws IOException {
    return Repository.open(ObjectStores.open(folder.resolve("backup").toString()), KEYSET);
  }

  private static void keep(Stream<KeptFile> files) throws IOException {
    try (Repository repository = open()) {
      repository.fileSets().add("cp1", new FileSet(Instant.now(), files.toList()));
    }
  }

  private static void keepChanged(String path, UnaryOperator<String> change) throws IOException {
    keep(
        kept.stream()
            .map(
                file ->
                    !file.path().equals(path)
                        ? file
                        : new KeptFile(
                            path,
                            "root",
                            "root",
                            0600,
                            file.content()
                                .map(
                                    text ->
                                        Base64.getEncoder()
                                            .encodeToString(
                                                change
                                                    .apply(text.toStringUtf8())
                                                    .getBytes(StandardCharsets.UTF_8))))));
  }

  private static Cli.Outcome run(String line) {
    return Cli.run((line + backup()).split(" ", -1));
  }

  private static Cli.Outcome rehearse(String output) {
    return run(
        "recover --rehearse --output="
            + output
            + " --etcd-binary="
            + EtcdRelease.of("3.5").etcd()
            + " --apiserver-binary="
            + apiServer);
  }

  private static void assertRehearsalFails(String reason) {
    Cli.Outcome outcome = rehearse("json");
    assertThat(outcome.out()).as(outcome.err()).contains(reason);
    assertThat(outcome.exitCode()).isEqualTo(3);
  }

  private static String status() throws Exception {
    Path settings =
        Files.writeString(
            folder.resolve("agent.yaml"),
            "clusters: {default: {source: {endpoints: ['127.0.0.1:2379']}, repository: {address: %s, keyset: %s}}}"
                .formatted(folder.resolve("backup"), folder.resolve("keyset.json")));
    return machine.run("lodestone status --config=" + settings + " || true");
  }

  @Test
  void reportsMissingFilesUntilRehearsalPasses() throws Exception {
    for (String lost : List.of(PKI + "ca.crt", ENCRYPTION)) {
      keep(kept.stream().filter(file -> !file.path().equals(lost)));
      assertRehearsalFails("not kept: " + lost);
    }
    assertThat(status()).contains("failed its checks of: files of cp1", "not kept: " + ENCRYPTION);
    keep(kept.stream());

    Cli.Outcome outcome = rehearse("table");

    LOG.warn("{}{}", outcome.err(), outcome.out());
    assertThat(outcome.succeeded().out())
        .contains("1 secret")
        .doesNotContain("skipped", "forty-two");
    assertThat(status())
        .contains("Test restore passed", "rehearsal: passed")
        .doesNotContain("failed its checks", "not kept");
  }

  @Test
  void failsRehearsalIfSecretsCannotBeDecrypted() throws Exception {
    keepChanged(ENCRYPTION, text -> encryption("b"));
    assertRehearsalFails("cannot list secrets");

    keepChanged(UNIT, text -> text.replaceFirst("--encryption\\S+", ""));
    assertRehearsalFails("name no encryption configuration");
  }

  @Test
  void skipsApiServerThatNeedsKmsPlugin() throws Exception {
    keepChanged(
        ENCRYPTION,
        text ->
            text.replaceFirst(
                "aesgcm: .*?]}", "kms: {endpoint: 'unix://" + folder + "/kms.sock'}"));
    assertThat(rehearse("json").succeeded().out()).contains("skipped", "KMS plugin");
  }

  @Test
  void failsRehearsalOnExpiredCertificate() throws Exception {
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(36_500));
    try (Repository repository = open()) {
      Rehearsal rehearsal =
          new Rehearsal(repository, folder, Optional.empty(), Optional.empty(), later, step -> {});
      assertThat(rehearsal.run(repository.lineages().get(0)).names(RehearsalCheck.Result.FAILED))
          .containsExactly("certificates of cp1");
    }
  }

  @Test
  void listsAndExtractsKeptFiles() throws Exception {
    Path target = folder.resolve("extracted");
    assertThat(
            run("backup files --at=now --output=json --extract=" + target)
                .succeeded()
                .json()
                .findValuesAsText("path"))
        .contains(ENCRYPTION, UNIT);
    assertThat(Path.of(target + ENCRYPTION)).hasContent(encryption("a"));
    assertThat(Files.getPosixFilePermissions(Path.of(target + ENCRYPTION)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(run("backup files --extract=" + target).err()).contains("is not empty");
    assertThat(run("backup files --host=cp9").err()).contains("it has those of cp1");
  }

  @Test
  void succeedsOnlyOnceApiServerIsReady() throws Exception {
    machine.run("rm -r /var/lib/etcd /etc/secrets; echo broken >" + PKI + "api.key");
    assertThatThrownBy(() -> machine.run("lodestone recover --yes --quorum-timeout=10s" + backup()))
        .hasMessageContaining("api.key, which differs")
        .hasMessageContaining("kube-apiserver.service is not ready");
    machine.run("lodestone recover --undo --yes");

    String output =
        machine.recoverWithoutAgent("lodestone recover --yes --replace-files" + backup());

    LOG.warn(output);
    assertThat(kubectl("get secrets")).contains("precious");
    assertThat(output).contains("no agent runs on cp1");
    machine.run("lodestone recover --undo --yes");
    assertThat(machine.run("cat " + PKI + "api.key")).startsWith("broken");
  }
}
