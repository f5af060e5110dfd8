package io.lodestone.restore.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.root.FileOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataReplacementTest {
  @TempDir Path data;

  @BeforeEach
  void writeOldData() throws IOException {
    write(data, "old");
    Files.writeString(data.resolve("notes"), "not etcd's");
  }

  @Test
  void oldDataAreKeptAndOtherFilesStay() throws Exception {
    DataReplacement.ofEtcd(data, "first").run(staged -> write(staged.data(), "new"));

    assertThat(data.resolve("member/db")).hasContent("new");
    assertThat(data.resolve("notes")).exists();
    assertThat(data.resolve(DataReplacement.oldData("first")).resolve("member/db"))
        .hasContent("old");
  }

  @Test
  void aFailedWriteMovesNothingAndIsRepeated() throws Exception {
    DataReplacement replacement = DataReplacement.ofEtcd(data, "first");
    assertThatThrownBy(
            () ->
                replacement.run(
                    staged -> {
                      write(staged.data(), "half");
                      throw new IOException("the disk is full");
                    }))
        .hasMessage("the disk is full");
    assertThat(data.resolve("member/db")).hasContent("old");

    replacement.run(staged -> write(staged.data(), "new"));

    assertThat(data.resolve("member/db")).hasContent("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRepeatedOneNeverTakesTheNewDataForOld(boolean killedBeforeItsLastRecord) throws Exception {
    DataReplacement.ofEtcd(data, "first").run(staged -> write(staged.data(), "new"));
    Path old = data.resolve(DataReplacement.oldData("first"));
    if (killedBeforeItsLastRecord) {
      Files.delete(old.resolveSibling("installed"));
    }

    DataReplacement.ofEtcd(data, "first").run(staged -> write(staged.data(), "again"));

    assertThat(data.resolve("member/db")).hasContent("new");
    assertThat(old.resolve("member/db")).hasContent("old");
  }

  @Test
  void aLaterOneKeepsWhatEarlierOnesKept() throws Exception {
    DataReplacement.ofStore(data, "first").run(staged -> write(staged.data(), "new"));
    DataReplacement.ofStore(data, "second").run(staged -> {});

    assertThat(data.resolve("member")).doesNotExist();
    assertThat(data.resolve(DataReplacement.oldData("first")).resolve("member/db"))
        .hasContent("old");
    assertThat(data.resolve(DataReplacement.oldData("second")).resolve("member/db"))
        .hasContent("new");
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void givesNewDataToOwnerOfOldMember() throws Exception {
    FileOwners.setOwner(data.resolve("member"), "1001", Optional.of("1002"));

    DataReplacement.ofEtcd(data, "first").run(staged -> write(staged.data(), "new"));

    assertThat(Files.readAttributes(data.resolve("member/db"), "unix:uid,gid"))
        .isEqualTo(Map.of("uid", 1001, "gid", 1002));
    assertThat(Files.getAttribute(data, "unix:uid")).isEqualTo(0);
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void givesDataAndPrivateDirectoryToConfiguredUser() throws Exception {
    FileOwners.setOwner(data.resolve("member"), "1001", Optional.empty());
    DataReplacement replacement = DataReplacement.ofEtcd(data, "first");

    replacement.stage(
        Optional.of("1003"),
        staged -> {
          write(staged.data(), "new");
          Files.createSymbolicLink(staged.data().resolve("link"), data.resolve("notes"));
        });
    replacement.install();

    assertThat(Files.getAttribute(data.resolve("member/db"), "unix:uid")).isEqualTo(1003);
    assertThat(Files.getAttribute(data, "unix:uid")).isEqualTo(1003);
    assertThat(Files.getAttribute(data.resolve("notes"), "unix:uid"))
        .as("the link's target")
        .isEqualTo(0);
  }

  @Test
  void keepsOldDataAndMarkersOutsideOfDataDirectory(@TempDir Path volume) throws Exception {
    Path inner = volume.resolve("data");
    write(inner, "old");
    for (Path marker : BitnamiScripts.markers(inner)) {
      Files.writeString(marker, "old");
    }
    DataReplacement replacement = DataReplacement.ofEtcd(inner, "first").keepingOldDataOn(volume);

    replacement.run(
        staged -> {
          write(staged.data(), "new");
          BitnamiScripts.writeMemberId(staged.data(), 0xabc);
        });

    assertThat(inner.toFile().list()).containsExactlyInAnyOrder("member", "member_id");
    assertThat(inner.resolve("member_id")).hasContent("abc");
    assertThat(volume.resolve("member_removal.log")).doesNotExist();
    assertThat(volume.resolve("lodestone-recover-first/old/member/db")).hasContent("old");

    replacement.revert();

    assertThat(BitnamiScripts.markers(inner)).allSatisfy(one -> assertThat(one).hasContent("old"));
  }

  @Test
  void keepsOldDataInsideAtRootOfVolumeOrIfBegunThere() throws Exception {
    DataReplacement inside = DataReplacement.ofEtcd(data, "first");
    assertThat(inside.keepingOldDataOn(data).oldData()).isEqualTo(inside.oldData());

    inside.run(staged -> write(staged.data(), "new"));

    assertThat(inside.keepingOldDataOn(data.getParent()).oldData()).isEqualTo(inside.oldData());
  }

  @Test
  void keepsOldDataInsideLinkedDirectoryAndBesideMissingOne(@TempDir Path volume) throws Exception {
    Path link = Files.createSymbolicLink(volume.resolve("data"), data);

    assertThat(DataReplacement.ofEtcd(link, "first").keepingOldDataOn(volume).oldData())
        .startsWithRaw(link);
    assertThat(
            DataReplacement.ofEtcd(volume.resolve("lost/data"), "first")
                .keepingOldDataOn(volume)
                .oldData())
        .isEqualTo(volume.resolve("lost/lodestone-recover-first/old"));
  }

  private static void write(Path directory, String content) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve("member")).resolve("db"), content);
  }
}
