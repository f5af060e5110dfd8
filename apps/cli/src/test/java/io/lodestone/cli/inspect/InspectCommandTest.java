package io.lodestone.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.cli.Cli;
import io.lodestone.cli.TestUsers;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.inspections.InspectionRecords;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster and its backups, inspected from the command line. */
@Tag("slow")
final class InspectCommandTest {
  private static final String THING =
      "{\"apiVersion\": \"example.org/v1\", \"kind\": \"Thing\", \"metadata\": {\"namespace\": \"shop\"}}";

  @TempDir Path folder;

  private Cli.Outcome inspect(EtcdCluster cluster, String... more) {
    List<String> command = new ArrayList<>(List.of("inspect", "--output", "json"));
    command.addAll(List.of(more));
    if (!command.contains("--endpoints")) {
      command.addAll(List.of("--endpoints", cluster.endpoints().get(0)));
    }
    return Cli.run(command.toArray(String[]::new));
  }

  private static List<String> seen(JsonNode report, String inspection) {
    return StreamSupport.stream(report.path("observations").spliterator(), false)
        .filter(line -> line.path("inspection").asText().equals(inspection))
        .map(
            line ->
                line.path("verdict").asText()
                    + " "
                    + line.path("subject").asText()
                    + ": "
                    + line.path("seen").asText())
        .toList();
  }

  /** In a process of its own, since this one has done it all before. */
  @Test
  void thatTheCommandHasJustStartedIsNotTheFaultOfAMember() throws Exception {
    Path told = folder.resolve("told");
    try (EtcdCluster cluster =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        ChildProcess program =
            Cli.start(told, "inspect", "--endpoints", cluster.endpoints().get(0))) {
      assertThat(program.waitFor(60)).isZero();
    }
    assertThat(told).content().contains("leads").doesNotContain("responds slowly");
  }

