package io.lodestone.restore.archive;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An etcd snapshot as a distribution has left it: bare, or inside any nesting of zip, gzip, bzip2,
 * zstd, tar and age.
 *
 * <pre>{@code
 * try (UnpackedSnapshot snapshot =
 *     SnapshotArchive.at("s3://backups/talos/prod-2026-11-01T12:00:00Z.snap.zst.age")
 *         .withAgeIdentity(Path.of("key.txt"))
 *         .unpack()) {
 *   read(snapshot.file());
 * }
 * }</pre>
 *
 * <p>Holds nothing open. Immutable: each method that takes a setting returns a new object.
 */
public final class SnapshotArchive {
  private final SnapshotLocation location;
  private Optional<Path> ageIdentity = Optional.empty();
  private Path unpackDirectory = Path.of(System.getProperty("java.io.tmpdir"));
  private Optional<ObjectStoreCredentials> credentials = Optional.empty();
  private ArchiveLimits limits = ArchiveLimits.DEFAULT;

  private SnapshotArchive(SnapshotLocation location) {
    this.location = location;
  }

  /**
   * Names a snapshot, and opens nothing.
   *
   * @param address a path, {@code -} for standard input, or an object in a bucket: {@code
   *     s3://bucket/name} or {@code minio://host:port/bucket/name}, with the options of a
   *     repository's address
   */
  public static SnapshotArchive at(String address) {
    return new SnapshotArchive(SnapshotLocation.parse(address));
  }

  /** Names a snapshot in a file, and opens nothing. */
  public static SnapshotArchive at(Path file) {
    return new SnapshotArchive(new SnapshotLocation.LocalFile(file));
  }

  static SnapshotArchive at(SnapshotLocation location) {
    return new SnapshotArchive(location);
  }

  /** Decrypts with the X25519 identities in this file, as {@code age-keygen} writes it. */
  public SnapshotArchive withAgeIdentity(Path file) {
    return with(copy -> copy.ageIdentity = Optional.of(file));
  }

  /** Unpacks below this directory, instead of the system's temporary directory. */
  public SnapshotArchive unpackingIn(Path directory) {
    return with(copy -> copy.unpackDirectory = directory);
  }

  /** Reads a bucket with these credentials, instead of those in the environment. */
  public SnapshotArchive withCredentials(ObjectStoreCredentials chosen) {
    return with(copy -> copy.credentials = Optional.of(chosen));
  }

  SnapshotArchive withLimits(ArchiveLimits chosen) {
    return with(copy -> copy.limits = chosen);
  }

  /** Returns the address for messages, without its options. */
  public String name() {
    return location.name();
  }

  /** Returns whether this is a regular file, which can be read again without a download. */
  public boolean isLocalFile() {
    return location.regularFile().isPresent();
  }

  /**
   * Returns the snapshot as a plain file, which the caller closes. A local file that may be a
   * database is returned as it is, however damaged. Anything else is streamed into a private
   * scratch directory. Standard input can be unpacked only once.
   *
   * <p>The checksums of the archive are compared, that of the snapshot is not. A damaged archive,
   * or one without a snapshot, is a {@link CorruptDataException} or a {@link
   * TruncatedDataException}.
   */
  public UnpackedSnapshot unpack() throws IOException {
    try {
      return unpack(ArchiveFormat::mayBeDatabase);
    } catch (NoSnapshotException e) {
      throw new CorruptDataException(e.getMessage(), e.hint(), e);
    }
  }

  /** Like {@link #unpack}, but any content without a database is a {@link NoSnapshotException}. */
  UnpackedSnapshot unpackRecognized() throws IOException {
    return unpack(format -> format == ArchiveFormat.BOLT);
  }

  Path unpackDirectory() {
    return unpackDirectory;
  }

  private UnpackedSnapshot unpack(Predicate<ArchiveFormat> readInPlace) throws IOException {
    SnapshotLocation.Content content = location.open(credentials);
    try (InputStream bytes = content.bytes()) {
      Optional<Path> file = location.regularFile();
      if (file.isEmpty()) {
        return extract(bytes, content.modified());
      }
      BufferedInputStream in = new BufferedInputStream(bytes);
      return readInPlace.test(ArchiveFormat.of(in))
          ? new UnpackedSnapshot(
              name(),
              file.get(),
              time(List.of(), Optional.empty(), content.modified()),
              Optional.empty())
          : extract(in, content.modified());
    }
  }

  private UnpackedSnapshot extract(InputStream in, Optional<Instant> modified) throws IOException {
    ScratchDirectory scratch = ScratchDirectory.create(unpackDirectory, "snapshot");
    try {
      SnapshotExtractor extractor = new SnapshotExtractor(name(), scratch.path(), limits);
      new ArchiveWalker(name(), new AgeDecryption(ageIdentity), limits, extractor).walk(in);
      ArchiveWalker.Entry entry = extractor.onlySnapshot();
      SnapshotTime time = time(entry.names(), entry.modified(), modified);
      // Readers of a database take its time from the file.
      Files.setLastModifiedTime(extractor.file(), FileTime.from(time.at()));
      return new UnpackedSnapshot(name(), extractor.file(), time, Optional.of(scratch));
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  private SnapshotTime time(
      List<String> entryNames, Optional<Instant> ofEntry, Optional<Instant> ofFile) {
    return Stream.concat(Stream.of(name()), entryNames.stream())
        .flatMap(path -> SnapshotTimes.inPath(path).stream())
        .findFirst()
        .map(at -> new SnapshotTime(at, SnapshotTime.Basis.NAME))
        .or(() -> ofEntry.map(at -> new SnapshotTime(at, SnapshotTime.Basis.ENTRY)))
        .or(() -> ofFile.map(at -> new SnapshotTime(at, SnapshotTime.Basis.FILE)))
        .orElseGet(() -> new SnapshotTime(Instant.now(), SnapshotTime.Basis.NONE));
  }

  private SnapshotArchive with(Consumer<SnapshotArchive> change) {
    SnapshotArchive copy = new SnapshotArchive(location);
    copy.ageIdentity = ageIdentity;
    copy.unpackDirectory = unpackDirectory;
    copy.credentials = credentials;
    copy.limits = limits;
    change.accept(copy);
    return copy;
  }
}
