package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.root.ForeignLinkException;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.testkit.PlantedLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As with Debian's package, the member's user owns the data directory and the folder above it. */
@NullMarked
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class DataReplacementLinksTest {
  private static final Optional<String> USER = Optional.of("4321");

  @TempDir Path folder;
  private Path volume;
  private Path data;
  private Path roots;

  @BeforeEach
  void writeOldData() throws IOException {
    volume = folder.resolve("machine/etcd");
    data = volume.resolve("default");
    write(data, "old");
    for (Path marker : BitnamiScripts.markers(data)) {
      Files.writeString(marker, "old");
    }
    try (Stream<Path> paths = Files.walk(volume)) {
      for (Path path : paths.toList()) {
        giveAway(path);
      }
    }
    roots = Files.createDirectory(folder.resolve("roots"));
  }

  private static void write(Path directory, String content) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve("member")).resolve("db"), content);
  }

  private static void giveAway(Path path) throws IOException {
    Files.setAttribute(path, "unix:uid", 4321, LinkOption.NOFOLLOW_LINKS);
  }

  private static void stage(DataReplacement swap) throws IOException, InterruptedException {
    swap.stage(USER, staged -> write(staged.data(), "new"));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"inside", "beside", "store"})
  void followsNoLinkAtAnyPathOfAnyStep(String layout) throws Exception {
    DataReplacement swap =
        switch (layout) {
          case "inside" -> DataReplacement.ofEtcd(data, "a");
          case "beside" -> DataReplacement.ofEtcd(data, "a").keepingOldDataOn(volume);
          default -> DataReplacement.ofStore(data, "a");
        };
    PlantedLinks links = new PlantedLinks(folder.resolve("machine"), roots, path -> false);

    assertThat(links.check(() -> stage(swap))).isNotEmpty();
    assertThat(links.check(swap::unstage)).isNotEmpty();
    stage(swap);
    assertThat(links.check(swap::install)).contains(Path.of("etcd/default/member"));
    assertThat(data.resolve("member/db")).hasContent("new");
    assertThat(Files.getAttribute(data.resolve("member/db"), "unix:uid")).isEqualTo(4321);
    assertThat(links.check(swap::revert)).isNotEmpty();
    assertThat(data.resolve("member/db")).hasContent("old");
  }

  @Test
  void writesNothingBehindLinkThatAppearsDuringRestore() throws Exception {
    Files.createDirectories(roots.resolve("lodestone-recover-a"));

    assertThatThrownBy(
            () ->
                DataReplacement.ofEtcd(data, "a")
                    .stage(
                        USER,
                        staged -> {
                          Files.move(data, volume.resolve("renamed"));
                          giveAway(Files.createSymbolicLink(data, roots));
                          write(staged.data(), "new");
                        }))
        .isInstanceOf(ForeignLinkException.class);

    assertThat(roots.resolve("lodestone-recover-a")).isEmptyDirectory();
    assertThat(Files.getAttribute(roots, "unix:uid")).isEqualTo(0);
  }

  @Test
  void givesAwayNoFolderWhoseLinkWasRenamedIntoPlace() throws Exception {
    Files.writeString(roots.resolve("secret"), "root's");
    Files.move(data, volume.resolve("renamed"));
    Files.move(Files.createSymbolicLink(volume.resolve("backups"), roots), data);

    assertThatThrownBy(() -> stage(DataReplacement.ofEtcd(data, "a")))
        .hasMessageContaining("may be another folder that was renamed");

    assertThat(roots.toFile().list()).containsExactly("secret");
    assertThat(Files.getAttribute(roots, "unix:uid")).isEqualTo(0);
  }

  @Test
  void fillsOtherDiskBehindAdministratorsLink() throws Exception {
    Files.createDirectory(roots.resolve("lost+found"));
    Files.move(data, volume.resolve("renamed"));
    Files.createSymbolicLink(data, roots);
    DataReplacement swap = DataReplacement.ofEtcd(data, "a");

    stage(swap);
    swap.install();

    assertThat(roots.resolve("member/db")).hasContent("new");
    assertThat(Files.getAttribute(roots, "unix:uid")).isEqualTo(4321);
  }
}
