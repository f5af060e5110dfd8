package io.lodestone.cli.option;

import io.lodestone.restore.archive.SnapshotArchive;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options for snapshots that have to be decrypted or unpacked. */
@NullMarked
public final class SnapshotArchiveOptions {
  private static final String VARIABLE = "LODESTONE_AGE_IDENTITY";

  @Option(
      names = "--age-identity",
      paramLabel = "FILE",
      description =
          "the private key for an age-encrypted snapshot, as written by age-keygen;"
              + " default: the file in LODESTONE_AGE_IDENTITY")
  private Optional<Path> ageIdentity = Optional.empty();

  @Option(
      names = "--unpack-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for unpacked snapshots and other large data; default: the"
              + " system's temporary directory")
  private Optional<Path> unpackDirectory = Optional.empty();

  /** Returns the snapshot at a path, at {@code -} or in a bucket, with these options. */
  public SnapshotArchive at(String address) {
    return applyTo(SnapshotArchive.at(address));
  }

  public SnapshotArchive applyTo(SnapshotArchive archive) {
    SnapshotArchive placed = archive.unpackingIn(unpackDirectory());
    return ageIdentity
        .or(
            () ->
                Optional.ofNullable(System.getenv(VARIABLE))
                    .filter(path -> !path.isBlank())
                    .map(Path::of))
        .map(placed::withAgeIdentity)
        .orElse(placed);
  }

  public Path unpackDirectory() {
    return unpackDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
  }
}
