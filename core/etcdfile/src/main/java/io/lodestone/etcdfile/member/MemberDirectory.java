package io.lodestone.etcdfile.member;

import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Builds the data directory of one etcd member:
 *
 * <pre>{@code
 * <data dir>/member/snap/db                                     the database
 * <data dir>/member/snap/<term %016x>-<index %016x>.snap        the raft snapshot
 * <data dir>/member/wal/<sequence %016x>-<index %016x>.wal      the raft log; or <wal dir>/...
 * }</pre>
 *
 * All directories that are made have mode 0700. Confined to one thread.
 */
interface MemberDirectory {

  /** Prepares the directory. {@code walDir} is the value of etcd's flag {@code --wal-dir}. */
  static MemberDirectory prepare(Path dataDir, Optional<Path> walDir) throws IOException {
    return Files.isDirectory(dataDir) || walDir.isPresent()
        ? ExistingMemberDirectory.prepare(dataDir, walDir)
        : NewMemberDirectory.prepare(dataDir);
  }

  /** The path to which the database has to be written. */
  Path database();

  /** Writes the raft snapshot and the log. When this returns, they are on disk. */
  void writeLog(NewClusterLog log, long memberId) throws IOException;

  /** Completes the directory. etcd can start on it when this returns, but not before. */
  void publish() throws IOException;

  /** Removes all files, unless they were published. */
  void discard() throws IOException;

  /** Makes the directories of {@code member}, and returns the one for the database. */
  static Path createIn(Path member) throws IOException {
    PrivateFiles.createDirectory(member);
    return PrivateFiles.createDirectory(member.resolve("snap"));
  }

  /**
   * Writes a file. When this returns, its content is on disk; its name is on disk after {@link
   * #sync}.
   */
  static void write(Path file, byte[] bytes) throws IOException {
    try (FileChannel channel =
        PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
      channel.force(true);
    } catch (IOException e) {
      throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  static void sync(Path... directories) throws IOException {
    for (Path directory : List.of(directories)) {
      DurableFiles.syncDirectory(directory);
    }
  }
}
