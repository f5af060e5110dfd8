package io.lodestone.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flags, variables and files, beside what stock etcd makes of them. */
final class StoreConfigTest {
  @TempDir Path folder;

  private static StoreConfig read(String... arguments) {
    return StoreConfig.read(List.of(arguments), Map.of());
  }

  @Test
  void withoutFlagsItIsEtcdsDefaults() {
    StoreConfig config = read();
    assertThat(config.name()).isEqualTo("default");
    assertThat(config.dataDir()).isEqualTo(Path.of("default.etcd"));
    assertThat(config.clientUrls()).hasToString("[http://localhost:2379]");
    assertThat(config.initialCluster())
        .isEqualTo(Map.of("default", List.of("http://localhost:2380")));
    assertThat(config.limits().maxRequestBytes()).isEqualTo(1572864);
    assertThat(config.compaction().keep()).isEmpty();
    assertThat(config.clientTls().enabled()).isFalse();
    assertThat(config.notices()).isEmpty();
  }

  @Test
  void hostsMayBeCalledAsContainersAreButListenedAtIsAnAddress() {
    String url = "http://project_etcd_1:2379";
    assertThat(read("--advertise-client-urls=" + url).advertiseClientUrls())
        .hasToString("[" + url + "]");
    assertThatThrownBy(() -> read("--listen-client-urls=" + url, "--advertise-client-urls=" + url))
        .hasMessageContaining("expected IP in URL for binding (" + url + ")");
  }

  @Test
  void flagsComeInBothSpellingsAndTheLastOneWins() {
    StoreConfig config = read("--name=a", "-name", "b", "--max-txn-ops", "7", "--auto-tls");
    assertThat(config.name()).isEqualTo("b");
    assertThat(config.limits().maxTxnOps()).isEqualTo(7);
    assertThat(config.clientTls().automatic()).isTrue();
  }

  @Test
  void aFlagOutranksItsVariableAndTheLogSaysSo() {
    StoreConfig config =
        StoreConfig.read(
            List.of("--name=a"),
            Map.of("ETCD_NAME", "b", "ETCD_MAX_TXN_OPS", "9", "ETCD_FOO", "1"));
    assertThat(config.name()).isEqualTo("a");
    assertThat(config.limits().maxTxnOps()).isEqualTo(9);
    assertThat(config.notices())
        .containsExactlyInAnyOrder(
            "ETCD_NAME is ignored: the command line overrides it",
            "unrecognized environment variable ETCD_FOO");
  }

  @Test
  void flagsWithoutMeaningHereAreAcceptedAndSaySo() {
    assertThat(read("--max-wals=3").notices())
        .containsExactly("--max-wals has no effect here: there are no etcd WAL files to keep");
  }

  @Test
  void limitsThatAreWiderThanRecommendedSaySo() {
    assertThat(read("--max-request-bytes=10485760", "--quota-backend-bytes=8589934592").notices())
        .isEmpty();
    assertThat(read("--max-request-bytes=10485761", "--quota-backend-bytes=8589934593").notices())
        .satisfiesExactly(
            request -> assertThat(request).startsWith("exceeded recommended request limit"),
            quota -> assertThat(quota).startsWith("quota exceeds the maximum value"));
  }

  /** In stock etcd's words, where it says something. */
  @Test
  void whatProtectsNothingSaysSo() {
    assertThat(
            read("--cert-file=c", "--key-file=k", "--client-cert-auth", "--client-crl-file=r")
                .notices())
        .containsExactly(
            "scheme is http or unix while key and cert files are present; ignoring key and cert"
                + " files: http://localhost:2379",
            "scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth"
                + " for this URL: http://localhost:2379",
            "--client-crl-file has no effect: client certificates are not required");
    assertThat(
            read("--peer-auto-tls", "--peer-client-cert-auth", "--peer-cert-allowed-cn=a")
                .notices())
        .containsExactly(
            "scheme is HTTP while key and cert files are present; ignoring key and cert files:"
                + " http://localhost:2380",
            "scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for"
                + " this URL: http://localhost:2380",
            "--peer-cert-allowed-cn has no effect: peer certificates are not required");
    assertThat(
            read(
                    "--listen-client-urls=https://127.0.0.1:2379",
                    "--advertise-client-urls=https://127.0.0.1:2379",
                    "--cert-file=c",
                    "--key-file=k",
                    "--trusted-ca-file=a",
                    "--client-crl-file=r")
                .notices())
        .isEmpty();
  }

