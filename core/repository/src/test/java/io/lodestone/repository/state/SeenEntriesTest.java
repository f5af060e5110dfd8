package io.lodestone.repository.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.chain.Lineage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeenEntriesTest {
  private static final String REPOSITORY = "s3://backups/prod";
  private static final Path FIXTURE = Path.of("src/test/resources/stored/seen-entry-1.json");
  private static final SeenEntry ENTRY = entry("default");

  private final Path root;
  private final Path folder;
  private final Path file;

  SeenEntriesTest(@TempDir Path root) throws IOException {
    this.root = root;
    folder = Files.createDirectories(root.resolve("var/lib/lodestone"));
    file = folder.resolve("seen-1.36f5d8edc1946013.default.json");
  }

  private static SeenEntry entry(String cluster) {
    return new SeenEntry(
        REPOSITORY,
        cluster,
        new Lineage(0xa2, 1),
        57,
        Instant.parse("2026-03-02T06:00:00.123456789Z"),
        true);
  }

  private SeenEntries ofMachine() throws IOException {
    return SeenEntries.on(root, Map.of());
  }

  private Optional<SeenEntry> find() throws IOException {
    return ofMachine().find(REPOSITORY, Optional.of("default"));
  }

  @Test
  void readsAndWritesStoredForm() throws IOException {
    Files.copy(FIXTURE, file);
    assertThat(find()).contains(ENTRY);

    ofMachine().forget(ENTRY);
    assertThat(find()).isEmpty();

    SeenEntries.in(folder).save(ENTRY);
    assertThat(file).hasSameBinaryContentAs(FIXTURE);
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void knowsNothingOfAnotherRepositoryOrCluster() throws IOException {
    SeenEntries.in(folder).save(ENTRY);

    assertThat(ofMachine().find("s3://backups/new", Optional.of("default"))).isEmpty();
    assertThat(ofMachine().find(REPOSITORY, Optional.of("shop"))).isEmpty();
  }

  @Test
  void doesNotGuessBetweenClusters() throws IOException {
    SeenEntries.in(folder).save(ENTRY);
    assertThat(ofMachine().find(REPOSITORY, Optional.empty())).contains(ENTRY);

    SeenEntries.in(folder).save(entry("shop"));
    assertThat(ofMachine().find(REPOSITORY, Optional.empty())).isEmpty();
    assertThat(find()).contains(ENTRY);
  }

  @Test
  void ignoresDamagedFile() throws IOException {
    String whole = Files.readString(FIXTURE).strip();
    for (int length = 0; length < whole.length(); length++) {
      Files.writeString(file, whole.substring(0, length));
      assertThat(find()).isEmpty();
    }
    for (String damaged :
        new String[] {
          "{}",
          "null",
          whole.replace("a2-1", "a2-0"),
          whole.replace("T06", "T66"),
          whole.replace("\"cluster\":\"default\",", "")
        }) {
      Files.writeString(file, damaged);
      assertThat(find()).isEmpty();
    }
  }

  @Test
  void ignoresLinkAndFolderThatAllUsersCanWrite() throws IOException {
    Files.createSymbolicLink(file, FIXTURE.toAbsolutePath());
    assertThat(find()).isEmpty();

    Files.delete(file);
    Files.copy(FIXTURE, file);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(find()).isEmpty();
  }
}
