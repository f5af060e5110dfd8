package io.lodestone.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shell, typed into through a terminal. */
final class ShellTest {
  @TempDir static Path data;
  @AutoClose private static EtcdCluster etcd;

  @TempDir Path home;

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), data)
            .flags("--unsafe-no-fsync", "--bcrypt-cost=4")
            .start();
    try (RunningCtl writes = RunningCtl.start(data, etcd.endpoints(), "shell")) {
      writes.type(
          """
          put /app/config/limit 5
          put /app/config/level debug
          put /app/readme 'a\\b'
          put "/odd/it's \\x1b[31m\\xff" \\x1b]0;title\\x07\\nnext\\u009b
          put plain 1
          """);
      assertThat(writes.exitCode()).as(writes.output()).isZero();
    }
  }

  private RunningCtl open(int columns) throws IOException {
    RunningCtl shell =
        new RunningCtl(home, columns, List.of("--endpoints", etcd.endpoints().get(0)));
    shell.expect("ctl> ");
    return shell;
  }

  @Test
  void keysAreRelativeToTheFolder() throws Exception {
    try (RunningCtl shell = open(80)) {
      shell.type("ls\n").expect("/      plain\n");
      shell.type("cd /app\n").expect("ctl /app/> ");
      shell.type("ls\n").expect("config/  readme\n");
      shell.type("cd config\nget limit\n").expect("/app/config/limit\n", "5\n");
      shell.type("get ../readme\n").expect("/app/readme\n", "a\\\\b\n");
      shell.type("get '' --prefix --count-only\n").expect("2\n");
      shell.type("cd nothing\n").expect("Error: no key begins with /app/config/nothing/");
      shell.type("ls -l --limit 1\n").expect("| level |", "these are the first 1");
      shell.type("cd ..\npwd\n").expect("/app/\n");
      shell.type("cd\nget plain\n").expect("plain\n", "1\n");
      assertThat(shell.type("\004").exitCode()).isZero();
    }
  }

  @Test
  void commandsFlagsAndKeysComplete() throws Exception {
    try (RunningCtl shell = open(80)) {
      shell.type("ge\t/a\tc\tli\t--print-v\t\n").expect("--print-value-only", "5\n");
      shell.type("get /app/config/l\t").expect("level", "limit");
      shell.type("\025memb\tli\t\n").expect("started");
    }
  }

  @Test
  void oddKeysCompleteAndNeverReachTheTerminalRaw() throws Exception {
    try (RunningCtl shell = open(200)) {
      shell
          .type("get /odd/\t\n")
          .expect("/odd/it's \\x1b[31m\\xff\n", "\\x1b]0;title\\x07\\nnext\\u009b\n");
      for (String line :
          List.of(
              "ls /odd",
              "get /odd/ --prefix -w protobuf",
              "role add r\\x1b[31m",
              "role list",
              "role get \\x1b[31m\\x07",
              "x\\x1b[31m",
              "get -\\x1b[31m",
              "lock l printf '\\033[31m\\a'")) {
        shell.type(line + "\nversion\n").expect("API version");
      }
      assertThat(shell.output()).doesNotContain("\033[31m", "\007", "\u009b", "\033]0");
    }
  }

  @Test
  void tablesFitTheTerminal() throws Exception {
    try (RunningCtl wide = open(200);
        RunningCtl narrow = open(30)) {
      wide.type("endpoint status\n").expect("| IS LEADER |");
      narrow.type("endpoint status\n").expect("ENDPOINT  ");
      assertThat(narrow.expect("IS LEADER           true\n", "ERRORS").lines())
          .allMatch(line -> line.length() <= 30);
    }
  }

  @Test
  void watchesPrintWhileOtherCommandsRun() throws Exception {
    try (RunningCtl shell = open(80)) {
      shell.type("watch /w/ --prefix\n").expect("watch 1 is running");
      etcd.etcdctl("put", "/w/a", "from outside");
      shell.expect("PUT\n/w/a\nfrom outside\n");
      shell.type("del /w/a\n").expect("DELETE\n/w/a\n");
      shell.type("watches\n").expect("1  /w/\n");
      shell.type("unwatch 1\nput /w/b 1\ndel /w/b\nunwatch 1\n");
      assertThat(shell.expect("there is no watch 1")).doesNotContain("PUT");
    }
  }

  @Test
  void controlCStopsACommandAndNotTheShell() throws Exception {
    try (RunningCtl shell = open(80)) {
      shell.type("lock held\n").expect("held/");
      shell.type("\003").expect("ctl> ");
      assertThat(etcd.etcdctl("get", "held/", "--prefix")).isBlank();
      shell.type("lock held yes endless\n").expect("endless\nendless\n");
      shell.type("\003").expect("ctl> ");
      shell.type("put typed\n").expect("... ");
      shell.type("half\n").expect("... ");
      shell.type("\003").expect("ctl> ");
      assertThat(etcd.etcdctl("get", "typed")).isBlank();
      shell.type("txn\n\nget plain\n\n\n").expect("SUCCESS", "plain\n");
    }
  }

  @Test
  void theHistoryOutlastsTheShellButHasNoSecrets() throws Exception {
    try (RunningCtl shell = open(200)) {
      shell.type(
          "get plain\nuser add a:secret1\nu a b --new-user-password secret2\nusr add c:secret3\nget a --user=x --password secret4\nuser passwd a secret5\n");
      shell
          .type("get a --repository minio://id:secret6@host/bucket\nuser add d\n")
          .expect("Password of d: ");
      shell.type("secret7\n").expect("again");
      assertThat(shell.type("secret7\n").expect("User d created", "ctl> "))
          .doesNotContain("secret7");
      shell.type("\020\020\n").expect("plain\n", "1\n"); // two lines back
      shell.type("put /app/readme --ignore-value secret8\ngte secret9\nexit\n");
      assertThat(shell.exitCode()).isZero();
    }
    Path file = home.resolve(".local/state/lodestone/ctl-history");
    assertThat(file).hasContent("get plain\nuser add d\nget plain\nexit\n");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    try (RunningCtl shell = open(200)) {
      shell.type("\020\020\n").expect("plain\n", "1\n");
    }
  }

  @Test
  void objectsOfKubernetesAreYamlAndSecretsAreMasked() throws Exception {
    String json =
        "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"db\",\"namespace\":\"shop\"},\"data\":{\"password\":\"c2VjcmV0\"}}";
    ByteString stored =
        new StorageCodec(EncryptionConfiguration.NONE)
            .encode(JsonTrees.objectAt(JsonTrees.parse(ByteString.copyFromUtf8(json))));
    try (RunningCtl shell = open(2000)) {
      shell.type("put /registry/secrets/shop/db " + KeyText.hex(stored) + "\n").expect("OK\n");
      shell
          .type("get /registry/secrets/shop/db\n")
          .expect("apiVersion: v1\ndata:\n  password: <masked>\nkind: Secret\n", "resourceVersion");
      shell.type("get /registry/secrets/shop/db --show-secrets\n").expect("  password: c2VjcmV0\n");
      shell.type("get /registry/secrets/shop/db --raw\n").expect("k8s\\x00");
    }
  }

  @Test
  void aValueOfAMegabyteIsTakenInTime() throws Exception {
    try (RunningCtl shell = RunningCtl.start(home, etcd.endpoints(), "shell")) {
      shell.type("put /large/value " + "x".repeat(1_000_000) + "\n").expect("OK\n");
    }
  }

  @Test
  void withoutATerminalItFailsAsItsLastCommand() throws Exception {
    try (RunningCtl shell = RunningCtl.start(home, etcd.endpoints(), "shell")) {
      assertThat(shell.type("# a comment\nget 'open\nls /app\nget\n\n").exitCode()).isEqualTo(128);
      assertThat(shell.output())
          .isEqualTo(
              "Error: a quote ' is not closed\nconfig/\nreadme\nError: get takes KEY [RANGE_END]\n");
    }
    assertThat(home).isEmptyDirectory();
  }
}
