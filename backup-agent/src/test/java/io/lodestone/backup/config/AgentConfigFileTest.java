package io.lodestone.backup.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.config.Schedule.Missed;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.TlsOptions;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentConfigFileTest {
  private static final Map<String, String> ENVIRONMENT = Map.of("BACKUP_SECRET", "s3cr3t");

  @TempDir Path folder;

  private AgentConfig read(String... lines) throws IOException {
    Path file = folder.resolve("agent.yaml");
    Files.write(file, List.of(lines));
    return new AgentConfigFile(file, ENVIRONMENT).read();
  }

  /** The mistakes as they are told, one in each line, without the file's name. */
  private List<String> mistakes(String... lines) {
    try {
      AgentConfig config = read(lines);
      throw new AssertionError("accepted: " + config);
    } catch (InvalidConfigException e) {
      return e.hint().lines().map(line -> line.strip().replace("agent.yaml:", "")).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aClusterNeedsAnAddressAndARepositoryOnly() throws IOException {
    AgentConfig config =
        read(
            "clusters:",
            "  prod:",
            "    source: {endpoints: 10.0.0.1:2379}",
            "    repository: /backups");

    ClusterSettings prod = config.clusters().get(0);
    assertThat(prod.name()).isEqualTo("prod");
    assertThat(prod.source().endpoints()).hasToString("[http://10.0.0.1:2379]");
    assertThat(prod.repository().address()).isEqualTo("/backups");
    assertThat(prod.flush()).isEqualTo(FlushPolicy.DEFAULT);
    assertThat(prod.schedules())
        .containsOnlyKeys(
            ScheduledTask.BASE,
            ScheduledTask.COMPACT,
            ScheduledTask.DRILL,
            ScheduledTask.VERIFY,
            ScheduledTask.INSPECT);
    assertThat(config.listen()).isEmpty();
    assertThat(config.agentId()).contains(Long.toString(ProcessHandle.current().pid()));
  }

  private ClusterSettings movingTo(String destination) throws IOException {
    return read(
            "clusters:",
            "  prod:",
            "    source: {endpoints: old:2379, cacert: /ca, cert: /cert, key: /key,",
            "      tls-server-name: etcd, user: root, password-env: BACKUP_SECRET}",
            "    moves-to: " + destination,
            "    repository: /backups")
        .clusters()
        .get(0);
  }

  @Test
  void movesToInheritsTlsAndLoginOfSource() throws IOException {
    ClusterSettings prod = movingTo("{endpoints: [new:2379, 'http://plain:2379']}");

    ClientOptions destination = prod.movesTo().orElseThrow();
    assertThat(destination.endpoints()).hasToString("[https://new:2379, http://plain:2379]");
    assertThat(destination.tls()).isEqualTo(prod.source().tls());
    assertThat(destination.credentials()).isEqualTo(prod.source().credentials());
  }

  @Test
  void movesToKeepsItsOwnCaAndLogin() throws IOException {
    ClientOptions destination =
        movingTo(
                "{endpoints: new:2379, cacert: /new-ca, user: backup, password-env: BACKUP_SECRET}")
            .movesTo()
            .orElseThrow();

    assertThat(destination.tls())
        .isEqualTo(
            TlsOptions.trusting(Path.of("/new-ca"))
                .withClientCertificate(Path.of("/cert"), Path.of("/key")));
    assertThat(destination.credentials().orElseThrow().user()).isEqualTo("backup");
  }

  @Test
  void defaultsHoldWhereAClusterSaysNothing() throws IOException {
    AgentConfig config =
        read(
            "defaults:",
            "  repository: s3://backups/all?region=eu-central-1",
            "  time-zone: Europe/Berlin",
            "  idle-interval: 30s",
            "  hash-interval: never",
            "  keep: any point for 2 d",
            "  source: {user: root, password-env: BACKUP_SECRET}",
            "  schedules:",
            "    base: 0 30 3 * * ?",
            "    expire: {cron: 0 0 4 * * ?, missed: skip, time-zone: UTC}",
            "clusters:",
            "  one:",
            "    source: {endpoints: [https://a:2379, https://b:2379]}",
            "  two:",
            "    source: {endpoints: c}",
            "    seal-interval: 200ms",
            "    idle-interval: 5s",
            "    hash-interval: 10m",
            "    hash-max-size: 8 MiB",
            "    keep: any point for 1 w",
            "    schedules: {base: never, compact: 0 0/10 * * * ?}");

    ClusterSettings one = config.clusters().get(0);
    ClusterSettings two = config.clusters().get(1);
    ZoneId berlin = ZoneId.of("Europe/Berlin");
    assertThat(one.flush().hashes()).isEqualTo(SourceHashPolicy.DEFAULT.every(Optional.empty()));
    assertThat(two.flush().hashes())
        .isEqualTo(new SourceHashPolicy(Optional.of(Duration.ofMinutes(10)), 8 << 20));
    assertThat(one.schedules())
        .hasSize(4)
        .containsKeys(ScheduledTask.DRILL, ScheduledTask.VERIFY)
        .contains(
            Map.entry(ScheduledTask.BASE, new Schedule("0 30 3 * * ?", berlin, Missed.RUN)),
            Map.entry(
                ScheduledTask.EXPIRE, new Schedule("0 0 4 * * ?", ZoneId.of("UTC"), Missed.SKIP)));
    assertThat(one.flush().idleInterval()).isEqualTo(Duration.ofSeconds(30));
    assertThat(one.source().credentials().orElseThrow().password()).isEqualTo("s3cr3t");
    assertThat(two.schedules())
        .containsOnlyKeys(
            ScheduledTask.EXPIRE, ScheduledTask.COMPACT, ScheduledTask.DRILL, ScheduledTask.VERIFY);
    assertThat(two.flush().interval()).isEqualTo(Duration.ofMillis(200));
    assertThat(two.flush().idleInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(two.keep().orElseThrow().anyPoint()).isEqualTo(Duration.ofDays(7));
    assertThat(two.repository()).isEqualTo(one.repository());
  }

  @Test
  void flushSettingsHaveTwoNames() throws IOException {
    List<ClusterSettings> clusters =
        read(
                "defaults: {repository: /r, seal-interval: 3s, flush-size: 1 MiB}",
                "clusters:",
                "  inherits: {source: {endpoints: a}}",
                "  sets: {source: {endpoints: a}, flush-interval: 2s, seal-size: 2 MiB}")
            .clusters();
    assertThat(clusters.get(0).flush())
        .isEqualTo(FlushPolicy.DEFAULT.every(Duration.ofSeconds(3)).atMost(1 << 20));
    assertThat(clusters.get(1).flush())
        .isEqualTo(FlushPolicy.DEFAULT.every(Duration.ofSeconds(2)).atMost(2 << 20));
    assertThat(
            mistakes(
                "clusters:",
                "  both:",
                "    {source: {endpoints: a}, repository: /r, flush-size: 1 MiB, seal-size: 2 MiB}"))
        .singleElement()
        .asString()
        .contains("'seal-size' is an alias of 'flush-size'");
  }

  @Test
  void wordsAreReadInAnyCase() throws IOException {
    ClusterSettings plan =
        read(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a, insecure-skip-tls-verify: No}",
                "    repository: /r",
                "    hash-interval: Never",
                "    time-zone: europe/berlin",
                "    schedules: {base: {cron: 0 30 3 * * ?, missed: SKIP}, verify: NEVER}")
            .clusters()
            .get(0);
    assertThat(plan.flush().hashes()).isEqualTo(SourceHashPolicy.DEFAULT.every(Optional.empty()));
    assertThat(plan.schedules())
        .containsOnlyKeys(ScheduledTask.BASE, ScheduledTask.DRILL)
        .contains(
            Map.entry(
                ScheduledTask.BASE,
                new Schedule("0 30 3 * * ?", ZoneId.of("Europe/Berlin"), Missed.SKIP)));
  }

  @Test
  void whatIsKeptMayBeAList() throws IOException {
    ClusterSettings plan =
        read(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    keep: [any point for 48 h, '7 bases, daily for 30 d']",
                "    schedules: {expire: 0 0 4 * * ?}")
            .clusters()
            .get(0);
    assertThat(plan.keep().orElseThrow().text())
        .isEqualTo("any point for 2 d, daily for 30 d, 7 bases");
  }

  @Test
  void secretsComeFromFilesAndVariablesAndAreNeverPrinted() throws IOException {
    Path key = folder.resolve("key");
    Files.writeString(key, "AKIA\nsecond line\n");
    AgentConfig config =
        read(
            "clusters:",
            "  prod:",
            "    source: {endpoints: a, user: root, password-env: BACKUP_SECRET}",
            "    repository:",
            "      address: minio://host:9000/bucket",
            "      access-key-file: " + key,
            "      secret-key-env: BACKUP_SECRET");

    ClusterSettings prod = config.clusters().get(0);
    assertThat(prod.repository().credentials().orElseThrow().accessKey()).isEqualTo("AKIA");
    assertThat(prod.repository().credentials().orElseThrow().secretKey()).isEqualTo("s3cr3t");
    assertThat(config.toString()).doesNotContain("s3cr3t");
  }

  @Test
  void keepBringsTheSchedulesThatItNeeds() {
    assertThat(schedulesBesideKeep(Map.of()))
        .containsOnlyKeys(
            ScheduledTask.BASE,
            ScheduledTask.COMPACT,
            ScheduledTask.EXPIRE,
            ScheduledTask.DRILL,
            ScheduledTask.VERIFY,
            ScheduledTask.INSPECT);
    assertThat(schedulesBesideKeep(Map.of("synthesize", "@daily", "compact", "never")))
        .containsOnlyKeys(
            ScheduledTask.SYNTHESIZE,
            ScheduledTask.EXPIRE,
            ScheduledTask.DRILL,
            ScheduledTask.VERIFY);
    assertThat(
            schedulesBesideKeep(
                Map.of("expire", "0 0 4 * * ?", "drill", "never", "verify", "never")))
        .as("settings that name their own")
        .containsOnlyKeys(ScheduledTask.EXPIRE);
    assertThatThrownBy(() -> schedulesBesideKeep(Map.of("expire", "never")))
        .hasMessageContaining("nothing expires without an expire schedule");
  }

  private static Map<ScheduledTask, Schedule> schedulesBesideKeep(Map<String, String> own) {
    return new ClusterSection(
            ClusterAccess.NONE.withEndpoints(List.of("a:2379")),
            new RepositoryReference("/r", Optional.empty(), Optional.empty()),
            Optional.empty(),
            Map.of(ClusterSetting.KEEP, "7 bases", ClusterSetting.SCHEDULES, own))
        .read("prod")
        .schedules();
  }

  @Test
  void everyMistakeIsNamedWithItsPlaceAndAHint() {
    assertThat(
            mistakes(
                "lissten: 127.0.0.1:9379",
                "spool-directory: /tmp",
                "clusters:",
                "  prod:",
                "    source:",
                "      endpoint: a:2379",
                "      cert: /c.pem",
                "    repository: ftp://host/x",
                "    seal-interval: soon",
                "    keep: everything",
                "    schedules:",
                "      base: '30 3 * * 8'",
                "      verifi: 0 0 3 * * ?",
                "  'a b':",
                "    source: {endpoints: b}",
                "    repository: /r",
                "    idle-interval: 1ms"))
        .satisfiesExactly(
            told ->
                assertThat(told)
                    .startsWith("1:1: unknown setting 'lissten'; did you mean 'listen'?"),
            told -> assertThat(told).startsWith("6:7: no endpoints are given"),
            told ->
                assertThat(told)
                    .startsWith("6:7: unknown setting 'endpoint'; did you mean 'endpoints'?"),
            told -> assertThat(told).startsWith("7:7: a client certificate needs both"),
            told ->
                assertThat(told)
                    .startsWith("8:17: repository: '")
                    .contains("is not a repository address"),
            told ->
                assertThat(told)
                    .startsWith("9:20: seal-interval: 'soon' is not a positive duration"),
            told ->
                assertThat(told).startsWith("10:11: keep: 'everything' is not a retention rule"),
            told ->
                assertThat(told)
                    .startsWith("12:13: base: '30 3 * * 8' is not a schedule")
                    .contains("'daily at 02:30'"),
            told ->
                assertThat(told)
                    .startsWith("13:7: unknown setting 'verifi'; did you mean 'verify'?"),
            told -> assertThat(told).contains("'a b' is not a valid cluster name"),
            told ->
                assertThat(told).startsWith("17:5: idle-interval is shorter than flush-interval"));
  }

  @Test
  void aSecretInTheSettingsIsRefusedWithoutBeingRepeated() {
    List<String> told =
        mistakes(
            "clusters:",
            "  prod:",
            "    source: {endpoints: a, user: root, password: hunter2}",
            "    repository: {address: s3://b, access-key-env: NOT_SET, secret-key-file: /does/not/exist}");
    assertThat(told)
        .anySatisfy(
            line -> assertThat(line).contains("'password' does not belong in a settings file"))
        .anySatisfy(line -> assertThat(line).contains("the variable NOT_SET is not set"))
        .anySatisfy(line -> assertThat(line).contains("cannot read /does/not/exist"))
        .noneSatisfy(line -> assertThat(line).contains("hunter2"));
  }

  @Test
  void whatIsScheduledWithoutWhatItNeedsIsAMistake() {
    assertThat(
            mistakes(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    schedules:",
                "      expire: 0 0 3 * * ?",
                "      base: 0 0 3 1 1 ? 2020",
                "      copy: 0 0 3 * * ?",
                "      verify: {time-zone: Mars/Olympus, missed: maybe}"))
        .satisfiesExactly(
            told ->
                assertThat(told)
                    .startsWith("5:5: copy is scheduled, but there is no second repository"),
            told ->
                assertThat(told)
                    .startsWith("5:5: expire is scheduled, but no retention policy is set"),
            told -> assertThat(told).contains("it would never run"),
            told -> assertThat(told).contains("has no 'cron'"),
            told -> assertThat(told).contains("'Mars/Olympus' is not a time zone"),
            told -> assertThat(told).contains("'maybe' is not a valid action"));
  }

  @Test
  void howTheRepositoriesAreWrittenCanBeSaid() throws IOException {
    ClusterSettings plan =
        read(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    copy-to: {address: 's3://b/p', access-key-env: BACKUP_SECRET, secret-key-env: BACKUP_SECRET}",
                "    compression-level: 9",
                "    parallel-uploads: 4",
                "    schedules: {copy: 0 0 3 * * ?, synthesize: 0 0 4 * * ?}")
            .clusters()
            .get(0);
    assertThat(plan.copyTo().orElseThrow().address()).isEqualTo("s3://b/p");
    assertThat(plan.copyTo().orElseThrow().credentials()).isPresent();
    assertThat(plan.writer().compressionLevel()).isEqualTo(9);
    assertThat(plan.writer().uploads()).isEqualTo(4);
    assertThat(plan.schedules())
        .containsOnlyKeys(
            ScheduledTask.COPY,
            ScheduledTask.SYNTHESIZE,
            ScheduledTask.DRILL,
            ScheduledTask.VERIFY);
    assertThat(
            mistakes(
                "clusters:",
                "  prod:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    copy-to: /c",
                "    compression-level: 20",
                "    parallel-uploads: many"))
        .satisfiesExactly(
            told -> assertThat(told).startsWith("5:5: nothing is copied without a copy schedule"),
            told -> assertThat(told).contains("'20' is not a number between 1 and 19"),
            told -> assertThat(told).contains("'many' is not a number between 1 and 16"));
  }

  @Test
  void onlyANearNameIsSuggested() {
    assertThat(
            mistakes(
                "sealInterval: 1s",
                "spool-dir: /r",
                "x-common: 1",
                "clusters: {a: {source: {endpoints: a}, repository: /r}}"))
        .containsExactly(
            "1:1: unknown setting 'sealInterval'; remove it",
            "2:1: unknown setting 'spool-dir'; did you mean 'spool-directory'?",
            "3:1: unknown setting 'x-common'; remove it");
  }

  @Test
  void quotesOfAWordProcessorAreNoQuotes() throws IOException {
    assertThat(
            mistakes(
                "clusters:",
                "  prod: {source: {endpoints: a}, repository: \u201c/r\u201d, prefix: \u201c/a\u201d}"))
        .satisfiesExactly(
            told ->
                assertThat(told).startsWith("2:46: 'repository' begins with a typographic quote"),
            told -> assertThat(told).contains("'prefix' begins with a typographic quote"));
  }

  @Test
  void aNameThatStandsTwiceIsAMistake() {
    assertThat(
            mistakes(
                "clusters:",
                "  prod: {source: {endpoints: a}, repository: /r}",
                "  prod: {source: {endpoints: b}, repository: /r}"))
        .containsExactly("3:3: 'prod' appears twice; keep one of them");
  }

  @Test
  void aFileThatIsNoSettingsAtAllIsRefusedInOneSentence() {
    assertThat(mistakes("")).anySatisfy(told -> assertThat(told).contains("the file is empty"));
    assertThat(mistakes("- a", "- b"))
        .anySatisfy(told -> assertThat(told).contains("the file is not a group of settings"));
    assertThat(mistakes("clusters: {}"))
        .anySatisfy(told -> assertThat(told).contains("no cluster is configured"));
    assertThatThrownBy(() -> read("clusters: [a, b"))
        .isInstanceOfSatisfying(
            LodestoneException.class, e -> assertThat(e).hasMessageContaining("line 2"));
    assertThatThrownBy(() -> new AgentConfigFile(folder.resolve("absent"), Map.of()).read())
        .hasMessageContaining("no such file or directory");
  }

  @Test
  void aPrefixGoesWithoutWhatIsForWholeClusters() throws Exception {
    assertThat(
            mistakes(
                "clusters:",
                "  one:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    prefix: /one/",
                "    schedules: {drill: 0 0 6 * * ?}",
                "  two:",
                "    source: {endpoints: a}",
                "    repository: /r",
                "    prefix: ''"))
        .satisfiesExactly(
            told ->
                assertThat(told).contains("drill is scheduled, but works only for whole clusters"),
            told -> assertThat(told).contains("an empty prefix means all keys"));
    AgentConfig config =
        read("clusters: {one: {source: {endpoints: a}, repository: /r, prefix: /one/}}");
    assertThat(config.clusters().get(0).prefix()).contains(ByteString.copyFromUtf8("/one/"));
  }

  @Test
  void aClusterWithAMistakeLeavesTheOthersUsable() throws IOException {
    Path latin = folder.resolve("password");
    Files.write(latin, "p\u00e4ss\n".getBytes(StandardCharsets.ISO_8859_1));
    Path file = folder.resolve("agent.yaml");
    Files.writeString(
        file,
        String.format(
            Locale.ROOT,
            """
        clusters:
          good: {source: {endpoints: 'a:1, b:2', command-timeout: 0.5m}, repository: /r, seal-size: 8 MB}
          latin: {source: {endpoints: a, user: root, password-file: %s}, repository: /r}
          bad: {source: {endpoints: a}, repository: /r, seal-interval: soon}
        """,
            latin));
    AgentConfigFile.Usable usable = new AgentConfigFile(file, ENVIRONMENT).readUsable();

    assertThat(usable.config().clusters())
        .extracting(ClusterSettings::name)
        .containsExactly("good");
    ClusterSettings good = usable.config().clusters().get(0);
    assertThat(good.source().endpoints()).hasToString("[http://a:1, http://b:2]");
    assertThat(good.source().callTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(usable.refused().orElseThrow().hint())
        .contains("agent.yaml:3:", latin + " is not UTF-8 (line 1); save it as UTF-8")
        .contains("agent.yaml:4:", "'soon' is not a positive duration");
  }

  /** A slip of the hand anywhere is a mistake with a place, and nothing worse. */
  @Test
  void anyDamagedFileIsReadOrRefused() throws IOException {
    String text =
        """
        defaults: {time-zone: Europe/Berlin, keep: 'any point for 2 d', schedules: {expire: 0 0 4 * * ?}}
        clusters:
          one:
            source: {endpoints: [https://a:2379, b], user: root, password-env: BACKUP_SECRET}
            repository: {address: 's3://b/p?region=x', keyset: 'env:KEYS'}
            seal-interval: 200ms
          two: {source: {endpoints: c}, repository: file:/r, upload-rate: 8 MB, prefix: /a\\x00/}
        """;
    Path file = folder.resolve("agent.yaml");
    Random random = new Random(38);
    for (int i = 0; i < 400; i++) {
      StringBuilder damaged = new StringBuilder(text);
      for (int slips = random.nextInt(3); slips >= 0; slips--) {
        int at = random.nextInt(damaged.length());
        int end = Math.min(damaged.length(), at + random.nextInt(4));
        int other = random.nextInt(text.length());
        String put = text.substring(other, Math.min(text.length(), other + random.nextInt(6)));
        damaged.replace(at, end, random.nextInt(8) == 0 ? "\u0001#%&*!" : put);
      }
      Files.writeString(file, damaged);
      try {
        assertThat(new AgentConfigFile(file, ENVIRONMENT).readUsable().config()).isNotNull();
      } catch (InvalidConfigException e) {
        assertThat(e.hint()).isNotEmpty();
      }
    }
  }

  /** What an editor or PowerShell may make of a file. */
  @Test
  void settingsAreReadInAnyEncodingOfUnicode() throws IOException {
    Path file = folder.resolve("agent.yaml");
    String text = "\uFEFFclusters:\r\n  a: {source: {endpoints: b}, repository: /g\u00e4rten}\r\n";
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Files.write(file, text.getBytes(charset));
      assertThat(new AgentConfigFile(file, ENVIRONMENT).read().clusters().get(0).repository())
          .extracting(RepositorySettings::address)
          .isEqualTo("/g\u00e4rten");
    }
    Files.write(file, text.substring(1).getBytes(StandardCharsets.ISO_8859_1));
    assertThatThrownBy(() -> new AgentConfigFile(file, ENVIRONMENT).read())
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage(file + " is not UTF-8 (line 2)");
  }

  @Test
  void rejectsDeeplyNestedYaml(@TempDir Path directory) throws Exception {
    for (String level : List.of("[", "{a: ", "- ")) {
      Path deep =
          Files.writeString(
              directory.resolve("deep.yaml"), "clusters:\n  " + level.repeat(100_000));
      assertThatThrownBy(new AgentConfigFile(deep, Map.of())::read)
          .isInstanceOf(InvalidConfigException.class)
          .hasMessageContaining("nests");
    }
  }
}