  @Test
  void anUnknownFlagNamesTheNearest() {
    assertThatThrownBy(() -> read("--data-dri=x"))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage("flag provided but not defined: -data-dri")
        .extracting(e -> ((LodestoneException) e).hint())
        .asString()
        .contains("--data-dir?");
  }

  @ParameterizedTest
  @CsvSource({
    "periodic, 5m, PT5M",
    "periodic, 8, PT8H",
    "periodic, 1h30m, PT1H30M",
  })
  void periodicRetentionIsADurationOrHours(String mode, String retention, Duration period) {
    assertThat(
            read("--auto-compaction-mode", mode, "--auto-compaction-retention", retention)
                .compaction()
                .keep())
        .isEqualTo(Optional.of(new CompactionConfig.Period(period)));
  }

  @Test
  void aRetentionOfRevisionsIsANumber() {
    assertThat(
            read("--auto-compaction-mode=revision", "--auto-compaction-retention=10_000")
                .compaction()
                .keep())
        .isEqualTo(Optional.of(new CompactionConfig.Revisions(10_000)));
    assertThatThrownBy(
            () -> read("--auto-compaction-mode=revision", "--auto-compaction-retention=1h"))
        .hasMessageContaining("invalid duration \"1h\"");
  }

  @Test
  void aConfigFileStandsAlone() throws IOException {
    Path file = folder.resolve("etcd.yaml");
    Files.writeString(
        file,
        """
        name: filed
        quota-backend-bytes: 1000
        grpc-keepalive-min-time: 7000000000
        log-outputs: [stderr]
        client-transport-security:
          cert-file: /c.pem
          key-file: /k.pem
          client-cert-auth: true
        nonsense: 1
        """);
    StoreConfig config = read("--name=typed", "--config-file", file.toString());
    assertThat(config.name()).isEqualTo("filed");
    assertThat(config.limits().quotaBytes()).isEqualTo(1000);
    assertThat(config.limits().keepaliveMinTime()).isEqualTo(Duration.ofSeconds(7));
    assertThat(config.clientTls().certificate()).contains(Path.of("/c.pem"));
    assertThat(config.clientTls().clientAuth()).isTrue();
    assertThat(config.log().outputs()).containsExactly("stderr");
    assertThat(config.notices()).anyMatch(notice -> notice.contains("nonsense"));
  }

  @Test
  void aBrokenConfigFileNamesTheLine() throws IOException {
    Path file = folder.resolve("etcd.yaml");
    Files.writeString(file, "name: a\n  b: [\n");
    assertThatThrownBy(() -> read("--config-file", file.toString()))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("line 2");
  }

