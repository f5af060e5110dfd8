package io.lodestone.restore.machine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.ScratchRoot;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
final class ContainerImageTest {
  private static final String RECORD =
      "/var/lib/lodestone-recover/installations-1/app-etcd-1.image-1";
  private static final String ID = "sha256:aa";

  /** With the containerd store, the id is the digest, whether the image was pushed or not. */
  private static final String DIGEST = "scripted-etcd@" + ID;

  private final FolderDocker docker;
  private final Machine machine;

  enum Creator {
    COMPOSE,
    UNIT,
    DEFINITION
  }

  ContainerImageTest(@TempDir Path folder) throws IOException {
    docker = new FolderDocker(new FolderMachine(folder));
    machine = docker.host.machine;
    docker.change("", "Image", ID);
    setImage(ID, DIGEST);
  }

  @ParameterizedTest
  @EnumSource
  void isNotReadyWithDigestThatNoRegistryHas(Creator creator) throws Exception {
    record(creator);

    assertThat(gaps()).singleElement().asString().contains("scripted-etcd", "no registry");
  }

  @Test
  void isNotReadyWithoutDigest() throws Exception {
    docker.host.write("/run/image", "{\"Id\": \"" + ID + "\"}\n");
    record(Creator.COMPOSE);

    assertThat(gaps()).singleElement().asString().contains("no registry");
    assertThat(calls()).isEmpty();
  }

  @Test
  void trustsDigestOfClassicStoreWithoutAskingRegistry() throws Exception {
    setImage(ID, "scripted-etcd@sha256:bb");
    record(Creator.COMPOSE);

    assertThat(gaps()).isEmpty();
    assertThat(calls()).isEmpty();
  }

  @Test
  void asksRegistryHourlyUntilItHasTheImage() throws Exception {
    record(Creator.COMPOSE);
    push();
    docker.record();
    assertThat(calls()).hasSize(1);

    recordAnHourLater();
    assertThat(gaps()).isEmpty();

    recordAnHourLater();
    assertThat(calls()).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource
  void refusesRecoveryIfImageCannotBePulled(Creator creator) throws Exception {
    record(creator);
    loseContainerAndImage();

    assertThatThrownBy(this::fetch)
        .hasMessageContaining("lacks the image scripted-etcd")
        .hasMessageContaining("pull access denied");
  }

  @ParameterizedTest
  @EnumSource
  void pullsImageThatRanByItsDigest(Creator creator) throws Exception {
    push();
    record(creator);
    loseContainerAndImage();

    fetch();

    assertThat(calls()).first().isEqualTo("pull --quiet -- " + DIGEST);
    assertThat(calls().contains("tag -- " + DIGEST + " scripted-etcd"))
        .isEqualTo(creator != Creator.DEFINITION);
  }

  @Test
  void takesRebuiltImageOnlyIfNoRegistryHadTheOldOne() throws Exception {
    record(Creator.DEFINITION);
    loseContainerAndImage();
    docker.host.write("/run/image-scripted-etcd", "{\"Id\": \"sha256:cc\"}\n");
    fetch();

    docker.host.write(RECORD, storedRecord());
    assertThatThrownBy(this::fetch).hasMessageContaining("lacks the image");
  }

  @Test
  void readsStoredRecordOfVersion1() throws Exception {
    docker.host.write(RECORD, storedRecord());

    assertThat(ContainerImage.read(machine, FolderDocker.NAME))
        .contains(new ContainerImage("scripted-etcd", ID, Optional.of(DIGEST), true));
  }

  private static String storedRecord() throws IOException {
    return Files.readString(Path.of("src/test/resources/stored/container-image-1.json"));
  }

  private void setImage(String id, String digest) throws IOException {
    docker.host.write(
        "/run/image", "{\"Id\": \"%s\", \"RepoDigests\": [\"%s\"]}\n".formatted(id, digest));
  }

  private void push() throws IOException {
    Files.copy(machine.resolve("/run/image"), machine.resolve("/run/registry"));
  }

  private void record(Creator creator) throws Exception {
    if (creator != Creator.COMPOSE) {
      docker.change("/Config", "Labels", Map.of());
    }
    if (creator == Creator.UNIT) {
      docker.host.unit(
          UnitFile.FOLDER + "db.service",
          "ExecStart=/usr/bin/docker run --name app-etcd-1 scripted-etcd");
    }
    docker.record();
  }

  private void recordAnHourLater() throws Exception {
    Files.setLastModifiedTime(machine.resolve(RECORD), FileTime.fromMillis(0));
    docker.record();
  }

  private void loseContainerAndImage() throws IOException {
    for (String file : List.of("container", "image", "calls")) {
      Files.deleteIfExists(machine.resolve("/run/" + file));
    }
  }

  private List<String> calls() throws IOException {
    return machine.text("/run/calls").orElse("").lines().toList();
  }

  private List<StartProblem> gaps() throws Exception {
    Installation member = docker.describe().installation();
    return Platforms.of(member).verify(new ScratchRoot(machine, machine), member);
  }

  private void fetch() throws Exception {
    Installation member = docker.describe().installation();
    Platforms.of(member).fetchImage(machine, member);
  }
}
