package io.lodestone.revisions.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFilesTest {
  @TempDir Path folder;

  /** The kernel refuses to link a directory with the error that FAT gives for every link. */
  @Test
  void namesHardLinksIfSystemRefusesOne() throws IOException {
    Path unlinkable = Files.createDirectory(folder.resolve("directory"));

    assertThatThrownBy(() -> DurableFiles.link(unlinkable, folder.resolve("link")))
        .isInstanceOfSatisfying(
            LodestoneException.class, e -> assertThat(e.hint()).contains("hard links"))
        .hasMessageContaining("hard link in " + folder);
  }

  @Test
  void linksOverNoExistingFile() throws IOException {
    Path first = Files.writeString(folder.resolve("first"), "first");
    Path second = Files.writeString(folder.resolve("second"), "second");

    assertThatThrownBy(() -> DurableFiles.link(second, first))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(first).hasContent("first");
  }
}
