package io.lodestone.migrate.journal;

import io.lodestone.api.FailureText;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends lines to a journal, each completely or not at all. A second file reserves space, which is
 * given up when the disk is full. Confined to one thread.
 */
final class JournalFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);
  private static final int BLOCK_BYTES = 4096;
  private static final int RESERVE_BYTES = 8 * BLOCK_BYTES;

  /** Random, since a file system may compress zeros. */
  private static final byte[] FILLER = filler();

  private final Path file;
  private final Path reserve;
  private final FileChannel channel;
  private final Optional<Object> identity;
  private long length;
  private long syncedLength;

  /** Whether a failed write has left bytes behind {@link #length}. */
  private boolean torn;

  /** Cuts the file, which need not exist, to {@code length}. */
  JournalFile(Path file, long length) throws IOException {
    this.file = file;
    this.reserve = file.resolveSibling(file.getFileName() + ".reserve");
    this.channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    this.length = length;
    this.syncedLength = length;
    try {
      channel.truncate(length);
      channel.force(true);
      DurableFiles.syncDirectory(DurableFiles.parent(file));
      this.identity = identityOnDisk();
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static byte[] filler() {
    byte[] bytes = new byte[RESERVE_BYTES];
    new SplittableRandom(0).nextBytes(bytes);
    return bytes;
  }

  private Optional<Object> identityOnDisk() throws IOException {
    return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
  }

  /** Whether the file was deleted or replaced since it was opened. */
  boolean isLost() {
    try {
      return !identityOnDisk().equals(identity);
    } catch (IOException e) {
      return e instanceof NoSuchFileException; // A failing disk may recover.
    }
  }

  /** Sets space aside for later lines, as far as the disk has any. */
  void reserveSpace() {
    try (FileChannel out =
        PrivateFiles.open(reserve, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      ByteBuffer missing =
          ByteBuffer.wrap(FILLER).position((int) Math.min(out.size(), RESERVE_BYTES));
      while (missing.hasRemaining()) {
        out.write(missing);
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot reserve space for the journal");
    }
  }

  void releaseSpace() throws IOException {
    Files.deleteIfExists(reserve);
  }

  /** The length at the last sync, if lines were written since. */
  OptionalLong syncedLength() {
    return syncedLength < length ? OptionalLong.of(syncedLength) : OptionalLong.empty();
  }

  /** Adds a line. If this fails, no reader takes it for a part of the journal. */
  void append(byte[] line, boolean sync) throws IOException {
    while (true) {
      try {
        write(line, sync);
        return;
      } catch (IOException e) {
        if (!channel.isOpen() || !tryFreeBlock(e)) {
          throw e;
        }
      }
    }
  }

  private void write(byte[] line, boolean sync) throws IOException {
    if (torn) {
      channel.truncate(length);
      torn = false;
    }
    ByteBuffer bytes = ByteBuffer.wrap(line);
    try {
      channel.position(length);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      if (sync) {
        channel.force(false);
        syncedLength = length + line.length;
      }
    } catch (IOException e) {
      // A whole line that cannot be taken back is what the next run reads, so it counts.
      if (tryCut(e) || bytes.hasRemaining()) {
        throw e;
      }
      torn = false;
      LOG.atWarn().addKeyValue("reason", FailureText.reason(e)).log("cannot sync the journal");
    }
    length += line.length;
  }

  private boolean tryCut(IOException failure) {
    try {
      channel.truncate(length);
    } catch (IOException e) {
      failure.addSuppressed(e);
      torn = true;
    }
    return !torn;
  }

  private boolean tryFreeBlock(IOException failure) {
    try (FileChannel spare = FileChannel.open(reserve, StandardOpenOption.WRITE)) {
      long size = spare.size();
      spare.truncate(Math.max(0, size - BLOCK_BYTES));
      return size > 0;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
