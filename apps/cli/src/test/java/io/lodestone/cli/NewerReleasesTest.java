package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserGetRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the snapshots and member directories in {@code releases}, which etcd 3.6 and 3.7 wrote. The
 * expected HashKV is the release's own.
 */
@ParameterizedClass
@ValueSource(strings = {"3.6.14", "3.7.1"})
final class NewerReleasesTest {
  @Parameter String version;
  @TempDir Path folder;

  @BeforeEach
  void unpack() throws IOException {
    Path archive = Path.of("src/test/resources/releases/etcd-" + version + ".zip");
    try (FileSystem zip = FileSystems.newFileSystem(archive);
        Stream<Path> entries = Files.walk(zip.getPath("/"))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path target = folder.resolve(entry.toString().substring(1));
        Files.createDirectories(target.getParent());
        Files.copy(entry, target);
      }
    }
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  @Test
  void aSnapshotIsDescribedAndRead() throws IOException {
    JsonNode described = Cli.report("backup", "describe", "--repository", path("snapshot.db"));

    assertThat(described.path("firstRevision").asLong()).isEqualTo(34);
    assertThat(described.path("lastRevision").asLong()).isEqualTo(40);
    assertThat(Cli.run("backup", "get", "key/3", "--repository", path("snapshot.db")).out())
        .contains("newer");
  }

  @Test
  void aSnapshotIsImportedIntoARepositoryAndFromThereIntoAStore() throws Exception {
    Cli.report("backup", "import", path("snapshot.db"), "--repository", path("repository"));
    Cli.report("backup", "verify", "--repository", path("repository"));

    assertStoreHolds("snapshot.state", 1, "--repository", path("repository"));
  }

  @Test
  void aSnapshotIsRestoredForTheMembersThatItNames() throws Exception {
    Cli.report(
        "restore",
        "--bump-revision=0",
        "--from-snapshot-file",
        path("snapshot.db"),
        "--data-dir",
        path("new"));

    assertStoreHolds("snapshot.state", 1, "--from-member-dir", path("new/m1"));
  }

  @Test
  void aKilledMemberIsRestoredWithTheWritesThatOnlyItsLogHas() throws Exception {
    assertStoreHolds("member.state", 2, "--from-member-dir", path("data"));
  }

  @Test
  void theDatabaseOfAKilledMemberIsReadWithoutItsLog() throws Exception {
    assertStoreHolds(
        "snapshot.state",
        1,
        "--skip-hash-check",
        "--from-snapshot-file",
        path("data/member/snap/db"));
  }

  /** Restores from {@code source} into a store, and compares that with the file {@code state}. */
  private void assertStoreHolds(String state, int leases, String... source) throws Exception {
    Cli.report(
        Stream.concat(
                Stream.of("restore", "--bump-revision=0", "--store-dir", path("store")),
                Stream.of(source))
            .toArray(String[]::new));
    try (EmbeddedStore store = EmbeddedStore.builder().dataDir(folder.resolve("store")).start();
        EtcdConnection root =
            EtcdConnection.open(ClientOptions.of(store.target()).withUser("root", "secret"))) {
      HashKVResponse hash = root.hashKv(root.endpoints().get(0), 0);
      assertThat(
              hash.getHeader().getRevision()
                  + " "
                  + hash.getCompactRevision()
                  + " "
                  + Integer.toUnsignedString(hash.getHash()))
          .isEqualTo(Files.readString(folder.resolve(state)).strip());
      assertThat(root.leases()).hasSize(leases);
      AuthUserGetRequest ann = AuthUserGetRequest.newBuilder().setName("ann").build();
      assertThat(root.read(AuthGrpc.getUserGetMethod(), ann).getRolesList())
          .containsExactly("reader");
    }
  }
}
