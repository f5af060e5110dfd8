package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A prefix was deleted and is brought back out of a repository. */
@Tag("slow")
final class RestoreKeysCommandTest {
  @TempDir Path folder;

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void aDeletedPrefixComesBackAtTheRevisionBefore(String minor) throws Exception {
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of(minor), folder.resolve("etcd")).start()) {
      for (String key : List.of("/app/a", "/app/b", "/other")) {
        cluster.etcdctl("put", key, "first");
      }
      String repository = folder.resolve("repository").toString();
      String endpoint = cluster.endpoints().get(0);
      backUp(endpoint, repository);
      cluster.etcdctl("put", "/app/a", "second");
      cluster.etcdctl("del", "--prefix", "/");
      cluster.etcdctl("put", "/app/b", "newer");
      backUp(endpoint, repository);

      String[] restore = {
        "restore",
        "keys",
        "--repository",
        repository,
        "--to-revision",
        "5",
        "--prefix",
        "/app/",
        "--endpoints",
        endpoint,
        "--spool-dir",
        folder.resolve("spool").toString()
      };
      JsonNode plan = Cli.report(with(restore, "--dry-run"));
      assertThat(plan.path("dryRun").asBoolean()).isTrue();
      assertThat(plan.path("created").asInt()).isEqualTo(1);
      assertThat(plan.path("keptNewer").asInt()).isEqualTo(1);
      assertThat(plan.path("differences").get(0).path("key").asText()).isEqualTo("/app/a");
      assertThat(cluster.etcdctl("get", "--prefix", "/")).isEqualTo("/app/b\nnewer\n");

      assertThat(Cli.run(with(restore, "--dry-run", "--overwrite")).succeeded().out())
          .contains("/app/a  would be created\n", "/app/b  would be overwritten\n");
      Cli.Outcome kept = Cli.run(restore);
      assertThat(kept.exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(kept.err()).contains("1 key kept with a newer value: /app/b", "--overwrite");
      assertThat(kept.out()).contains("/app/a  created\n", "/app/b  kept: it has another value");
      assertThat(cluster.etcdctl("get", "--prefix", "/"))
          .isEqualTo("/app/a\nsecond\n/app/b\nnewer\n");
      Cli.report(with(restore, "--overwrite", "--rename", "/app/=/old/"));
      assertThat(cluster.etcdctl("get", "--prefix", "/old/"))
          .isEqualTo("/old/a\nsecond\n/old/b\nfirst\n");
      assertThat(folder.resolve("spool")).isEmptyDirectory();
    }
  }

  /**
   * What is deleted but not compacted still takes room, which etcd notices with each batch that it
   * writes.
   */
  @Test
  void aClusterWithoutRoomKeepsWhatWasRestoredAndTheErrorSaysHowMuch() throws Exception {
    try (EtcdCluster cluster =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
                .flags(
                    "--quota-backend-bytes=" + (10 << 20),
                    "--backend-batch-limit=1",
                    "--unsafe-no-fsync")
                .start();
        EtcdConnection writer = EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)))) {
      ByteString value = ByteString.copyFrom(new byte[32 << 10]);
      for (int i = 0; i < 200; i++) {
        ByteString key = ByteString.copyFromUtf8("/app/" + i);
        writer.write(
            KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setValue(value).build());
      }
      Path snapshot = folder.resolve("snapshot.db");
      cluster.etcdctl("snapshot", "save", snapshot.toString());
      cluster.etcdctl("del", "--prefix", "/app/");

      Cli.Outcome outcome =
          Cli.run(
              "restore",
              "keys",
              "--from-snapshot-file",
              snapshot.toString(),
              "--prefix=/app/",
              "--endpoints",
              cluster.endpoints().get(0));
      int restored = cluster.etcdctl("get", "--prefix", "/app/", "--keys-only").split("\n+").length;
      assertThat(restored).isBetween(10, 190);
      assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(outcome.err())
          .contains(
              "stopped after " + restored + " keys; those already restored remain",
              "mvcc: database space exceeded",
              "disarm its NOSPACE alarm");
    }
  }

  private static void backUp(String endpoint, String repository) throws Exception {
    Cli.report(
        "backup", "run", "--until-caught-up", "--endpoints", endpoint, "--repository", repository);
  }

  private static String[] with(String[] command, String... more) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  @Test
  void selectingNothingIsWrongUsage() {
    Cli.Outcome outcome =
        Cli.run("restore", "keys", "--from-snapshot-file", folder.resolve("x.db").toString());

    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("no keys are selected");
  }
}
