package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.restore.root.ForeignLinkException;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.testkit.PlantedLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Root restores into a folder of the member's user. */
@NullMarked
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class SharedTargetTest {
  @TempDir Path folder;
  private Path users;
  private Path data;
  private Path roots;

  @BeforeEach
  void createFolders() throws IOException {
    users = giveAway(Files.createDirectories(folder.resolve("machine/etcd")));
    data = giveAway(Files.createDirectory(users.resolve("data")));
    roots = Files.createDirectory(folder.resolve("roots"));
  }

  private static Path giveAway(Path path) throws IOException {
    return Files.setAttribute(path, "unix:uid", 4321, LinkOption.NOFOLLOW_LINKS);
  }

  private DataDirectories member() {
    return RestoreTarget.dataDirectory(data, "m1", InitialCluster.parse("m1=http://127.0.0.1:1"));
  }

  private static void fill(RevisionSink sink) throws IOException, InterruptedException {
    for (StreamItem item : new RandomHistory(1).stream(5, 10)) {
      sink.accept(item);
    }
    assertThat(sink.commit()).isEqualTo(10);
  }

  private static void restore(RestoreTarget target) throws IOException, InterruptedException {
    target.requireFree();
    try (RevisionSink sink = target.open(StoreImportOptions.EXACT)) {
      fill(sink);
    }
  }

  private PlantedLinks links() {
    return new PlantedLinks(folder.resolve("machine"), roots, path -> false);
  }

  private void assertAllBelongsToUser() throws IOException {
    try (Stream<Path> paths = Files.walk(users)) {
      assertThat(paths.toList())
          .allSatisfy(path -> assertThat(Files.getAttribute(path, "unix:uid")).isEqualTo(4321))
          .noneMatch(path -> path.getFileName().toString().contains("partial"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/member/wal", "new-wal", "existing-wal"})
  void fillsDirectoryForItsOwnerAndFollowsNoLink(String walName) throws Exception {
    Path wal = users.resolve(walName);
    giveAway(Files.createDirectory(users.resolve("existing-wal")));
    DataDirectories target = wal.startsWith(data) ? member() : member().withWalDirectory(wal);

    assertThat(links().check(() -> restore(target))).contains(Path.of("etcd/data/member/snap"));

    assertThat(MemberDataCheck.since(0, data, wal).state()).isEqualTo(DataCondition.State.SOUND);
    assertAllBelongsToUser();
  }

  @Test
  void createsMissingDirectoryAndFollowsNoLink() throws Exception {
    Files.delete(data);

    assertThat(links().check(() -> restore(member()))).contains(Path.of("etcd/data"));

    assertThat(users.toFile().list()).containsExactly("data");
    assertThat(data.resolve("member/snap/db")).isNotEmptyFile();
  }

  @Test
  void fillsStoresDirectoryForItsOwner() throws Exception {
    restore(
        RestoreTarget.storeDirectory(
            data,
            (built, rules) ->
                new EngineSink(Files.createDirectory(built).resolve("engine"), rules)));

    assertThat(data.resolve("engine")).isNotEmptyDirectory();
    assertAllBelongsToUser();
  }

  @Test
  void blocksEtcdAndSecondRestoreMeanwhileAndLeavesNothingWithoutCommit() throws Exception {
    RevisionSink first = member().open(StoreImportOptions.EXACT);
    try (first) {
      assertThatThrownBy(() -> restore(member())).hasMessageContaining("another process");
      assertThat(new EtcdStartBlocker(data.resolve("member/wal")).isPlaced()).isTrue();
    }

    assertThat(data).isEmptyDirectory();
  }

  @Test
  void writesNothingBehindLinkThatAppearsMeanwhile() throws Exception {
    Files.createDirectories(roots.resolve("snap"));
    try (RevisionSink sink = member().open(StoreImportOptions.EXACT)) {
      Files.move(data.resolve("member"), data.resolve("renamed"));
      giveAway(Files.createSymbolicLink(data.resolve("member"), roots));

      assertThatThrownBy(() -> fill(sink)).isInstanceOf(ForeignLinkException.class);
    }

    assertThat(roots.toFile().list()).containsExactly("snap");
    assertThat(roots.resolve("snap")).isEmptyDirectory();
  }
}
