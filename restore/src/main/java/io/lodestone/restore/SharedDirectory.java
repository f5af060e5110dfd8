package io.lodestone.restore;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.Workspace;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One member's directories in a {@link SharedTargetSink}. A missing directory appears in one step.
 * An existing one is filled, and its owner gets the files; etcd does not start on it before it is
 * complete. Confined to one thread.
 */
@NullMarked
final class SharedDirectory implements Closeable {
  private static final String PURPOSE = InPlaceDirectory.partialName("restore");

  private final Path data;
  private final Optional<Path> separateWal;
  private final boolean isForEtcd;
  private final boolean isFilled;
  private final Closer cleanup = Closer.create();
  private final List<Workspace> workspaces = new ArrayList<>();
  private final List<Path> made = new ArrayList<>();
  private boolean published;

  private SharedDirectory(Path data, Optional<Path> separateWal, boolean isForEtcd) {
    this.data = data;
    this.separateWal = separateWal;
    this.isForEtcd = isForEtcd;
    this.isFilled = Files.isDirectory(data) || separateWal.isPresent();
  }

  static SharedDirectory ofEtcd(Path data, Optional<Path> separateWal) {
    return new SharedDirectory(data, separateWal, true);
  }

  static SharedDirectory ofStore(Path data) {
    return new SharedDirectory(data, Optional.empty(), false);
  }

  /** Prepares the directories, which must be free, and returns where to write the data. */
  Path begin() throws IOException {
    if (!isFilled) {
      workspaces.add(
          cleanup.register(
              Workspace.temporary(DurableFiles.parent(data), data.getFileName() + ".partial")));
      return built(0);
    }
    addWorkspaceIn(data);
    if (separateWal.isPresent()) {
      addWorkspaceIn(separateWal.get());
    }
    if (isForEtcd) {
      cleanup.register(this::discardMember);
      RootFiles.deleteTree(member());
      for (Path wal : walDirectories()) {
        RootFiles.createDirectories(wal);
        RootFiles.replace(new EtcdStartBlocker(wal).file(), "");
      }
      RootFiles.syncDirectory(member());
      RootFiles.syncDirectory(data);
    }
    return built(0);
  }

  private void addWorkspaceIn(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      made.add(directory);
      cleanup.register(() -> discardMade(directory));
    }
    Workspace own = cleanup.register(Workspace.temporary(directory, PURPOSE));
    workspaces.add(own);
    try (Stream<Path> others = Files.list(DurableFiles.parent(own.path()))) {
      if (others.filter(other -> other.getFileName().toString().startsWith(PURPOSE)).count() > 1) {
        throw new LodestoneException(
            "another process is writing to " + directory, "wait for it to finish");
      }
    }
  }

  private Path built(int index) {
    return workspaces.get(index).path().resolve("new");
  }

  /** Returns where to write a separate log. */
  Path builtWal() {
    return separateWal.isPresent() ? built(1) : built(0).resolve("member/wal");
  }

  private Path member() {
    return data.resolve("member");
  }

  private Path wal() {
    return separateWal.orElse(member().resolve("wal"));
  }

  /** Without its own flag, etcd would look for the log in the data directory. */
  private List<Path> walDirectories() {
    return Stream.concat(Stream.of(member().resolve("wal")), separateWal.stream()).toList();
  }

  void publish() throws IOException {
    if (!isFilled) {
      DurableFiles.requireAbsent(data);
      RootFiles.moveDurably(built(0), data);
    } else if (isForEtcd) {
      publishMember();
    } else {
      moveIn(built(0), data, FileOwners.Owner.of(data));
    }
    published = true;
  }

  /** The log comes after the database, and the blocker goes last. */
  private void publishMember() throws IOException {
    FileOwners.Owner owner = FileOwners.Owner.of(data);
    boolean hadWal = separateWal.isPresent() && !made.contains(wal());
    Path snap = built(0).resolve("member/snap");
    RootFiles.deleteTree(member().resolve("snap")); // made by an etcd that could not start
    FileOwners.giveTreeOrFail(snap, owner);
    RootFiles.moveDurably(snap, member().resolve("snap"));
    moveIn(builtWal(), wal(), hadWal ? FileOwners.Owner.of(wal()) : owner);
    if (separateWal.isPresent()) {
      RootFiles.deleteTree(member().resolve("wal"));
    }
    if (!hadWal) {
      FileOwners.giveFolder(wal(), owner, name -> name.matches(".*\\.wal|lodestone.*"));
    }
    FileOwners.giveFolder(member(), owner, name -> name.matches("snap|wal"));
    RootFiles.syncDirectory(member());
    RootFiles.deleteDurably(new EtcdStartBlocker(wal()).file());
  }

  private static void moveIn(Path built, Path directory, FileOwners.Owner owner)
      throws IOException {
    for (Path entry : InPlaceDirectory.content(built)) {
      FileOwners.giveTreeOrFail(entry, owner);
      RootFiles.moveDurably(entry, directory.resolve(entry.getFileName()));
    }
  }

  /** A separate directory keeps its blocker if it has got a log, so the next run replaces that. */
  private void discardMember() throws IOException {
    if (!published) {
      RootFiles.deleteTree(member());
      Path blocker = new EtcdStartBlocker(wal()).file();
      if (Files.isDirectory(wal()) && InPlaceDirectory.content(wal()).equals(List.of(blocker))) {
        RootFiles.deleteDurably(blocker);
      }
    }
  }

  private void discardMade(Path directory) throws IOException {
    if (!published && Files.isDirectory(directory) && InPlaceDirectory.isFree(directory)) {
      RootFiles.deleteTree(directory);
    }
  }

  IOException explain(IOException failure) {
    IOException explained = failure;
    for (Workspace workspace : workspaces) {
      explained = workspace.explain(explained);
    }
    return explained;
  }

  @Override
  public void close() throws IOException {
    cleanup.close();
  }
}
