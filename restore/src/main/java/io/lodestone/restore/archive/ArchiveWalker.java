package io.lodestone.restore.archive;

import com.exceptionfactory.jagged.PayloadException;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.format.ZstdLibrary;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.UnsupportedZipFeatureException;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/**
 * Reads nested archives in one pass, and hands each bbolt database in them to a visitor. Reads
 * every layer to its end, so that all checksums are compared. Used once.
 *
 * <p>An {@link IOException} of a decoder means that the archive is damaged. Failures of the source
 * and of the visitor's disk pass the decoders as {@link UncheckedIOException}s, to keep them apart.
 */
final class ArchiveWalker {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String DAMAGE_HINT =
      "it is damaged or truncated; copy it again, or use another one";

  /** The decoders keep an entry's name and extended headers in memory. */
  private static final int MAX_ENTRY_HEADER_BYTES = 1 << 20;

  /**
   * The place of some content in the archive.
   *
   * @param names the names of the entries that enclose it, outermost first
   * @param modified the innermost time that a layer has recorded for it
   */
  record Entry(List<String> names, Optional<Instant> modified, int layers) {
    private static final Entry TOP = new Entry(List.of(), Optional.empty(), 0);

    private Entry decoded(Optional<Instant> time) {
      return new Entry(names, time.or(() -> modified), layers + 1);
    }

    private Entry child(ArchiveEntry entry) {
      return new Entry(
          Stream.concat(names.stream(), Stream.of(entry.getName())).toList(),
          recorded(entry.getLastModifiedDate().toInstant()).or(() -> modified),
          layers + 1);
    }
  }

  /** Receives the databases. */
  interface Visitor {
    /** Throws a failure of its own as an {@link UncheckedIOException}. */
    void database(Entry entry, InputStream content) throws IOException;

    /** Called for content that only {@code program} unpacks. */
    void foreign(String program);
  }

  private final String name;
  private final AgeDecryption age;
  private final ArchiveLimits limits;
  private final Visitor visitor;
  private long unpackedBytes;

  ArchiveWalker(String name, AgeDecryption age, ArchiveLimits limits, Visitor visitor) {
    this.name = name;
    this.age = age;
    this.limits = limits;
    this.visitor = visitor;
  }

