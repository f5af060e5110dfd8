package io.lodestone.repository.journal;

import com.google.common.io.ByteStreams;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and writes the blocks of one file of a journal. A block is a part in the repository's
 * format, so it is compressed, hashed and encrypted like the backup itself. Immutable.
 */
@NullMarked
record JournalFile(Path path, ContentCipher cipher) {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("LODEJNL\n");
  private static final int VERSION = 1;
  private static final int FRAME_BYTES = 128 << 10;

  /** The place before a block. */
  record Offset(long bytes, int blocks) {
    static final Offset START = new Offset(0, 0);
  }

  /** Ties a block to its journal; {@code id} is random. */
  record Label(Lineage lineage, String id) {}

  record Block(Label label, List<StreamItem> items, Offset end) {}

  /** Replaces all after {@code offset} by a block, and returns its end once it is on disk. */
  Offset write(Offset offset, Label label, List<StreamItem> items) throws IOException {
    ByteString part = seal(offset, label, items);
    ByteString head =
        offset.equals(Offset.START) ? MAGIC.concat(bigEndian(VERSION)) : ByteString.EMPTY;
    try (FileChannel file =
        PrivateFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (file.size() < offset.bytes()) {
        throw new IOException(path + " was deleted or shortened");
      }
      file.truncate(offset.bytes()).position(offset.bytes());
      head.concat(bigEndian(part.size())).concat(part).writeTo(Channels.newOutputStream(file));
      file.force(false);
      return new Offset(file.position(), offset.blocks() + 1);
    }
  }

  private ByteString seal(Offset offset, Label label, List<StreamItem> items) {
    try (FrameWriter writer = new FrameWriter(FRAME_BYTES, 1)) {
      items.forEach(writer::add);
      CompressedFrames frames = writer.take();
      PartHeader header =
          new PartHeader(
              label.lineage().toString(),
              setPrefix() + label.id(),
              offset.blocks(),
              FrameStatistics.of(frames),
              Optional.empty());
      return SealedObject.part(cipher, header, frames).bytes();
    }
  }

  private String setPrefix() {
    return path.getFileName() + "/";
  }

  private static ByteString bigEndian(int number) {
    return ByteString.copyFrom(Ints.toByteArray(number));
  }

  /**
   * @throws CorruptDataException if the block is damaged or incomplete
   */
  Block read(Offset offset) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      DataInputStream in =
          new DataInputStream(Channels.newInputStream(file.position(offset.bytes())));
      if (offset.equals(Offset.START)) {
        checkHead(in);
      }
      long length = Integer.toUnsignedLong(in.readInt());
      if (length > Math.min(SealedObject.MAX_BYTES, file.size() - file.position())) {
        throw new EOFException();
      }
      OpenedObject<PartHeader> part =
          OpenedObject.part(
              path.toString(), ByteStreams.limit(in, length), cipher, new ObjectBuffer());
      return new Block(
          label(part.header(), offset),
          items(part),
          new Offset(file.position(), offset.blocks() + 1));
    } catch (EOFException | TruncatedDataException e) {
      throw damaged(path + " has an incomplete block at byte " + offset.bytes());
    }
  }

  private void checkHead(DataInputStream in) throws IOException {
    if (!ByteString.copyFrom(in.readNBytes(MAGIC.size())).equals(MAGIC)) {
      throw damaged(path + " does not begin like a journal");
    }
    int version = in.readInt();
    if (version != VERSION) {
      throw new UnsupportedFormatException(
          path + " has format version " + Integer.toUnsignedString(version),
          "use the release that wrote it, or a newer one");
    }
  }

  private Label label(PartHeader header, Offset offset) {
    Optional<Lineage> lineage = Lineage.parse(header.lineage());
    if (lineage.isEmpty()
        || header.number() != offset.blocks()
        || !header.set().startsWith(setPrefix())) {
      throw damaged(path + " has a misplaced block at byte " + offset.bytes());
    }
    return new Label(lineage.get(), header.set().substring(setPrefix().length()));
  }

  private static List<StreamItem> items(OpenedObject<PartHeader> part) {
    try (FrameReader frames = part.frames()) {
      return Stream.generate(frames::next)
          .takeWhile(Optional::isPresent)
          .map(Optional::orElseThrow)
          .toList();
    }
  }

  static CorruptDataException damaged(String what) {
    return new CorruptDataException(
        what, "check the disk, unless the agent was killed while it wrote");
  }
}
