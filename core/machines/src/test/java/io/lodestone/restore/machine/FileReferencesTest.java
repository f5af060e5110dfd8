package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.KeptFile;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class FileReferencesTest {
  private static final List<String> NOISE =
      List.of(
          "--cert-file=",
          "/",
          "..",
          "a",
          "\n",
          "\r",
          "\0",
          "é",
          "#",
          "'",
          "[",
          "{",
          ": ",
          "- ",
          "spec",
          "*",
          "&",
          "$",
          " ");

  @Test
  void findsReferenceAfterAnyOtherText() {
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      String text =
          random
                  .ints(random.nextInt(20), 0, NOISE.size())
                  .mapToObj(NOISE::get)
                  .collect(Collectors.joining())
              + "\n--key-file=/etc//key\r\nEnvironmentFile=-/optional\n";
      KeptFile manifest =
          new KeptFile(
              StaticPod.manifestOf("etcd"),
              "root",
              "root",
              0600,
              Optional.of(
                  Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));

      assertThat(FileReferences.notKept(List.of(manifest)))
          .as(text)
          .contains("/etc/key")
          .doesNotContain("/optional");
    }
  }
}