  /** Reads {@code source}, and leaves it open. Stops at once if its format is unknown. */
  void walk(InputStream source) throws IOException {
    try {
      visit(unchecked(source), Entry.TOP);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (LodestoneException e) {
      throw e;
    } catch (UnsupportedZipFeatureException e) {
      throw new UnsupportedFormatException(
          name + " has a zip entry that cannot be read as a stream: " + e.getFeature(),
          "unpack it with unzip, and pass the snapshot itself",
          e);
    } catch (PayloadException e) {
      throw new CorruptDataException(
          name + " cannot be decrypted: a chunk does not match its authentication tag",
          DAMAGE_HINT,
          e);
    } catch (EOFException e) {
      throw new TruncatedDataException(
          name + " is truncated", "the copy is incomplete; copy it again, or use another one", e);
    } catch (IOException | RuntimeException e) {
      if (e instanceof ZstdIOException zstd
          && zstd.getErrorCode() == Zstd.errFrameParameterWindowTooLarge()) {
        throw new UnsupportedFormatException(
            name + " was packed by zstd with a window of more than 128 MiB",
            "unpack it with 'zstd -d --long=31', and pass the snapshot itself",
            e);
      }
      // The decoders report some malformed headers by unchecked exceptions.
      throw new CorruptDataException(
          name + " cannot be unpacked: " + Objects.requireNonNullElse(e.getMessage(), "malformed"),
          DAMAGE_HINT,
          e);
    }
  }

  private void visit(InputStream content, Entry entry) throws IOException {
    BufferedInputStream in =
        new BufferedInputStream(new MeteredInput(content, this::count), BUFFER_BYTES);
    ArchiveFormat format = ArchiveFormat.of(in);
    format.foreignProgram().ifPresent(visitor::foreign);
    if (entry.layers() == 0
        && (format == ArchiveFormat.UNKNOWN || format.foreignProgram().isPresent())) {
      return;
    }
    if (format.isWrapper() && entry.layers() == limits.layers()) {
      throw new LodestoneException(
          name + " has more than " + limits.layers() + " nested archives",
          "unpack it yourself, and pass the snapshot itself");
    }
    // Decoders close their input, which belongs to the enclosing layer.
    InputStream open = new MeteredInput(in, bytes -> {});
    switch (format) {
      case BOLT -> visitor.database(entry, open);
      case ZIP -> visitZip(open, entry);
      case TAR -> visitTar(open, entry);
      case GZIP -> visitGzip(open, entry);
      case BZIP2 ->
          visitDecoded(
              new BZip2CompressorInputStream(new BufferedInputStream(open), true),
              entry.decoded(Optional.empty()));
      case ZSTD -> {
        ZstdLibrary.load();
        visitDecoded(new ZstdInputStreamNoFinalizer(open), entry.decoded(Optional.empty()));
      }
      case AGE, ARMORED_AGE ->
          visitDecoded(age.open(open, format, name), entry.decoded(Optional.empty()));
      case XZ, LZ4, SEVEN_ZIP, RAR, SHORT_TEXT, UNKNOWN -> {}
    }
    in.transferTo(OutputStream.nullOutputStream());
  }

  private void visitGzip(InputStream in, Entry entry) throws IOException {
    GzipMembers gzip = new GzipMembers(in);
    visitDecoded(gzip, entry.decoded(recorded(gzip.modified())));
  }

  private void visitDecoded(InputStream decoder, Entry entry) throws IOException {
    try (decoder) {
      visit(decoder, entry);
    }
  }

  private void visitTar(InputStream in, Entry parent) throws IOException {
    HeaderMeter headers = new HeaderMeter();
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new MeteredInput(in, headers::add))) {
      for (Optional<TarArchiveEntry> next = headers.next(tar);
          next.isPresent();
          next = headers.next(tar)) {
        if (!next.get().isCheckSumOK()) {
          throw new IOException("a tar header does not match its checksum");
        }
        visit(tar, parent.child(next.get()));
      }
    }
  }

  private void visitZip(InputStream in, Entry parent) throws IOException {
    try (ZipArchiveInputStream zip = new ZipArchiveInputStream(in)) {
      ZipArchiveEntry entry = zip.getNextEntry();
      while (entry != null) {
        CheckedInputStream content = new CheckedInputStream(zip, new CRC32());
        visit(content, parent.child(entry));
        // An entry's checksum may follow its content, and is then read with the next header.
        ZipArchiveEntry next = zip.getNextEntry();
        if (entry.getCrc() != content.getChecksum().getValue()) {
          throw new IOException("a zip entry does not match its checksum");
        }
        entry = next;
      }
    }
  }

  private void count(int bytes) {
    if (Thread.currentThread().isInterrupted()) {
      throw new UncheckedIOException(new InterruptedIOException("unpacking " + name));
    }
    unpackedBytes += bytes;
    if (unpackedBytes > limits.unpackedBytes()) {
      throw new LodestoneException(
          name + " unpacks to more than " + (limits.unpackedBytes() >> 20) + " MiB",
          "unpack it yourself, and pass the snapshot itself");
    }
  }

  /** Writers that have no time record zero, which is 1970 in gzip and tar, and 1980 in zip. */
  private static Optional<Instant> recorded(Instant time) {
    return Optional.of(time).filter(SnapshotTimes::isPlausible);
  }

  private static InputStream unchecked(InputStream source) {
    return new FilterInputStream(source) {
      @Override
      public int read(byte[] buffer, int offset, int length) {
        try {
          return source.read(buffer, offset, length);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  /** Limits the bytes that a decoder reads on its way to the next entry. */
  private static final class HeaderMeter {
    private long allowance = Long.MAX_VALUE;

    <E extends ArchiveEntry> Optional<E> next(ArchiveInputStream<E> archive) throws IOException {
      allowance = MAX_ENTRY_HEADER_BYTES;
      Optional<E> next = Optional.ofNullable(archive.getNextEntry());
      allowance = Long.MAX_VALUE;
      return next;
    }

    void add(int bytes) {
      allowance -= bytes;
      if (allowance < 0) {
        throw new IllegalStateException("a tar header has more than 1 MiB");
      }
    }
  }
}
