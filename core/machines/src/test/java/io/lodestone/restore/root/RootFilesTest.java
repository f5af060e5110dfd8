package io.lodestone.restore.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@NullMarked
@EnabledIfSystemProperty(named = "user.name", matches = "root")
final class RootFilesTest {
  private static final int USER = 4321;

  @TempDir Path top;
  private Path users;
  private Path roots;

  interface Change {
    void in(Path folder) throws IOException;
  }

  @BeforeEach
  void createFolders() throws IOException {
    users = giveAway(Files.createDirectory(top.resolve("users")));
    roots = Files.createDirectory(top.resolve("roots"));
    Files.writeString(roots.resolve("file"), "root's");
  }

  private static Path giveAway(Path path) throws IOException {
    return Files.setAttribute(path, "unix:uid", USER, LinkOption.NOFOLLOW_LINKS);
  }

  private static Object ownerOf(Path path) throws IOException {
    return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
  }

  private void assertRootsFolderIsUntouched() throws IOException {
    assertThat(roots.toFile().list()).containsExactly("file");
    assertThat(roots.resolve("file")).hasContent("root's");
    assertThat(ownerOf(roots)).isEqualTo(0);
    assertThat(ownerOf(roots.resolve("file"))).isEqualTo(0);
  }

  private static FileOwners.Owner user(Path path) throws IOException {
    return FileOwners.lookUp(path, "" + USER, Optional.empty());
  }

  static Stream<Named<Change>> changes() {
    return Stream.of(
        Named.of("create", in -> RootFiles.createDirectories(in.resolve("a/b"))),
        Named.of("create open", in -> RootFiles.createOpenDirectories(in.resolve("a/b"))),
        Named.of("create temporary", in -> RootFiles.createTempDirectory(in, "a")),
        Named.of(
            "open", in -> RootFiles.open(in.resolve("file"), StandardOpenOption.WRITE).close()),
        Named.of("append", in -> RootFiles.append(in.resolve("file"), new byte[1])),
        Named.of("replace", in -> RootFiles.replace(in.resolve("file"), "new")),
        Named.of("write", in -> RootFiles.write(in.resolve("file"), "new", RootFiles.PUBLIC)),
        Named.of(
            "install", in -> RootFiles.install(in.resolve("a"), Optional.empty(), "1", "1", 0700)),
        Named.of("link", in -> RootFiles.installLink(in.resolve("a"), Path.of("file"))),
        Named.of("copy", in -> RootFiles.copy(in.resolve("file"), in.resolveSibling("copy"))),
        Named.of("move", in -> RootFiles.move(in.resolve("file"), in.resolveSibling("moved"))),
        Named.of(
            "move durably", in -> RootFiles.moveDurably(in.resolve("file"), in.resolve("moved"))),
        Named.of(
            "time",
            in -> RootFiles.setLastModifiedTime(in.resolve("file"), FileTime.fromMillis(0))),
        Named.of("delete", in -> RootFiles.deleteDurably(in.resolve("file"))),
        Named.of("delete tree", in -> RootFiles.deleteTree(in.resolve("file"))),
        Named.of("owner", in -> FileOwners.setOwner(in.resolve("file"), "1", Optional.empty())),
        Named.of("give folder", in -> FileOwners.giveFolder(in, user(in), name -> true)),
        Named.of("data", in -> FileOwners.createDataDirectory(in.resolve("a"), Optional.of("1"))),
        Named.of("workspace", in -> Workspace.temporary(in, "test").close()));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void refusesAnotherUsersLink(Change change) throws IOException {
    Path link = giveAway(Files.createSymbolicLink(users.resolve("link"), roots));

    assertThatThrownBy(() -> change.in(link))
        .isInstanceOfSatisfying(
            ForeignLinkException.class,
            e -> assertThat(e.hint()).contains("chown -h root " + link));

    assertRootsFolderIsUntouched();
  }

  @Test
  void followsAdministratorsLinksAndLeavesNothingOpenOrBehind() throws IOException {
    Path absolute = Files.createSymbolicLink(users.resolve("absolute"), users.resolve("relative"));
    Files.createSymbolicLink(users.resolve("relative"), Path.of("../disk"));

    for (Named<Change> change : changes().toList()) {
      Path disk = giveAway(Files.createDirectory(top.resolve("disk")));
      Files.writeString(disk.resolve("file"), "old");
      change.getPayload().in(absolute);
      assertThat(disk.toFile().list()).noneMatch(name -> name.contains("lodestone"));
      RootFiles.deleteTree(disk);
    }

    assertThat(users.resolve("copy")).hasContent("old");
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      assertThat(open.map(RootFilesTest::targetOf)).noneMatch(target -> target.startsWith(top));
    }
  }

