package io.lodestone.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.cli.Lodestone;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.Credentials;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.InitialCluster;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Manners: errors with hints, exit codes. */
@Tag("jdk")
final class CommandLineTest {
  @TempDir Path folder;

  @Test
  void wrongUsageIsExitCodeTwo() {
    assertThat(Cli.run("backup", "verify").exitCode()).isEqualTo(2);
    assertThat(Cli.run("nonsense").exitCode()).isEqualTo(2);
    assertThat(
            Cli.run("backup", "run", "--repository", folder.toString(), "--seal-interval", "soon")
                .exitCode())
        .isEqualTo(2);
  }

  @Test
  void wrongUsageOfACommandIsToldInTwoLines() {
    Cli.Outcome outcome = Cli.run("backup", "verify");
    assertThat(outcome.err().lines())
        .containsExactly(
            "error: Missing required option: '--repository=URI'",
            "hint:  run 'lodestone backup verify --help' for options and examples");
  }

  /** An argument of Cyrillic letters, for a process that knows ASCII only. */
  @Test
  void charactersThatTheSystemDoesNotKnowAreRefused() throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c"));
    command.add("exec \"$0\" \"$@\" \"$(printf '\\320\\272\\320\\273')\"");
    command.addAll(JavaProgram.command(Lodestone.class, List.of(), "backup", "get"));
    Path log = folder.resolve("log");
    try (ChildProcess program = ChildProcess.start(command, Map.of("LC_ALL", "C"), log)) {
      assertThat(program.waitFor(60)).isEqualTo(2);
    }
    assertThat(log)
        .content()
        .startsWith("error: an argument")
        .contains("hint:  use a UTF-8 locale");
  }

  /** As {@code > file} on a full disk. */
  @Test
  void aResultThatCannotBeWrittenIsAFailure() throws Exception {
    ProcessBuilder help =
        new ProcessBuilder(JavaProgram.command(Lodestone.class, List.of(), "--help"));
    help.redirectOutput(Path.of("/dev/full").toFile());
    Process program = help.start();
    String told = new String(program.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(program.waitFor()).isEqualTo(ExitCodes.FAILED);
    assertThat(told).startsWith("error: cannot write the result").contains("hint:  free up space");
  }

  @Test
  void etcdsFlagsOfAGatewayThatDiscoversMembersAreRefusedWithAHint() {
    Cli.Outcome refused = Cli.run("gateway", "start", "--discovery-srv", "example.com");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err())
        .contains("'--discovery-srv'", "DNS discovery is not supported", "--endpoints");

    Cli.Outcome withoutEffect =
        Cli.run(
            "gateway",
            "start",
            "--discovery-srv=",
            "--discovery-srv-name=main",
            "--insecure-discovery",
            "--trusted-ca-file=ca.pem",
            "--retry-delay=30s");
    assertThat(withoutEffect.err()).contains("Missing required option: '--endpoints=HOST:PORT");
  }

  @Test
  void variablesWithAWrongValueAreNamed() throws Exception {
    Map<String, String> wrong = Map.of("LODESTONE_LOG_LEVEL", "loud", "LODESTONE_KEYSET", "");
    Path log = folder.resolve("log");
    String repository = "file:" + folder.resolve("none");
    try (ChildProcess program =
        Cli.start(log, wrong, "backup", "list", "--repository", repository)) {
      assertThat(program.waitFor(60)).isEqualTo(ExitCodes.FAILED);
    }
    assertThat(log)
        .content()
        .contains(
            "LODESTONE_LOG_LEVEL has the unknown level 'loud'", "TRACE, DEBUG, INFO, WARN, ERROR")
        .contains("LODESTONE_KEYSET: it is set but empty")
        .doesNotContain("SLF4J");
  }

  @Test
  void aConfigurationFileForLogbackReplacesOurs() throws Exception {
    Path own = folder.resolve("own.log");
    Path configuration =
        Files.writeString(
            folder.resolve("logback.xml"),
            """
            <configuration>
              <appender name="own" class="ch.qos.logback.core.FileAppender">
                <file>OWN</file>
                <encoder><pattern>%logger%n</pattern></encoder>
              </appender>
              <root level="DEBUG"><appender-ref ref="own"/></root>
            </configuration>
            """
                .replace("OWN", own.toString()));
    Map<String, String> options =
        Map.of("JDK_JAVA_OPTIONS", "-Dlogback.configurationFile=" + configuration);
    String socket = "unix://" + folder.resolve("absent.sock");

    try (ChildProcess program =
        Cli.start(
            folder.resolve("log"),
            options,
            "ctl",
            "--endpoints=" + socket,
            "--dial-timeout=100ms",
            "--command-timeout=100ms",
            "get",
            "key")) {
      assertThat(program.waitFor(60)).isNotZero();
    }

    assertThat(own).content().contains("io.netty");
  }

  @Test
  void aGroupWithoutACommandListsItsCommands() {
    assertThat(Cli.run("backup").err())
        .startsWith("error: Missing required subcommand")
        .contains("Usage: lodestone backup", "describe", "verify");
  }

  @Test
  void aCommandThatDoesNotExistIsNamedAlone() {
    assertThat(Cli.run("backup", "now", "--endpoints", "127.0.0.1:2379").err())
        .startsWith("error: there is no 'lodestone backup now'\n")
        .contains("snapshot");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "0.5s", "500 ms"})
  void aClusterOutOfReachIsNamedWithAHint(String timeout) {
    Cli.Outcome outcome =
        Cli.run(
            "backup",
            "snapshot",
            "--endpoints",
            "127.0.0.1:1",
            "--command-timeout",
            timeout,
            "--repository",
            folder.resolve("r").toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("127.0.0.1:1").contains("hint:").doesNotContain("\tat ");
  }

  @Test
  void aRepositoryThatIsNotThereIsNamedWithAHint() {
    Cli.Outcome outcome =
        Cli.run("backup", "describe", "--repository", folder.resolve("nowhere").toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("nowhere").contains("hint:");
  }

  @Test
  void aFileThatIsNoDatabaseIsDamageAndNamed() throws Exception {
    Path file = Files.writeString(folder.resolve("not-a.db"), "this is not a database");
    Cli.Outcome outcome =
        Cli.run(
            "restore",
            "--from-snapshot-file",
            file.toString(),
            "--output-file",
            folder.resolve("out.db").toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(outcome.err()).contains("not-a.db").contains("hint:");
    assertThat(folder.resolve("out.db")).doesNotExist();
  }

  @Test
  void aRestoreWithoutSourceOrTargetIsWrongUsageAndSaysWhatIsMissing() {
    Cli.Outcome noSource = Cli.run("restore", "--output-file", folder.resolve("x.db").toString());
    assertThat(noSource.exitCode()).isEqualTo(2);
    assertThat(noSource.err()).contains("--from-snapshot-file");
    Cli.Outcome noTarget = Cli.run("restore", "--from-snapshot-file", "x.db");
    assertThat(noTarget.exitCode()).isEqualTo(2);
    assertThat(noTarget.err()).contains("--data-dir");
  }

  @Test
  void anInputFileThatIsNotThereIsNamed() {
    Path out = folder.resolve("x.db");
    Cli.Outcome outcome =
        Cli.run(
            "restore",
            "--from-snapshot-file",
            folder.resolve("no.db").toString(),
            "--output-file",
            out.toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err())
        .contains("no such file or directory")
        .contains("no.db")
        .contains("hint:");
    assertThat(out).doesNotExist();
  }

  /** None of them gets as far as a server or a repository. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup get k --at soon --repository R",
        "backup get a\\q --repository R",
        "backup get k --repository ftp://host",
        "backup expire --keep everything --repository R",
        "backup unmark many --repository R",
        "backup run --endpoints x:y:z --repository R",
        "backup run --cert c.pem --repository R",
        "backup run --hash-interval sometimes --repository R",
        "backup run --seal-size big --repository R",
        "backup describe --keyset vault:x --repository R",
        "backup copy --from R --to R --parallel many",
        "backup agent --config absent.yaml",
        "restore --repository R --data-dir D --initial-cluster m1=10.0.0.1:2380",
        "restore --repository R --data-dir D --initial-cluster m1=http://a:1,m1/x=http://b:1",
        "restore --repository R --data-dir D --initial-cluster m1=http://a:1 --name m2",
        "restore --repository R --to-time 48213 --output-file F",
        "restore --from-snapshot-file . --output-file F",
        "backup describe --repository=~/backups",
        "backup describe --repository /backups/${HOST}",
        "backup describe --repository \u201c/backups\u201d",
        "backup describe \u2014repository /backups",
        "store --data-dir=~/data",
        "restore keys --repository R --prefix a --rename a=b=c",
        "gateway stop --endpoints a:1",
        "gateway start --endpoints a:1 --listen-addr nowhere",
        "migrate plan --config absent.yaml",
        "inspect nonsense",
        "store --nosuch",
        "store --feature-gates=Nonsense=true"
      })
  void everyWrongCommandLineIsExitCodeTwoWithAHint(String line) {
    String here = folder.resolve("r").toString();
    Cli.Outcome outcome = Cli.run(line.replaceAll("\\b[RDF]\\b", here).split(" ", -1));
    assertThat(outcome.err()).startsWith("error: ").contains("hint:  ").doesNotContain("\tat ");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(2);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aHostThatDoesNotExistIsOneError() throws Exception {
    Path log = folder.resolve("log");
    String[] command = {
      "backup",
      "snapshot",
      "--endpoints",
      "no-such-host.invalid:1",
      "--repository",
      folder.resolve("r").toString()
    };
    try (ChildProcess program = Cli.start(log, command)) {
      assertThat(program.waitFor(60)).isEqualTo(ExitCodes.FAILED);
    }
    assertThat(Files.readAllLines(log)).hasSize(2);
    assertThat(log).content().contains("no-such-host.invalid", "hint:  check the address");
  }

  @Test
  void aStoreTellsItsVersionAsEtcdDoes() {
    assertThat(Cli.run("store", "--version").out()).startsWith("lodestone ");
  }

  @Test
  void aUserIsNamedAsInEtcdctl() {
    assertThat(login("--user", "root:a:b")).isEqualTo(new Credentials("root", "a:b"));
    assertThat(login("--user", "a:b", "--password", "c")).isEqualTo(new Credentials("a:b", "c"));
  }

  /** In one argument, and in two where a shell has parted them. */
  @Test
  void aListOfMembersMayHaveBlanksBehindItsCommas() {
    String both = "m1=http://10.0.0.1:2380, m2=http://10.0.0.2:2380";
    for (String[] typed : List.of(new String[] {both}, both.split(" ", -1))) {
      List<String> command = new ArrayList<>(List.of("migrate", "plan", "--to-data-dir", "d"));
      command.addAll(List.of("--endpoints", "127.0.0.1:1", "--command-timeout", "100ms"));
      command.addAll(List.of("--to-endpoints", "127.0.0.1:1", "--to-initial-cluster"));
      command.addAll(List.of(typed));
      assertThat(Cli.run(command.toArray(String[]::new)).err())
          .doesNotContain("initial-cluster", "Unmatched");
    }
    assertThat(InitialCluster.parse("t", List.of("m1=http://a:1", " m2 = http://b:1 ")).members())
        .extracting(MemberSpec::name)
        .containsExactly("m1", "m2");
  }

  private static Credentials login(String... options) {
    return CommandLine.populateCommand(new ClusterOptions(), options)
        .given()
        .login()
        .toCredentials(Map.of())
        .orElseThrow();
  }

  @Test
  void commandsOfSettingsAreOneTextEach() throws Exception {
    Path settings = folder.resolve("m.yaml");
    Files.writeString(settings, "to-endpoints: a:1\nstart-command: [./copy.sh, --all]\n");
    assertThat(Cli.run("migrate", "plan", "--config", settings.toString()).err())
        .contains("m.yaml:2:16: 'start-command' must be a single value");
    Files.writeString(settings, "to-endpoints: a:1\nto-running: yes\npatience: soon\n");
    assertThat(Cli.run("migrate", "plan", "--config", settings.toString()).err())
        .contains("m.yaml:3:11: patience: 'soon' is not a positive duration");
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout", "patience"})
  void anOptionWithTwoNamesIsCalledAsTheUserDid(String name) throws Exception {
    String[] typed = {"migrate", "plan", "--to-endpoints", "a:1", "--" + name, "soon"};
    assertThat(Cli.run(typed).err()).contains("'--" + name + "'");
    Path settings = folder.resolve("m.yaml");
    Files.writeString(settings, "to-endpoints: a:1\n" + name + ": soon\n");
    assertThat(Cli.run("migrate", "plan", "--config", settings.toString()).err())
        .contains("m.yaml:2:", name + ": 'soon' is not a positive duration");
  }
}