  @Test
  void aClusterWithAndWithoutABackup() throws Exception {
    String repository = folder.resolve("repository").toString();
    try (EtcdCluster cluster =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdCluster other =
            EtcdCluster.of(EtcdRelease.of("3.4"), folder.resolve("other")).token("b").start()) {
      Cli.report(
          "backup",
          "snapshot",
          "--endpoints",
          cluster.endpoints().get(0),
          "--repository",
          repository);
      for (int i = 0; i < 4; i++) {
        cluster.etcdctl("put", "hot/key", "value" + i);
      }
      cluster.etcdctl("put", "other/key", "value");
      cluster.etcdctl("put", "/registry/example.org/things/shop/one", THING);
      putDeployment(cluster);
      Cli.report(
          "backup",
          "run",
          "--until-caught-up",
          "--endpoints",
          cluster.endpoints().get(0),
          "--repository",
          repository);

      Cli.Outcome all = inspect(cluster, "--repository", repository);
      assertThat(all.exitCode()).as(all.out() + all.err()).isZero();
      assertThat(seen(all.json(), "health")).hasSize(2);
      assertThat(seen(all.json(), "requests"))
          .contains("FINE key hot/key: " + 4 + " writes, " + bytes(all.json(), "key hot/key"))
          .anyMatch(line -> line.startsWith("FINE prefix hot/: 4 writes"));
      assertThat(seen(all.json(), "backup"))
          .anyMatch(line -> line.startsWith("FINE") && line.contains("complete up to revision 8"))
          .anyMatch(line -> line.startsWith("WARNING") && line.contains("no drill has proved"));

      assertThat(seen(all.json(), "keys"))
          .contains("FINE prefix hot/: 1 key, " + ("hot/key".length() + "value3".length()) + " B")
          .anyMatch(line -> line.startsWith("FINE cluster: 4 keys, "))
          .anyMatch(line -> line.startsWith("FINE objects example.org/v1 Thing in shop: 1 key, "))
          .anyMatch(line -> line.startsWith("FINE objects apps/v1 Deployment in web: 1 key, "));

      Cli.Outcome stale =
          inspect(cluster, "backup", "--repository", repository, "--max-backup-age", "1ms");
      assertThat(stale.exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(seen(stale.json(), "health")).isEmpty();

      Cli.Outcome none = inspect(other, "backup", "--repository", repository);
      assertThat(none.exitCode()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(none.out()).contains("has no backup of it");
    }
  }

  /** Each failure is one line; whatever still answers is described beside it. */
  @Test
  void whatIsLeftOfAClusterAndItsBackupsIsShown() throws Exception {
    Path repository = folder.resolve("repository");
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start()) {
      String all = String.join(",", cluster.endpoints());
      cluster.etcdctl("put", "key", "value");
      Cli.report("backup", "snapshot", "--endpoints", all, "--repository", "" + repository);
      Path away = Files.move(repository, folder.resolve("away"));

      Cli.Outcome noStore = inspect(cluster, "--endpoints", all, "--repository", "" + repository);
      assertThat(noStore.exitCode()).as(noStore.err()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(seen(noStore.json(), "backup"))
          .singleElement()
          .satisfies(line -> assertThat(line).startsWith("PROBLEM repository: "));
      assertThat(seen(noStore.json(), "consistency"))
          .hasSize(2)
          .allMatch(line -> line.startsWith("FINE"));

      Files.move(away, repository);
      cluster.member(1).kill();
      cluster.member(2).kill();
      Cli.Outcome noQuorum = inspect(cluster, "--endpoints", all, "--repository", "" + repository);
      assertThat(noQuorum.exitCode()).as(noQuorum.err()).isEqualTo(ExitCodes.DAMAGE);
      String living = cluster.endpoints().get(0);
      assertThat(seen(noQuorum.json(), "health")).anyMatch(line -> line.contains(living));
      assertThat(seen(noQuorum.json(), "alarms"))
          .anyMatch(line -> line.startsWith("FINE http://" + living))
          .anyMatch(line -> line.startsWith("PROBLEM alarms of the cluster"));
      assertThat(seen(noQuorum.json(), "backup")).anyMatch(line -> line.contains("complete up to"));

      cluster.member(0).kill();
      Cli.Outcome nothing = inspect(cluster, "--endpoints", all, "--repository", "" + repository);
      assertThat(nothing.exitCode()).as(nothing.err()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(seen(nothing.json(), "health")).hasSize(4);
      assertThat(seen(nothing.json(), "backup")).anyMatch(line -> line.contains("complete up to"));
      assertThat(seen(nothing.json(), "keys")).isNotEmpty();
    }
  }

  @Test
  void whatCannotBeLookedAtIsWrongUsage() {
    Cli.Outcome unknown = Cli.run("inspect", "bakcup", "--endpoints", "127.0.0.1:1");
    assertThat(unknown.exitCode()).isEqualTo(2);
    assertThat(unknown.err()).contains("unknown inspection 'bakcup'", "backup, requests");
    Cli.Outcome nowhere = Cli.run("inspect", "health", "backup", "--endpoints", "127.0.0.1:1");
    assertThat(nowhere.exitCode()).isEqualTo(2);
    assertThat(nowhere.err()).contains("the 'backup' inspection needs --repository");
    Cli.Outcome unused =
        Cli.run("inspect", "health", "--prefix", "a", "--endpoints", "127.0.0.1:1");
    assertThat(unused.exitCode()).isEqualTo(2);
    assertThat(unused.err()).contains("--prefix applies to a running cluster");
  }

  @Test
  void keysAndRequestsReadTheClusterIfTheyAreNamed() throws Exception {
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.4"), folder.resolve("etcd")).start()) {
      cluster.etcdctl("put", "a/large", "0123456789");
      cluster.etcdctl("put", "b/\u001b", "1");

      JsonNode live =
          inspect(cluster, "keys", "requests", "--watch-time", "200ms").succeeded().json();

      assertThat(seen(live, "keys"))
          .containsExactly(
              "FINE cluster: 2 keys, 21 B at revision 3",
              "FINE prefix a/: 1 key, 17 B",
              "FINE prefix b/: 1 key, 4 B",
              "FINE key a/large: 17 B",
              "FINE key b/\\x1b: 4 B");
      assertThat(seen(live, "requests")).containsExactly("FINE cluster: 0 writes in 0.2 s");
      assertThat(seen(inspect(cluster, "keys", "--prefix", "b/").json(), "keys"))
          .startsWith("FINE cluster: 1 key, 4 B at revision 3");
      JsonNode unnamed = inspect(cluster).json();
      assertThat(seen(unnamed, "keys")).isEmpty();
      assertThat(seen(unnamed, "requests")).isEmpty();
    }
  }

  @Test
  void historyShowsStoredRunsAndNamesDamagedOnes() throws Exception {
    Lineage lineage = new Lineage(7, 1);
    Path newest;
    try (Repository repository = Repository.openOrCreate(ObjectStores.open(folder.toString()))) {
      for (Verdict verdict : List.of(Verdict.PROBLEM, Verdict.FINE)) {
        InspectionFinding finding = new InspectionFinding(verdict, "cluster", "seen", "");
        new InspectionHistory(repository)
            .add(
                lineage,
                new InspectionRun(
                    Instant.EPOCH, List.of(new InspectionRun.Entry("health", finding))));
      }
      newest = folder.resolve(new InspectionRecords(repository, lineage).newestFirst().get(0));
    }

    JsonNode report = history("-o", "json").succeeded().json();
    assertThat(report.path("runs").findValuesAsText("problems")).containsExactly("0", "1");
    assertThat(seen(report, "health")).containsExactly("PROBLEM cluster: seen");
    assertThat(seen(history("--all", "--limit", "1", "-o", "json").json(), "health"))
        .containsExactly("FINE cluster: seen");
    assertThat(history("-o", "yaml").out()).contains("verdict: PROBLEM");

    Files.writeString(newest, "damaged");
    Cli.Outcome damaged = history();
    assertThat(damaged.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(damaged.out()).contains("PROBLEM", newest.getFileName().toString());
  }

  private Cli.Outcome history(String... more) {
    return Cli.run(Cli.words("inspect history --repository " + folder, more));
  }

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void withAuthenticationOnRootSeesAllAndOthersAreToldWhatTheyMayNot(String minor)
      throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "secret");
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of(minor), folder.resolve("etcd")).members(3).start()) {
      cluster.etcdctl("put", "key", "value");
      TestUsers.enable(cluster);
      String all = String.join(",", cluster.endpoints());

      Cli.Outcome root =
          inspect(cluster, "--endpoints", all, "--user", "root", "--password-file", "" + password);
      assertThat(root.exitCode()).as(root.out() + root.err()).isZero();
      assertThat(seen(root.json(), "consistency"))
          .hasSize(2)
          .allMatch(line -> line.startsWith("FINE") && line.contains("have the same data"));

      Cli.Outcome reader =
          inspect(
              cluster, "--endpoints", all, "--user", "reader", "--password-file", "" + password);
      assertThat(reader.exitCode()).as(reader.out() + reader.err()).isEqualTo(ExitCodes.DAMAGE);
      assertThat(seen(reader.json(), "consistency"))
          .hasSize(2)
          .allMatch(line -> line.startsWith("PROBLEM") && line.contains("permission denied"));

      Cli.Outcome nobody = inspect(cluster, "--endpoints", all);
      assertThat(nobody.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(nobody.err()).contains("provide a user and password");
    }
  }

