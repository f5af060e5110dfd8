package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.cli.Cli;
import io.lodestone.cli.Restored;
import io.lodestone.cli.SourceSampler;
import io.lodestone.cli.SourceSampler.Sample;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second repository, which is restored when the first one is gone. */
final class CopyCommandTest {
  @TempDir Path folder;

  @Test
  void theCopyIsRestoredIntoEtcdAsTheFirstOneWouldBe() throws Exception {
    String first = "file:" + folder.resolve("first");
    String copy = "file:" + folder.resolve("copy");
    EtcdRelease release = EtcdRelease.of("3.5");
    Sample expected;
    try (EtcdCluster source = EtcdCluster.of(release, folder.resolve("source")).start()) {
      String endpoint = source.member(0).endpoint();
      write(source, 1);
      capture(endpoint, first);
      JsonNode begun = Cli.report("backup", "copy", "--from", first, "--to", copy).get("lineages");
      assertThat(begun).hasSize(1);
      assertThat(begun.get(0).path("objects").asLong()).isPositive();
      write(source, 2);
      capture(endpoint, first);
      Cli.Outcome unused = Cli.run("backup", "compact", "--repository", first);
      expected = SourceSampler.sample(source.channel(0), 0);
    }
    JsonNode done =
        Cli.report("backup", "copy", "--from", first, "--to", copy, "--parallel", "2")
            .get("lineages")
            .get(0);
    assertThat(done.path("revision").asLong()).isEqualTo(expected.revision());
    JsonNode again = Cli.report("backup", "copy", "--from", first, "--to", copy, "--all");
    assertThat(again.get("lineages").get(0).path("objects").asLong()).isZero();
    assertThat(Cli.run("backup", "verify", "--repository", copy).exitCode()).isZero();
    try (Restored restored =
        Restored.start(release, folder.resolve("restored"), "--repository", copy)) {
      assertThat(SourceSampler.sample(restored.cluster().channel(0), expected.revision()))
          .isEqualTo(expected);
    }
  }

  @Test
  void refusesRepositoryOfAnotherClusterThatIsEncryptedOtherwise() throws Exception {
    String encrypted = snapshotOfNewCluster("a", "--keyset", newKeyset("a"));
    String otherKey = snapshotOfNewCluster("b", "--keyset", newKeyset("b"));
    String plain = snapshotOfNewCluster("c");

    assertCopyChangesNothing(encrypted, otherKey, "has the backup of another cluster");
    assertCopyChangesNothing(encrypted, plain, "has the backup of another cluster");
    assertCopyChangesNothing(plain, encrypted, "has the backup of another cluster");
  }

  @Test
  void sharesCopyBetweenClustersWithOneKeyset() throws Exception {
    String keyset = newKeyset("shared");
    String copy = folder.resolve("copy").toString();

    for (String name : List.of("a", "b")) {
      String original = snapshotOfNewCluster(name, "--keyset", keyset);
      JsonNode unused = Cli.report("backup", "copy", "--from", original, "--to", copy);
    }

    JsonNode verified = Cli.report("backup", "verify", "--repository", copy, "--keyset", keyset);
    assertThat(verified.path("intact").asBoolean()).isTrue();
    assertThat(Path.of(copy, "lineages").toFile().list()).hasSize(2);
  }

  @Test
  void changesNothingIfLineageOfSameNameIsNoCopy() throws Exception {
    String encrypted = folder.resolve("encrypted").toString();
    String plain = folder.resolve("plain").toString();
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      snapshot(etcd, encrypted, "--keyset", newKeyset("a"));
      snapshot(etcd, plain);
    }

    assertCopyChangesNothing(encrypted, plain, "is not a copy of");
  }

  private String newKeyset(String name) throws IOException {
    String file = folder.resolve(name + ".json").toString();
    JsonNode unused = Cli.report("backup", "keygen", "--file", file);
    return file;
  }

  private String snapshotOfNewCluster(String name, String... options) throws Exception {
    String repository = folder.resolve(name + "-backup").toString();
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).start()) {
      snapshot(etcd, repository, options);
    }
    return repository;
  }

  private static void snapshot(EtcdCluster etcd, String repository, String... options)
      throws IOException {
    String command =
        "backup snapshot --endpoints " + etcd.member(0).endpoint() + " --repository " + repository;
    JsonNode unused = Cli.report(Cli.words(command, options));
  }

  private static void assertCopyChangesNothing(String from, String to, String error)
      throws IOException {
    Map<Path, ByteString> before = files(to);

    Cli.Outcome refused = Cli.run("backup", "copy", "--all", "--from", from, "--to", to);

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains(error);
    assertThat(files(to)).isEqualTo(before);
  }

  private static Map<Path, ByteString> files(String repository) throws IOException {
    Map<Path, ByteString> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(Path.of(repository))) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(file, ByteString.copyFrom(Files.readAllBytes(file)));
      }
    }
    return files;
  }

  private static void write(EtcdCluster source, int round) throws Exception {
    for (int i = 0; i < 10; i++) {
      source.etcdctl("put", "key-" + i, "round " + round);
    }
  }

  private static void capture(String endpoint, String repository) throws Exception {
    JsonNode unused =
        Cli.report(
            "backup",
            "run",
            "--until-caught-up",
            "--endpoints",
            endpoint,
            "--repository",
            repository);
  }

  @Test
  void whatIsNoRepositoryOrNoNumberIsToldAndNothingIsMade() throws Exception {
    Path copy = folder.resolve("copy");
    Cli.Outcome none =
        Cli.run(
            "backup", "copy", "--from", folder.resolve("none").toString(), "--to", copy.toString());
    assertThat(none.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(none.err()).contains("there is no backup repository at");
    assertThat(copy).doesNotExist();
    Cli.Outcome many = Cli.run("backup", "copy", "--from", "a", "--to", "b", "--parallel", "99");
    assertThat(many.exitCode()).isEqualTo(2);
    assertThat(many.err()).contains("--parallel 99 is not between 1 and 32");
  }
}