  private static Path targetOf(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor);
    } catch (IOException e) {
      return descriptor; // It was closed since it was listed.
    }
  }

  @Test
  void refusesAnotherUsersLinkBehindAdministratorsLink() throws IOException {
    giveAway(Files.createSymbolicLink(users.resolve("link"), roots));
    Path way = Files.createSymbolicLink(top.resolve("way"), Path.of("users/link"));

    assertThatThrownBy(() -> RootFiles.replace(way.resolve("file"), "new"))
        .isInstanceOf(ForeignLinkException.class);
  }

  @Test
  void replacesAndDeletesLinksThemselves() throws IOException {
    Path tree = giveAway(Files.createDirectory(users.resolve("tree")));
    giveAway(Files.createSymbolicLink(tree.resolve("folder"), roots));
    giveAway(Files.createSymbolicLink(users.resolve("file"), roots.resolve("file")));
    giveAway(Files.createSymbolicLink(users.resolve(Workspace.temporaryName("file")), roots));

    RootFiles.deleteTree(tree);
    RootFiles.replace(users.resolve("file"), "new");

    assertThat(users.toFile().list()).containsExactly("file");
    assertThat(users.resolve("file")).hasContent("new");
    assertRootsFolderIsUntouched();
  }

  @Test
  void keepsWritingToWorkspaceThatIsSwappedForLink() throws IOException {
    Path data = giveAway(Files.createDirectory(users.resolve("data")));
    try (Workspace workspace = Workspace.temporary(data, "test")) {
      Files.move(data, users.resolve("renamed"));
      giveAway(Files.createSymbolicLink(data, roots));

      assertThat(Files.writeString(workspace.path().resolve("db"), "new").toRealPath())
          .startsWith(users.resolve("renamed"));
    }

    assertThat(users.resolve("renamed")).isEmptyDirectory();
    assertRootsFolderIsUntouched();
  }

  @Test
  void opensNoLinkThatTakesFoldersPlaceAfterItsCheck() throws IOException {
    Path data = Files.createDirectory(users.resolve("data"));
    Entry checked = Entry.at(data);
    Files.delete(data);
    giveAway(Files.createSymbolicLink(data, roots));

    try (Place parent = Place.of(users)) {
      assertThatThrownBy(() -> parent.enter(Path.of("data"), checked))
          .hasMessage(data + ": another process has just replaced it");
    }
  }

  @Test
  void readsNoLinkThatTakesPlaceOfAdministratorsLink() throws IOException {
    Path link = Files.createSymbolicLink(users.resolve("data"), Path.of("disk"));
    Entry checked = Entry.at(link);
    Files.move(link, users.resolve("aside"));
    giveAway(Files.createSymbolicLink(link, roots));

    assertThatThrownBy(() -> checked.readLinkAt(link)).hasMessageContaining("just replaced");
  }

  @Test
  void givesAwayNoFolderThatWasRenamedIntoPlace() throws IOException {
    Path data = Files.move(roots, users.resolve("data"));

    assertThatThrownBy(() -> FileOwners.giveFolder(data, user(data), "member"::equals))
        .hasMessageContaining("may be another folder that was renamed");

    assertThat(ownerOf(data)).isEqualTo(0);
  }

  @Test
  void givesAwayNoHardLink() throws IOException {
    Path key = Files.createLink(users.resolve("server.key"), roots.resolve("file"));

    assertThatThrownBy(() -> FileOwners.setOwner(key, "" + USER, Optional.empty()))
        .hasMessageContaining("hard link");

    assertRootsFolderIsUntouched();
  }

  @Test
  void copiesLinkWithItsOwner() throws IOException {
    Path link = giveAway(Files.createSymbolicLink(users.resolve("link"), roots));

    RootFiles.copy(link, top.resolve("saved"));
    RootFiles.copy(top.resolve("saved"), users.resolve("back"));

    assertThat(users.resolve("back")).isSymbolicLink();
    assertThat(ownerOf(users.resolve("back"))).isEqualTo(USER);
  }

  @Test
  void keepsLastingWorkspaceOnlyIfNoOtherUserHasTouchedIt() throws IOException {
    Path downloads = users.resolve("downloads");
    try (Workspace first = Workspace.lasting(downloads)) {
      Files.writeString(first.path().resolve("part"), "1");
    }
    try (Workspace second = Workspace.lasting(downloads)) {
      assertThat(second.path().resolve("part")).hasContent("1");
    }
    giveAway(Files.createSymbolicLink(downloads.resolve("next"), roots.resolve("file")));

    try (Workspace third = Workspace.lasting(downloads)) {
      assertThat(third.path()).isEmptyDirectory();
    }
    assertRootsFolderIsUntouched();
  }

  @Test
  void leavesAnotherUsersAbandonedFolderInSharedTemporaryFolder() throws IOException {
    Files.setAttribute(roots, "unix:mode", 01777);
    Path bait = giveAway(Files.createDirectory(roots.resolve("a-b-c")));
    Files.createFile(bait.resolve("lodestone-in-use.lock"));

    Workspace.temporary(roots, "test").close();

    assertThat(bait).isNotEmptyDirectory();
  }
}
