package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.cli.RunningAgent;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster comes back under its id with another history, and passes its old revision unseen. */
@Tag("slow")
@Tag("ci")
final class RestoredSourceTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"put b 2, false", "del a, true", "del b, false"})
  void itsBackupGoesOnInANewLineage(String lastWrite, boolean agentLivesOn) throws Exception {
    String repository = folder.resolve("repository").toString();
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    try (EtcdCluster old = plan.start();
        RunningAgent first =
            new RunningAgent(folder.resolve("agent.log"), old.endpoints(), repository)) {
      first.awaitDurable(1);
      write(old, "put a 1", "put b 1", lastWrite);
      first.awaitDurable(4);
      first.signal(agentLivesOn ? "STOP" : "TERM");
      if (!agentLivesOn) {
        assertThat(first.awaitEnd(60)).isZero();
      }
      old.member(0).kill();
      DurableFiles.deleteTree(plan.dataDir(plan.peerUrls().keySet().iterator().next()));

      try (EtcdCluster restored = plan.start()) {
        write(restored, "put a 1", "put c 1", "put d 1", "put e 1");
        if (agentLivesOn) {
          first.signal("CONT");
          first.awaitDurable(5);
        } else {
          Cli.Outcome run =
              Cli.run(
                  Cli.words(
                      "backup run --until-caught-up --output json --endpoints",
                      restored.member(0).endpoint(),
                      "--repository",
                      repository));
          assertThat(run.exitCode()).isEqualTo(3);
          assertThat(run.err()).contains("the cluster has lost data");
          assertThat(run.json().path("lineage").asText()).endsWith("-2");
        }
      }
    }

    assertThat(
            Cli.run("backup", "get", "--prefix", "", "--keys-only", "--repository", repository)
                .out()
                .lines())
        .containsExactly("a", "c", "d", "e");
  }

  private static void write(EtcdCluster cluster, String... commands) throws Exception {
    for (String command : commands) {
      cluster.etcdctl(command.split(" ", -1));
    }
  }
}
