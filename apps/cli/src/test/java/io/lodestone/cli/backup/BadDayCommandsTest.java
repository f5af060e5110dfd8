package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.cli.Cli;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Salvage, the point before a mass deletion, and kept files, as a person types them. */
final class BadDayCommandsTest {
  private static final int KEYS = 120;

  @TempDir static Path folder;

  private static Path keyset() {
    return folder.resolve("keyset.json");
  }

  private static Cli.Outcome withBackup(String line, String... more) {
    String[] repository = {"--repository=" + folder.resolve("backup"), "--keyset=" + keyset()};
    return Cli.run(Cli.words(line, ObjectArrays.concat(more, repository, String.class)));
  }

  @BeforeAll
  static void writeBackUpAndDelete() throws Exception {
    Files.writeString(keyset(), Keyset.generate().toJson());
    Files.writeString(folder.resolve("token"), "secret");
    try (EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder)
            .flags("--heartbeat-interval=20", "--election-timeout=200")
            .start()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel(0));
      for (int i = 0; i < KEYS; i++) {
        kv.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/app/" + (1000 + i)))
                .setValue(ByteString.copyFromUtf8("x".repeat(300)))
                .build());
      }
      etcd.etcdctl("snapshot", "save", folder.resolve("snapshot.db").toString());
      String backUp =
          "backup run --until-caught-up --keep-files "
              + folder.resolve("token")
              + " --endpoints "
              + etcd.endpoints().get(0);
      withBackup(backUp).succeeded();
      assertThat(withBackup("backup get /app/1000 --at", "before the last mass deletion").err())
          .contains("has no mass deletion");
      etcd.etcdctl("del", "--prefix", "/app/10");
      withBackup(backUp).succeeded();
      withBackup("backup snapshot --endpoints " + etcd.endpoints().get(0)).succeeded();
    }
  }

  @Test
  void thePointBeforeAMassDeletionIsFoundBehindALaterBase() throws IOException {
    Cli.Outcome restored =
        withBackup(
                "restore -o json --output-file " + folder.resolve("before.db") + " --at",
                "Before the last mass deletion")
            .succeeded();
    assertThat(restored.json().path("revision").asLong()).isEqualTo(KEYS + 1);
    assertThat(restored.err()).contains("before 100 keys that begin with /app/10 were deleted");
    assertThat(withBackup("backup diff --from before-mass-deletion").succeeded().out().lines())
        .hasSize(100);
    assertThat(withBackup("backup get /app/1000 --at", "before the last loss").err())
        .contains("has no loss");
  }

  @Test
  void aSnapshotKnowsNoMassDeletion() {
    String line =
        "restore --output-file "
            + folder.resolve("never.db")
            + " --from-snapshot-file "
            + folder.resolve("snapshot.db");
    assertThat(Cli.run(Cli.words(line + " --at before-mass-deletion")).exitCode()).isEqualTo(2);
  }

  @Test
  void theBackupHasKeptTheFileOnce() throws IOException {
    try (Stream<Path> objects = Files.walk(folder.resolve("backup/files"))) {
      assertThat(objects.filter(Files::isRegularFile))
          .filteredOn(file -> !file.endsWith("checked.json"))
          .hasSize(1);
    }
    withBackup("backup verify").succeeded();
  }

  @Test
  void aSalvageSaysWhatIsMissingUnlessABackupFillsTheHole() throws IOException {
    byte[] bytes = Files.readAllBytes(folder.resolve("snapshot.db"));
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    for (int at = text.indexOf("/app/1060"); at >= 0; at = text.indexOf("/app/1060", at + 1)) {
      Arrays.fill(bytes, at / 4096 * 4096, at / 4096 * 4096 + 4096, (byte) 0);
    }
    Path damaged = Files.write(folder.resolve("damaged.db"), bytes);
    Cli.Outcome refused =
        Cli.run(
            Cli.words(
                "restore --from-snapshot-file "
                    + damaged
                    + " --output-file "
                    + folder.resolve("no.db")));
    assertThat(refused.exitCode()).isEqualTo(3);
    assertThat(refused.err()).contains("lodestone restore salvage");

    Cli.Outcome alone =
        Cli.run(
            Cli.words(
                "restore salvage -o json "
                    + damaged
                    + " --output-file "
                    + folder.resolve("saved.db")));
    assertThat(alone.exitCode()).as(alone.err()).isEqualTo(3);
    JsonNode missing = alone.json().path("missingRevisions").get(0);
    long lost = missing.path("lastMissing").asLong() - missing.path("firstMissing").asLong() + 1;
    assertThat(alone.json().path("keys").asLong()).isEqualTo(KEYS - lost).isGreaterThan(KEYS - 15);
    assertThat(folder.resolve("saved.db.doubts"))
        .content()
        .startsWith("may-be-stale\t2\t/app/1000\n");
    assertThat(damaged).hasBinaryContent(bytes);

    JsonNode filled =
        withBackup(
                "restore salvage -o json "
                    + damaged
                    + " --output-file "
                    + folder.resolve("filled.db"))
            .succeeded()
            .json();
    assertThat(filled.path("keys").asLong()).isEqualTo(KEYS - 100);
    assertThat(folder.resolve("filled.db.doubts")).doesNotExist();
  }

  @Test
  void salvagesWithoutUsersOnlyIfAccepted(@TempDir Path own) throws IOException {
    byte[] bytes = Files.readAllBytes(folder.resolve("snapshot.db"));
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    for (int at = text.indexOf("authUsers"); at >= 0; at = text.indexOf("authUsers", at + 1)) {
      Arrays.fill(bytes, at / 4096 * 4096, at / 4096 * 4096 + 4096, (byte) 0);
    }
    Path saved = own.resolve("saved.db");
    String line =
        "restore salvage "
            + Files.write(own.resolve("damaged.db"), bytes)
            + " --output-file "
            + saved;

    Cli.Outcome refused = Cli.run(Cli.words(line));
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("authentication off", "--accept lost-authentication");
    assertThat(own.toFile().list()).containsExactly("damaged.db");

    assertThat(Cli.run(Cli.words(line + " --accept lost-authentication")).exitCode()).isEqualTo(3);
    assertThat(saved).exists();
  }

  @Test
  void restoresSalvagedFileWithTimeOfNewestInput(@TempDir Path own) throws IOException {
    Instant taken = Instant.parse("2026-03-01T02:00:00Z");
    Path snapshot = Files.copy(folder.resolve("snapshot.db"), own.resolve("old.db"));
    Files.setLastModifiedTime(snapshot, FileTime.from(taken));
    Path database =
        Files.copy(snapshot, Files.createDirectories(own.resolve("member/snap")).resolve("db"));
    Files.setLastModifiedTime(database, FileTime.from(taken.plusSeconds(60)));
    String backedUp =
        withBackup("restore -o json --output-file " + own.resolve("newest.db"))
            .succeeded()
            .json()
            .path("stateOf")
            .asText();

    assertThat(timeOfSalvage(own.resolve("a.db"), snapshot.toString())).isEqualTo(taken);
    assertThat(timeOfSalvage(own.resolve("b.db"), own.resolve("member") + " " + snapshot))
        .isEqualTo(taken.plusSeconds(60));
    assertThat(
            timeOfSalvage(
                own.resolve("c.db"),
                snapshot + " --repository " + folder.resolve("backup") + " --keyset " + keyset()))
        .isEqualTo(backedUp);
  }

  private static Instant timeOfSalvage(Path saved, String inputs) throws IOException {
    Cli.Outcome salvage =
        Cli.run(Cli.words("restore salvage " + inputs + " --output-file " + saved));
    assertThat(saved).as(salvage.err()).exists();
    return Instant.parse(
        Cli.report(
                "restore", "--from-snapshot-file=" + saved, "--output-file=" + saved + ".restored")
            .path("stateOf")
            .asText());
  }
}