  /** YAML 1.1, as etcd 3.5 reads it; what PowerShell saves is UTF-16 with line ends of its own. */
  @Test
  void aConfigFileIsReadAsEtcdReadsIt() throws IOException {
    String text =
        """
        # saved by hand
        name: 1.10
        strict-reconfig-check: off
        quota-backend-bytes: 8 GiB
        initial-cluster: 1.10=http://10.0.0.1:2380, m2=http://10.0.0.2:2380
        client-transport-security:
        peer-transport-security:
          client-cert-auth: yes
          allowed-cn: [a, b]
        """;
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Path file = folder.resolve("etcd.yaml");
      Files.write(file, ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(charset));
      StoreConfig config = read("--config-file", file.toString());
      assertThat(config.name()).isEqualTo("1.10");
      assertThat(config.strictReconfigCheck()).isFalse();
      assertThat(config.limits().quotaBytes()).isEqualTo(8L << 30);
      assertThat(config.initialCluster()).containsOnlyKeys("1.10", "m2");
      assertThat(config.peerTls().clientAuth()).isTrue();
      assertThat(config.peerTls().allowedCommonNames()).containsExactly("a", "b");
    }
  }

  @Test
  void anyDamagedConfigFileIsReadOrRefused() throws IOException {
    String text =
        """
        name: m1
        listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2
        advertise-client-urls: [http://127.0.0.1:1]
        initial-cluster: m1=http://localhost:2380
        snapshot-count: 1_000
        grpc-keepalive-timeout: 5s
        feature-gates: LeaseCheckpoint=true
        peer-transport-security: {auto-tls: no, allowed-cn: [a]}
        """;
    Path file = folder.resolve("etcd.yaml");
    Random random = new Random(38);
    for (int i = 0; i < 400; i++) {
      StringBuilder damaged = new StringBuilder(text);
      int at = random.nextInt(damaged.length());
      int other = random.nextInt(text.length());
      damaged.replace(
          at,
          Math.min(damaged.length(), at + random.nextInt(4)),
          text.substring(other, Math.min(text.length(), other + random.nextInt(6))));
      Files.writeString(file, damaged);
      try {
        assertThat(read("--config-file", file.toString())).isNotNull();
      } catch (InvalidConfigException e) {
        assertThat(e.hint()).isNotEmpty();
      }
    }
  }

  @Test
  void anyValueOfAnyFlagIsReadOrRefused() {
    Random random = new Random(38);
    String letters = "m1=http://[::1]:2380,9999999999999999999 GiB-1.5h30%/\\\u00a0yes\u0000";
    for (Flag flag : Flags.all()) {
      for (int i = 0; i < 20 && !flag.name().equals("config-file"); i++) {
        int from = random.nextInt(letters.length());
        String value = letters.substring(from, from + random.nextInt(letters.length() - from + 1));
        try {
          assertThat(read("--" + flag.name() + "=" + value)).isNotNull();
        } catch (InvalidConfigException e) {
          assertThat(e.hint()).isNotEmpty();
        }
      }
    }
  }

  @Test
  void everyMistakeOfAConfigFileIsNamedWithItsLine() throws IOException {
    Path file = folder.resolve("etcd.yaml");
    Files.writeString(file, "name: [a, b]\nauto-tls: perhaps\nsnapshot-count: many\n");
    assertThatThrownBy(() -> read("--config-file", file.toString()))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("has 3 mistakes")
        .extracting(e -> ((LodestoneException) e).hint())
        .asString()
        .contains("etcd.yaml:1:1: 'name' is a list", "yaml:2:1: invalid value", "yaml:3:1: ");
  }

  /** The command that kubeadm 1.34 writes for etcd 3.6. */
  @Test
  void flagsOfEtcd36AreKnownAsKubeadmWritesThem() {
    StoreConfig config =
        read(
            "--advertise-client-urls=https://10.0.0.1:2379",
            "--cert-file=/etc/kubernetes/pki/etcd/server.crt",
            "--client-cert-auth=true",
            "--data-dir=/var/lib/etcd",
            "--feature-gates=InitialCorruptCheck=true",
            "--initial-advertise-peer-urls=https://10.0.0.1:2380",
            "--initial-cluster=cp1=https://10.0.0.1:2380",
            "--key-file=/etc/kubernetes/pki/etcd/server.key",
            "--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379",
            "--listen-metrics-urls=http://127.0.0.1:2381",
            "--listen-peer-urls=https://10.0.0.1:2380",
            "--name=cp1",
            "--peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt",
            "--peer-client-cert-auth=true",
            "--peer-key-file=/etc/kubernetes/pki/etcd/peer.key",
            "--peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt",
            "--snapshot-count=10000",
            "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt",
            "--watch-progress-notify-interval=5s");
    assertThat(config.corruption().atStart()).isTrue();
    assertThat(config.watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(config.notices()).isEmpty();
  }

  @Test
  void flagsOfExperimentsWorkWithAndWithoutThatWord() {
    assertThat(read("--compaction-batch-limit=7").compaction())
        .isEqualTo(read("--experimental-compaction-batch-limit=7").compaction())
        .isEqualTo(
            StoreConfig.read(List.of(), Map.of("ETCD_COMPACTION_BATCH_LIMIT", "7")).compaction());
    assertThat(read("--feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true"))
        .isEqualTo(
            read(
                "--feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true",
                "--experimental-enable-lease-checkpoint",
                "--experimental-enable-lease-checkpoint-persist"));
    assertThat(read("--feature-gates", "FastLeaseKeepAlive=false", "--memory-mlock").notices())
        .containsExactly(
            "feature gate FastLeaseKeepAlive has no effect here: lease renewals do not"
                + " wait for the log",
            "--experimental-memory-mlock has no effect here: the engine does not memory-map its files");
    assertThatThrownBy(() -> read("--feature-gates=Nonsense=true"))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage("unrecognized feature gate: Nonsense");
  }

  /** What etcd 3.6 and 3.7 list beside the flags of 3.5. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "bootstrap-defrag-threshold-megabytes",
        "compact-hash-check-time",
        "corrupt-check-time",
        "compaction-sleep-interval",
        "discovery-endpoints",
        "discovery-token",
        "discovery-user",
        "distributed-tracing-address",
        "distributed-tracing-sampling-rate",
        "downgrade-check-time",
        "enable-distributed-tracing",
        "max-learners",
        "peer-skip-client-san-verification",
        "snapshot-catchup-entries",
        "warning-apply-duration",
        "warning-unary-request-duration"
      })
  void knowsFlagsOfLaterReleases(String name) {
    assertThat(Flags.named(name)).isPresent();
  }

  @Test
  void aListMayHaveBlanksBehindItsCommas() {
    StoreConfig config =
        read(
            "--listen-client-urls",
            "http://127.0.0.1:1,",
            "http://127.0.0.1:2",
            "--advertise-client-urls=http://127.0.0.1:1, http://127.0.0.1:2");
    assertThat(config.clientUrls()).hasSize(2).isEqualTo(config.advertiseClientUrls());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default",
        "=http://a:1",
        "default=a:1",
        "default=http://a",
        "default=http://a:1/x"
      })
  void theMembersOfAClusterNeedWholeUrls(String cluster) {
    assertThatThrownBy(() -> read("--initial-cluster=" + cluster))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageStartingWith("--initial-cluster has ");
  }

  /** Every flag that stock etcd lists is known here. */
  @Test
  void knowsEveryFlagOfStockEtcd() throws Exception {
    String help = output(List.of(EtcdRelease.of("3.5").etcd().toString(), "--help"));
    List<String> listed =
        Pattern.compile("^  --([a-z0-9-]+)", Pattern.MULTILINE)
            .matcher(help)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(listed).hasSizeGreaterThan(100);
    assertThat(listed).allSatisfy(name -> assertThat(Flags.named(name)).as(name).isPresent());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--nosuch=1",
        "--name",
        "--quota-backend-bytes=abc",
        "--heartbeat-interval=0",
        "--heartbeat-interval=500 --election-timeout=1000",
        "--election-timeout=90000",
        "--listen-client-urls=foo",
        "--listen-client-urls=http://a.b.c:1 --advertise-client-urls=http://a.b.c:1",
        "--listen-client-urls=http://127.0.0.1:1",
        "extra",
        "--auto-compaction-mode=foo",
        "--max-txn-ops=-1",
        "--initial-cluster-state=foo",
        "--log-level=loud",
        "--log-outputs=default,stdout",
        "--tls-min-version=foo",
      })
  void refusesWhatStockEtcdRefusesInItsWords(String line) throws Exception {
    List<String> arguments = List.of(line.split(" "));
    List<String> command =
        new java.util.ArrayList<>(List.of(EtcdRelease.of("3.5").etcd().toString()));
    command.addAll(arguments);
    String theirs = output(command).replace("\\\"", "\"");
    assertThatThrownBy(() -> StoreConfig.read(arguments, Map.of()))
        .isInstanceOf(InvalidConfigException.class)
        .satisfies(e -> assertThat(theirs).contains(e.getMessage()));
  }

  private String output(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return text;
  }
}
