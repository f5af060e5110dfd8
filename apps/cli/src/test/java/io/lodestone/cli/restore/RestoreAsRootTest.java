package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.cli.Lodestone;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** What root writes is private, so a server with a user of its own needs another step. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class RestoreAsRootTest {
  @TempDir Path folder;

  @BeforeEach
  void writeSnapshot() throws IOException {
    try (SnapshotFileSink sink =
        new SnapshotFileSink(folder.resolve("empty.db"), StoreImportOptions.EXACT)) {
      sink.accept(
          new StreamItem.BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, StreamItem.Reason.INITIAL));
      sink.accept(StreamItem.Compaction.NEVER);
      sink.accept(new StreamItem.Complete(1, Instant.EPOCH));
      assertThat(sink.commit()).isOne();
    }
  }

  private String restore(String target) {
    return Cli.run(
            Cli.words("restore --from-snapshot-file " + folder.resolve("empty.db") + " " + target))
        .succeeded()
        .err();
  }

  private String restoreMember(Path data, Path wal) {
    return restore(
        "--name m1 --initial-cluster m1=http://127.0.0.1:2380 --data-dir "
            + data
            + " --wal-dir "
            + wal);
  }

  @Test
  void namesNewDirectoriesAndClosedFoldersAboveThem() {
    Path data = folder.resolve("new/data");
    Path wal = folder.resolve("wal");

    assertThat(restoreMember(data, wal))
        .contains("chown -R USER: " + data + " " + wal + "\n")
        .containsPattern("cannot enter (\\S+ )*" + Pattern.quote(folder + " either"));
  }

  @Test
  void namesDirectoryOfStore() {
    Path store = folder.resolve("store");

    assertThat(restore("--store-dir " + store)).contains("chown -R USER: " + store + "\n");
  }

  @Test
  void needsNoStepIfDirectoryHasAnotherOwner() throws IOException {
    Path data =
        Files.setAttribute(Files.createDirectory(folder.resolve("data")), "unix:uid", 65534);
    Path wal = folder.resolve("wal");

    assertThat(restoreMember(data, wal)).doesNotContain("chown");
    assertThat(Files.getOwner(wal)).isEqualTo(Files.getOwner(data));
  }

  @Test
  void failsIfRootCannotGiveDataToOwnerOfDirectory() throws Exception {
    Path data =
        Files.setAttribute(Files.createDirectory(folder.resolve("data")), "unix:uid", 65534);
    String restore =
        "restore --name m1 --initial-cluster m1=http://127.0.0.1:2380 --from-snapshot-file "
            + folder.resolve("empty.db")
            + " --data-dir "
            + data;
    List<String> command = new ArrayList<>(List.of("setpriv", "--bounding-set=-chown"));
    command.addAll(JavaProgram.command(Lodestone.class, List.of(), Cli.words(restore)));

    try (ChildProcess process = ChildProcess.start(command, Map.of(), folder.resolve("log"))) {
      assertThat(process.waitFor(120)).isEqualTo(ExitCodes.FAILED);
      assertThat(process.output()).contains("the new data cannot be given to");
    }
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void namesOnlyFoldersThatMigrationWillCreate() {
    assertThat(
            DirectoryOwnerHint.beforeCreating(
                List.of(folder.resolve("new/m1"), folder.resolve("new/m2"))))
        .hasValueSatisfying(
            hint -> assertThat(hint).endsWith("chown -R USER: " + folder.resolve("new")));
    assertThat(DirectoryOwnerHint.beforeCreating(List.of(folder))).isEmpty();
  }
}
