package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Everyday failures are told in plain words, without class names or the texts of libraries. */
@Tag("slow")
final class FailureMessagesTest {
  @TempDir static Path folder;
  private static EtcdCluster etcd;
  private static String endpoint;

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
            .flags("--bcrypt-cost=4")
            .start();
    endpoint = etcd.endpoints().get(0);
    etcd.etcdctl("snapshot", "save", folder.resolve("snapshot.db").toString());
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("user", "add", "guest:secret");
    etcd.etcdctl("auth", "enable");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static void assertTold(String printed, String end) {
    assertThat(printed).doesNotContainPattern("Exception|\\bjava\\.|netty|UNAVAILABLE|Request ID");
    assertThat(printed.lines()).anyMatch(line -> line.startsWith("error: ") && line.endsWith(end));
    assertThat(printed.lines()).anyMatch(line -> line.startsWith("hint: "));
  }

  private static String errorOf(String line) {
    return Cli.run(Cli.words(line)).err();
  }

  /** Runs the program with a resolver that knows only this machine, and asks no name server. */
  private static String outputOfOwnProcess(
      Map<String, String> variables, String line, String... javaOptions) throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> command =
        JavaProgram.command(
            Lodestone.class,
            Lists.asList("-Djdk.net.hosts.file=" + hosts, javaOptions),
            Cli.words(line));
    try (ChildProcess program =
        ChildProcess.start(command, variables, Files.createTempFile(folder, "run", ".log"))) {
      assertThat(program.waitFor(60)).isEqualTo(1);
      return program.output();
    }
  }

  @Test
  void aRefusedConnection() throws IOException {
    assertTold(
        errorOf("reclaim --dry-run --endpoints 127.0.0.1:" + FreePorts.take()),
        "unreachable: connection refused");
  }

  @Test
  void anUnknownHostName() throws Exception {
    assertTold(
        outputOfOwnProcess(Map.of(), "reclaim --dry-run --endpoints etcd.invalid:2379"),
        "unreachable: unknown host name");
  }

  @Test
  void aWrongPassword() {
    assertTold(
        errorOf("reclaim --dry-run --user root --password wrong --endpoints " + endpoint),
        "invalid user ID or password");
  }

  @Test
  void aMissingFile() {
    Path missing = folder.resolve("missing.db");

    assertTold(
        errorOf(
            "restore --output-file "
                + folder.resolve("out.db")
                + " --from-snapshot-file "
                + missing),
        missing + ": no such file or directory");
  }

  @Test
  void aFullDisk() throws IOException {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 4)) {
      disk.fill();

      assertTold(
          errorOf(
              "restore --output-file "
                  + disk.root().resolve("out.db")
                  + " --from-snapshot-file "
                  + folder.resolve("snapshot.db")),
          "No space left on device");
    }
  }

  @Test
  void aMissingBucket() throws Exception {
    try (S3Server s3 =
        S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("s3")))) {
      Map<String, String> keys =
          Map.of(
              "AWS_ACCESS_KEY_ID",
              s3.accessKey(),
              "AWS_SECRET_ACCESS_KEY",
              s3.secretKey(),
              "AWS_EC2_METADATA_DISABLED",
              "true");
      String bucket =
          "s3://missing/prod?region=us-east-1&path-style=true&endpoint=" + s3.endpoint();

      assertTold(
          outputOfOwnProcess(keys, "backup list --repository " + bucket),
          "The specified bucket does not exist");
    }
  }

  private static String backUpAs(String user, String repository) {
    return "backup snapshot --no-encryption --password secret --user %s --endpoints %s --repository %s"
        .formatted(user, endpoint, folder.resolve(repository));
  }

  @Test
  void namesLoginOptionsIfPermissionIsDenied() {
    assertThat(errorOf(backUpAs("guest", "denied")))
        .contains("permission denied", "common name", "(--user and --password-file)");
  }

  /** Not even root can create files in /sys. */
  @Test
  void namesSpoolOptionIfTemporaryDirectoryIsNotWritable() throws Exception {
    assertThat(
            outputOfOwnProcess(
                Map.of(),
                backUpAs("root", "no-tmp"),
                "-Djava.io.tmpdir=/sys",
                "-Dlodestone.native=" + folder.resolve("native")))
        .containsPattern("hint: .*writable /sys .*\\(--spool-dir\\)");
  }

  @Test
  void namesOptionOfPathThatIsNotWritable() {
    assertThat(errorOf(backUpAs("root", "bad-spool") + " --spool-dir /sys/spool"))
        .containsPattern("hint: .*\\(--spool-dir\\)")
        .doesNotContain("temporary files");
  }

  @Test
  void saysWhatToDoWithDeadMemberBeforeMove() {
    List<Integer> free = FreePorts.take(3);
    String plan =
        "migrate plan --by-members --user root --password secret --endpoints %s,127.0.0.1:%s"
            + " --to-endpoints 127.0.0.1:%s --to-initial-cluster new=http://127.0.0.1:%s --dir %s";

    assertThat(
            errorOf(
                plan.formatted(
                    endpoint, free.get(0), free.get(1), free.get(2), folder.resolve("move"))))
        .contains("127.0.0.1:" + free.get(0), "gone for good", "lodestone ctl member remove ID");
  }
}