  /** As Kubernetes stores it: the envelope with its type, and an object whose field 1 has names. */
  private static void putDeployment(EtcdCluster cluster) {
    UnknownFieldSet type = message(Map.of(1, text("apps/v1"), 2, text("Deployment")));
    UnknownFieldSet meta = message(Map.of(1, text("front"), 3, text("web")));
    UnknownFieldSet object = message(Map.of(1, meta.toByteString()));
    UnknownFieldSet envelope = message(Map.of(1, type.toByteString(), 2, object.toByteString()));
    PutResponse unused =
        KVGrpc.newBlockingStub(cluster.channel(0))
            .put(
                PutRequest.newBuilder()
                    .setKey(text("/registry/deployments/web/front"))
                    .setValue(text("k8s\0").concat(envelope.toByteString()))
                    .build());
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static UnknownFieldSet message(Map<Integer, ByteString> fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    fields.forEach(
        (number, bytes) ->
            message.addField(
                number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes).build()));
    return message.build();
  }

  private static String bytes(JsonNode report, String subject) {
    return StreamSupport.stream(report.path("observations").spliterator(), false)
        .filter(line -> line.path("subject").asText().equals(subject))
        .map(line -> line.path("seen").asText().replaceFirst(".*, ", ""))
        .findFirst()
        .orElse("nothing");
  }
}
