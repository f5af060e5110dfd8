package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataReplacement.Progress;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link DataReplacement} in each state that a kill can leave. */
@NullMarked
final class InterruptedReplacementTest {
  private static final String LOG = "member/0.wal";

  @TempDir Path data;
  private DataReplacement replacement;
  private Path aside;

  @BeforeEach
  void stage() throws Exception {
    write(data, "old");
    replacement = DataReplacement.ofEtcd(data, "first");
    replacement.stage(staged -> write(staged.data(), "new"));
    aside = DurableFiles.parent(replacement.oldData());
  }

  private static void write(Path directory, String text) throws IOException {
    Files.createDirectories(directory.resolve("member"));
    Files.writeString(directory.resolve(LOG), text);
  }

  /** Does the first steps of an installation and its reversal: a move, its record, and so on. */
  private void advance(int steps) throws IOException {
    List<String> folders = List.of("old", "new", "undone", "old");
    List<String> records = List.of("set-aside", "installed", "new-set-aside", "reverted");
    Path inUse = data.resolve("member");
    for (int step = 0; step < steps; step++) {
      Path copy = Files.createDirectories(aside.resolve(folders.get(step / 2))).resolve("member");
      switch (step % 4) {
        case 0 -> Files.move(inUse, copy);
        case 2 -> Files.move(copy, inUse);
        default -> Files.createFile(aside.resolve(records.get(step / 2)));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0,STAGED,false",
    "1,STAGED,true",
    "2,SET_ASIDE,true",
    "3,INSTALLED,false",
    "4,INSTALLED,false",
    "5,INSTALLED,false",
    "6,NEW_SET_ASIDE,true",
    "7,NEW_SET_ASIDE,true",
    "8,REVERTED,false"
  })
  void findsAndBringsBackOldData(int steps, Progress progress, boolean halfDone) throws Exception {
    advance(steps);
    assertThat(replacement.progress()).isEqualTo(progress);
    assertThat(replacement.isHalfDone()).isEqualTo(halfDone);
    assertThat(replacement.oldPlace().data().resolve(LOG)).hasContent("old");

    replacement.revert();

    assertThat(data.resolve(LOG)).hasContent("old");
    assertThat(replacement.progress()).isEqualTo(steps == 0 ? Progress.NONE : Progress.REVERTED);
    assertThat(Files.exists(aside.resolve("undone/" + LOG))).isEqualTo(steps >= 3);
    assertThat(Files.exists(aside.resolve("new-set-aside"))).isEqualTo(steps >= 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void resumesInstallation(int steps) throws Exception {
    advance(steps);

    replacement.run(staged -> write(staged.data(), "again"));

    assertThat(data.resolve(LOG)).hasContent("new");
    assertThat(replacement.oldData().resolve(LOG)).hasContent("old");
    assertThat(aside.resolve("installed")).exists();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void abandonsNewData(int steps) throws Exception {
    advance(steps);

    replacement.abandon();

    assertThat(data.resolve(LOG)).hasContent("old");
    assertThat(aside.resolve("new")).doesNotExist();
  }

  @Test
  void leavesDataThatSomebodyHasPutInPlace() throws Exception {
    advance(2);
    write(data, "by hand");

    replacement.abandon();

    assertThat(data.resolve(LOG)).hasContent("by hand");
  }

  @Test
  void isNotInstalledIfStagedDataAreLost() throws Exception {
    advance(2);
    DurableFiles.deleteTree(aside.resolve("new"));
    assertThat(replacement.progress()).isEqualTo(Progress.SET_ASIDE);
  }

  @Test
  void refusesToInstallAfterUnstaging() throws Exception {
    replacement.unstage();

    assertThatThrownBy(replacement::install).hasMessageContaining("are gone");
    assertThat(data.resolve(LOG)).hasContent("old");
  }

  @Test
  void refusesToUnstageAfterFirstMove() throws Exception {
    advance(1);
    assertThatThrownBy(replacement::unstage).hasMessageContaining("already moved");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void goesByRecordsIfThereWereNoOldData(int steps) throws Exception {
    advance(steps);
    DurableFiles.deleteTree(replacement.oldData());

    assertThatThrownBy(replacement::unstage).hasMessageContaining("already moved");
    assertThat(replacement.oldPlace().data()).isEqualTo(replacement.oldData());
    replacement.revert();
    assertThat(data.resolve("member")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void confirmsOnlyCompleteInstallation(int steps) throws Exception {
    advance(steps);
    replacement.confirmInstalled();
    assertThat(Files.exists(aside.resolve("installed"))).isEqualTo(steps == 3);
  }

  @ParameterizedTest
  @CsvSource({"0,..", "0,new", "4,..", "4,old"})
  void movesNothingWhileMemberHasLockedLog(int steps, String folder) throws Exception {
    advance(steps);
    try (FileChannel log =
        FileChannel.open(aside.resolve(folder).resolve(LOG), StandardOpenOption.WRITE)) {
      var unused = log.lock();
      assertThatThrownBy(steps == 0 ? replacement::install : replacement::revert)
          .hasMessageContaining("a running member");
    }
    assertThat(data.resolve(LOG)).hasContent(steps == 0 ? "old" : "new");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 8})
  void repeatsFinishedStepWhileMemberRuns(int steps) throws Exception {
    advance(steps);
    try (FileChannel log = FileChannel.open(data.resolve(LOG), StandardOpenOption.WRITE)) {
      var unused = log.lock();
      if (steps == 4) {
        replacement.install();
      } else {
        replacement.revert();
      }
    }
    assertThat(data.resolve(LOG)).hasContent(steps == 4 ? "new" : "old");
  }
}
