package io.lodestone.revisions.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any file in a jar will do. */
final class UnpackedNativeLibraryTest {
  private static final String FILE = "libsome.so";

  @TempDir Path directory;
  private UnpackedNativeLibrary packed;

  @BeforeEach
  void find() throws IOException {
    packed =
        UnpackedNativeLibrary.find(Test.class, "org/junit/jupiter/api/Test.class", FILE)
            .orElseThrow();
  }

  @Test
  void whatIsKeptIsUnpackedOnceAndAgainWhereItIsNotWhole() throws IOException {
    Path kept = packed.kept(directory).orElseThrow();
    assertThat(kept).hasFileName(FILE).hasSize(packed.sizeBytes());
    FileTime old = FileTime.fromMillis(1);
    Files.setLastModifiedTime(kept, old);
    assertThat(packed.kept(directory)).contains(kept);
    assertThat(Files.getLastModifiedTime(kept)).isEqualTo(old);

    Files.write(kept, new byte[10]);
    assertThat(packed.kept(directory)).contains(kept);
    assertThat(kept).hasSize(packed.sizeBytes());
    assertThat(names(kept.getParent())).containsExactly(FILE);

    assertThat(packed.kept(kept)).isEmpty();

    Files.delete(kept);
    Files.createDirectories(kept.resolve("in the way"));
    assertThat(packed.kept(directory)).isEmpty();
    assertThat(names(kept.getParent())).containsExactly(FILE);
  }

  @Test
  void whatTheSystemDoesNotTakeIsToldAndNotLeftBehind() {
    List<Path> given = new ArrayList<>();
    assertThatThrownBy(
            () ->
                packed.load(
                    Optional.empty(),
                    file -> {
                      assertThat(file).exists();
                      given.add(file);
                      throw new UnsatisfiedLinkError("failed to map segment");
                    }))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("failed to map segment");
    assertThat(given)
        .singleElement()
        .satisfies(file -> assertThat(file.getParent()).doesNotExist());
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.map(path -> path.getFileName().toString()).toList();
    }
  }
}
