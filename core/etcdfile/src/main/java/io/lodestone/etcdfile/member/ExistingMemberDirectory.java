package io.lodestone.etcdfile.member;

import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds a member's data in a data directory that exists already, or whose Raft log lies in a
 * directory of its own, perhaps on another disk. In both cases, the files cannot appear in one
 * step. So an {@link EtcdStartBlocker}, a file in the log's directory, keeps etcd from starting
 * until it is deleted. That is done last, when all other files are in place. If a run finds the
 * blocker of an earlier run, no etcd has used the files there, so the run deletes them. Confined to
 * one thread.
 */
final class ExistingMemberDirectory implements MemberDirectory {
  private final Path dataDir;
  private final Path member;
  private final Path walDir;

  /** The last guard is the one in the log's directory that etcd will use. */
  private final List<EtcdStartBlocker> guards;

  /** Directories that did not exist before. */
  private final List<Path> made = new ArrayList<>();

  private final ScratchDirectory scratch;
  private boolean published;

  private ExistingMemberDirectory(Path dataDir, Optional<Path> walDir) throws IOException {
    this.dataDir = dataDir;
    this.member = dataDir.resolve("member");
    this.walDir = walDir.orElse(walIn(dataDir));
    this.guards =
        Stream.concat(Stream.of(walIn(dataDir)), walDir.stream())
            .map(EtcdStartBlocker::new)
            .toList();
    make(dataDir);
    walDir.ifPresent(this::noteIfMissing);
    this.scratch = InPlaceDirectory.begin(dataDir);
  }

  static ExistingMemberDirectory prepare(Path dataDir, Optional<Path> walDir) throws IOException {
    requireFree(dataDir, walDir);
    ExistingMemberDirectory directory = new ExistingMemberDirectory(dataDir, walDir);
    try {
      directory.begin();
      return directory;
    } catch (IOException | RuntimeException e) {
      directory.discard();
      throw e;
    }
  }

  /** Fails with a hint if one of the directories holds more than an interrupted run's work. */
  static void requireFree(Path dataDir, Optional<Path> walDir) throws IOException {
    if (!isFree(dataDir)) {
      throw InPlaceDirectory.taken(dataDir);
    }
    if (walDir.isPresent() && !new EtcdStartBlocker(walDir.get()).isPlaced()) {
      InPlaceDirectory.requireFree(walDir.get());
    }
  }

  static boolean isFree(Path dataDir) throws IOException {
    boolean unfinished =
        new EtcdStartBlocker(walIn(dataDir)).isPlaced()
            && InPlaceDirectory.content(dataDir).equals(List.of(dataDir.resolve("member")));
    return unfinished || InPlaceDirectory.isFree(dataDir);
  }

  private static Path walIn(Path dataDir) {
    return dataDir.resolve("member").resolve("wal");
  }

  private void make(Path directory) throws IOException {
    noteIfMissing(directory);
    PrivateFiles.createDirectories(directory);
  }

  private void noteIfMissing(Path directory) {
    if (Files.notExists(directory)) {
      made.add(directory);
    }
  }

  private void begin() throws IOException {
    DurableFiles.deleteTree(member);
    for (EtcdStartBlocker guard : guards) {
      guard.place();
    }
    Files.deleteIfExists(segment());
    Files.deleteIfExists(unnamedSegment());
    MemberDirectory.createIn(scratch.path().resolve("member"));
  }

  private EtcdStartBlocker lastGuard() {
    return guards.get(guards.size() - 1);
  }

  private Path builtSnap() {
    return scratch.path().resolve("member").resolve("snap");
  }

  private Path segment() {
    return walDir.resolve(NewClusterLog.WAL_FILE);
  }

  /** The log's file before it is published. etcd ignores names with this ending. */
  private Path unnamedSegment() {
    return walDir.resolve(NewClusterLog.WAL_FILE + ".tmp");
  }

  @Override
  public Path database() {
    return builtSnap().resolve("db");
  }

  @Override
  public void writeLog(NewClusterLog log, long memberId) throws IOException {
    MemberDirectory.write(builtSnap().resolve(log.snapshotFile()), log.snapshot());
    MemberDirectory.write(unnamedSegment(), log.wal(memberId));
    MemberDirectory.sync(builtSnap(), walDir);
  }

  /**
   * Publishes the log after the raft snapshot, since etcd would take a log without a snapshot for
   * that of a member without data.
   */
  @Override
  public void publish() throws IOException {
    Path snap = member.resolve("snap");
    DurableFiles.deleteTree(snap); // made by an etcd that could not start
    InPlaceDirectory.publish(builtSnap(), snap);
    InPlaceDirectory.publish(unnamedSegment(), segment());
    InPlaceDirectory.giveToOwner(dataDir, member);
    if (made.contains(walDir)) {
      InPlaceDirectory.giveToOwner(dataDir, walDir);
    } else {
      InPlaceDirectory.giveToOwner(walDir, segment());
    }
    if (guards.size() > 1) {
      guards.get(0).lift();
      Files.delete(walIn(dataDir));
    }
    lastGuard().lift();
    published = true;
  }

  @Override
  public void discard() throws IOException {
    scratch.close();
    if (published) {
      return;
    }
    DurableFiles.deleteTree(member);
    if (Files.isDirectory(walDir)) {
      Files.deleteIfExists(unnamedSegment());
      Files.deleteIfExists(segment());
      lastGuard().lift();
    }
    for (Path directory : made) {
      Files.deleteIfExists(directory);
    }
  }
}
