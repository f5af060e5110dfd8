package io.lodestone.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code lodestone ctl} as a process, started by the launcher: arguments, input, signals, exit
 * codes and a real terminal.
 */
@Tag("slow")
@Tag("jdk")
final class CtlCommandTest {
  @TempDir static Path folder;
  @AutoClose private static EtcdCluster etcd;

  @BeforeAll
  static void install() throws Exception {
    InstalledLauncher.in(folder);
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder)
            .flags("--unsafe-no-fsync", "--bcrypt-cost=4")
            .start();
    try (WrittenBackup backup =
        new WrittenBackup(folder.resolve("backups"), Duration.ofMinutes(1))) {
      backup.put("/app/limit", ByteString.copyFromUtf8("old"));
      backup.put(
          "/registry/configmaps/shop/web",
          WrittenBackup.stored(
              "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'web','namespace':'shop'},'data':{'color':'red'}}"));
      backup.commit();
      backup.put("/app/limit", ByteString.copyFromUtf8("new"));
      backup.put("/app/later", ByteString.copyFromUtf8("zzz"));
      backup.commit();
    }
  }

  private static Process start(Path output, String... command) throws IOException {
    ProcessBuilder program =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    program
        .environment()
        .keySet()
        .removeIf(name -> name.matches("LC_.*|LANG|XDG_.*|MALLOC_.*|LODESTONE_.*"));
    program
        .environment()
        .putAll(
            Map.of(
                "ETCDCTL_ENDPOINTS",
                etcd.endpoints().get(0),
                "HOME",
                folder.toString(),
                "TERM",
                "xterm",
                "JAVA_HOME",
                System.getProperty("java.home")));
    return program.start();
  }

  private static String bash(String script) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    Process process =
        start(
            output,
            "bash",
            "-c",
            "shopt -s expand_aliases; alias etcdctl='./lodestone ctl'\n" + script);
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("%s ends", script).isTrue();
      return Files.readString(output, ISO_8859_1);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Test
  void bytesOfArgumentsAndInputArriveAsTheyAre() throws Exception {
    assertThat(bash("printf 'v\\0\\376' | etcdctl put $'k\\xff\\xc3\\xa4' -wsimple"))
        .isEqualTo("OK\n");
    assertThat(etcd.etcdctl("get", "k", "--prefix", "--hex").lines())
        .containsExactly("\\x6b\\xff\\xc3\\xa4", "\\x76\\x00\\xfe");
  }

  @Test
  void aProgramUnderALockGetsTheCallersUmaskAndVariablesAndGivesItsExitCode() throws Exception {
    assertThat(
            bash(
                "umask 022; etcdctl lock l -- sh -c 'umask; env | grep -E \"^(LC_ALL|MALLOC|ROCKSDB|LODESTONE)\"; exit 7'; echo $?"))
        .isEqualTo("0022\nError: exit status 7\n7\n");
  }

  @Test
  void aSignalReleasesALock() throws Exception {
    assertThat(
            bash(
                "etcdctl lock s >held & until [ -s held ]; do sleep 0.05; done; kill $!; wait $!; echo $?"))
        .isEqualTo("0\n");
    assertThat(etcd.etcdctl("get", "s/", "--prefix")).isBlank();
  }

  @Test
  void withoutATerminalItPrintsItsHelpAndReadsNothing() throws Exception {
    assertThat(bash("etcdctl; echo $?")).startsWith("Usage: lodestone ctl").endsWith("\n0\n");
  }

  @Test
  void theShellRunsInATerminalAndShowsAnyMomentOfABackup() throws Exception {
    etcd.etcdctl("put", "/app/limit", "live");
    Path screen = folder.resolve("screen");
    // This terminal has no size, like that of a container which has just been started.
    Process terminal =
        start(
            screen,
            "env",
            "--default-signal=INT", // A shell's background jobs inherit an ignored SIGINT.
            "script",
            "-qfec",
            "exec ./lodestone ctl --user ann --repository " + folder.resolve("backups"),
            "/dev/null");
    try (Writer keys = terminal.outputWriter(UTF_8)) {
      Typist typist = new Typist(keys, screen);
      typist.type("", "Password: ");
      typist.type("unseen\n", "ctl> ");
      typist.type("get /app/li\t\n", "live\r");
      typist.type("at 2026-03-02 06:00:30 UTC\n", "ctl @3> ");
      typist.type("get /app/\t\n", "old\r");
      typist.type("get /app/ --prefix --at 5 --sort-by=value --order=descend --limit=1\n", "zzz\r");
      typist.type("cd /reg\tc\t\t\n", "/registry/configmaps/shop/ @3> ");
      typist.type("get web\n", "  color: red");
      typist.type("del web\n", "not for a past moment");
      typist.type("at now\nlock t\n", "t/");
      typist.type("\003", "shop/> ");
      typist.type("\004", "");
      assertThat(terminal.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(terminal.exitValue()).isZero();
      assertThat(screen).content().doesNotContain("unseen");
    } finally {
      terminal.descendants().forEach(ProcessHandle::destroyForcibly);
      terminal.destroyForcibly();
    }
  }

  private record Typist(Writer keys, Path screen) {
    void type(String typed, String expected) throws IOException {
      int seen = Files.readString(screen, ISO_8859_1).length();
      keys.write(typed);
      keys.flush();
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () ->
                  assertThat(
                          Files.readString(screen, ISO_8859_1)
                              .substring(typed.isEmpty() ? 0 : seen))
                      .contains(expected));
    }
  }
}
