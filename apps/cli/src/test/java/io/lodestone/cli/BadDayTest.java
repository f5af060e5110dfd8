package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands on the day on which a backup turns out to be damaged, or a cluster comes back empty.
 */
final class BadDayTest {

  @TempDir Path folder;

  private EtcdCluster.Plan plan;
  private int files;

  @BeforeEach
  void plan() throws Exception {
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private Cli.Outcome run(String line, String... more) {
    return Cli.run(Cli.words(line + " --repository " + repository(), more));
  }

  /** Writes keys, and backs them up. */
  private Cli.Outcome backUp(EtcdCluster cluster, String... keys) throws Exception {
    for (String key : keys) {
      cluster.etcdctl("put", key, "value");
    }
    return run("backup run --until-caught-up --endpoints " + cluster.member(0).endpoint())
        .succeeded();
  }

  private Cli.Outcome restore(String... options) {
    return run("restore --output json --output-file " + folder.resolve(++files + ".db"), options);
  }

  private JsonNode describe() throws IOException {
    return run("backup describe --output json").succeeded().json();
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> all = Files.walk(Path.of(repository()))) {
      return all.filter(file -> file.getParent().endsWith("log")).sorted().toList();
    }
  }

  private static void flipLastByte(Path object) throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length - 1] ^= 1;
    Files.delete(object);
    Files.write(object, bytes);
  }

  @Test
  void aDamagedEndIsNamedWithWhatCanBeHadAndBackupsGoOn() throws Exception {
    try (EtcdCluster cluster = plan.start()) {
      backUp(cluster, "a");
      backUp(cluster, "b");
      run("restore drill").succeeded();
      backUp(cluster, "c");
      flipLastByte(Iterables.getLast(entries()));

      Cli.Outcome refused = restore();
      assertThat(refused.exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(refused.err()).contains("can be restored is 3", "--at 3");
      assertThat(restore("--at", "3").succeeded().json().path("revision").asLong()).isEqualTo(3);
      assertThat(run("restore drill").exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(describe().path("fine").asBoolean()).isFalse();
      assertThat(describe().path("lastRevision").asLong()).isEqualTo(3);
      assertThat(run("inspect backup --endpoints " + cluster.member(0).endpoint()).out())
          .contains("PROBLEM", "needs a damaged object");

      backUp(cluster, "d");

      assertThat(restore().succeeded().json().path("rows").asLong()).isEqualTo(4);
      assertThat(describe().path("fine").asBoolean()).isTrue();
      assertThat(describe().findValuesAsText("kind")).containsExactly("restarted");
    }
  }

  @Test
  void aDamagedBaseIsAvoidedByTheOneBeforeItOrByTheSecondRepository() throws Exception {
    try (EtcdCluster cluster = plan.start()) {
      backUp(cluster, "a");
      Path firstBase = entries().get(1);
      backUp(cluster, "b");
      run("backup snapshot --endpoints " + cluster.member(0).endpoint()).succeeded();
      Path secondBase = Iterables.getLast(entries());
      backUp(cluster, "c");
      Path copy = folder.resolve("copy");
      Cli.run("backup", "copy", "--from", repository(), "--to", copy.toString()).succeeded();
      Path moved = Files.move(copy, folder.resolve("moved"));
      flipLastByte(secondBase);

      Cli.Outcome byOlderBase = restore().succeeded();
      assertThat(byOlderBase.json().path("rows").asLong()).isEqualTo(3);
      assertThat(byOlderBase.err()).contains("warning: ", "is read from the base at revision 2");
      assertThat(run("backup get a").succeeded().out()).contains("value");

      assertThat(run("backup expire", "--keep", "1 bases").exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(firstBase).exists();

      flipLastByte(firstBase);
      assertThat(restore().exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(
              restore("--second-repository", moved.toString())
                  .succeeded()
                  .json()
                  .path("rows")
                  .asLong())
          .isEqualTo(3);
      Files.move(moved, copy);
      assertThat(restore().succeeded().err()).contains("from the second repository file:" + copy);
    }
  }

  @Test
  void theDataOfAClusterThatCameBackEmptyAreFoundAndItsRestoreIsTheSuccessor() throws Exception {
    Instant before;
    try (EtcdCluster lost = plan.start()) {
      backUp(lost, "shelf/1");
      backUp(lost, "shelf/2", "shelf/3", "shelf/4");
      before = Instant.now();
      lost.member(0).kill();
      DurableFiles.deleteTree(lost.member(0).dataDir());
    }
    String old = describe().path("lineage").asText();
    Path dataDir;
    try (EtcdCluster empty = plan.start()) {
      empty.etcdctl("put", "session", "value");
      assertThat(
              run("backup run --until-caught-up --endpoints " + empty.member(0).endpoint())
                  .exitCode())
          .isEqualTo(3);
      dataDir = empty.member(0).dataDir();

      Cli.Outcome asked = restore();
      assertThat(asked.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(asked.err())
          .contains(
              "its revision fell from 5 to 2",
              "lineages: " + old + " (revisions 1 to 5",
              "choose with --lineage",
              "4 keys");
      assertThat(restore("--to-time", before.toString()).succeeded().json().path("rows").asLong())
          .isEqualTo(4);
      assertThat(run("backup history shelf/1").err())
          .contains("the others are " + old, "--lineage");
      assertThat(run("backup history session").succeeded().err()).contains("the others are " + old);
      assertThat(run("backup get shelf/1 --at " + before).succeeded().out()).contains("value");
      assertThat(run("inspect backup --endpoints " + empty.member(0).endpoint()).exitCode())
          .isEqualTo(ExitCodes.DAMAGE);
      assertThat(restore("--to-time", Instant.now().plusSeconds(7200).toString()).err())
          .contains("is in the future");
    }
    String emptyLineage = describe().path("lineage").asText();

    DurableFiles.deleteTree(dataDir);
    Map.Entry<String, String> member = Iterables.getOnlyElement(plan.peerUrls().entrySet());
    Cli.Outcome restored =
        run(
                "restore --to-revision 4 --bump-revision 0 --initial-cluster-token restored --name "
                    + member.getKey(),
                "--initial-cluster",
                member.getKey() + "=" + member.getValue(),
                "--data-dir",
                dataDir.toString())
            .succeeded();
    assertThat(restored.err())
        .contains("etcd --name " + member.getKey() + " --data-dir " + dataDir);
    try (EtcdCluster successor = plan.start()) {
      backUp(successor, "later");
    }

    assertThat(restore().succeeded().json().path("rows").asLong()).isEqualTo(4);
    assertThat(run("backup get later").succeeded().errBesidesLag()).isEmpty();
    assertThat(describe().path("fine").asBoolean()).isTrue();

    Cli.Outcome unconfirmed = run("backup drop --lineage " + emptyLineage);
    assertThat(unconfirmed.exitCode()).isEqualTo(1);
    assertThat(unconfirmed.err()).contains("pass --yes");
    assertThat(run("backup list").out()).contains(emptyLineage);
    run("backup drop --yes --lineage " + emptyLineage).succeeded();
    assertThat(run("backup list").out()).doesNotContain(emptyLineage).contains(old);
  }
}
