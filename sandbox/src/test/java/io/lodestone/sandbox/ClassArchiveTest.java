package io.lodestone.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassArchiveTest {
  private static final String HANDLE = "@lambda-form-invoker [SPECIES_RESOLVE] a.Species_LL";
  private static final String LAMBDA =
      "@lambda-proxy a/B run ()Ljava/lang/Runnable; ()V REF_invokeStatic a/B lambda$c$0 ()V ()V";

  @Test
  void linesThatAreTornOrMixedAreLeftOut(@TempDir Path folder) throws IOException {
    Path mixed =
        Files.write(
            folder.resolve("mixed"),
            List.of("a/B id: 1", HANDLE, "@lambda-proxy a/B run (a/C", "B lambda$c$0 ()V", LAMBDA));
    Path torn = Files.writeString(folder.resolve("torn"), "a/B\na/D$E\na/Hal");

    assertThat(ClassArchive.union(List.of(mixed, torn)))
        .containsExactly("a/B", HANDLE, LAMBDA, "a/D$E");
  }

  @Test
  void jarsThatHaveChangedGetAnotherArchive(@TempDir Path folder) throws IOException {
    Path jar = Files.createFile(folder.resolve("a.jar"));
    String before = ClassArchive.fingerprint(List.of(jar.toString()));
    assertThat(ClassArchive.fingerprint(List.of(jar.toString()))).isEqualTo(before);

    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));

    assertThat(ClassArchive.fingerprint(List.of(jar.toString()))).isNotEqualTo(before);
  }
}
