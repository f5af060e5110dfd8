package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectAddress;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** Where the bytes of a snapshot or of its archive are. Immutable. */
sealed interface SnapshotLocation {
  String STANDARD_INPUT = "-";

  /** Parses a path, {@code -}, or the address of an object in a bucket. */
  static SnapshotLocation parse(String address) {
    if (address.equals(STANDARD_INPUT)) {
      return new StandardInput();
    }
    ObjectStores.check(address);
    return ObjectStores.folder(address)
        .<SnapshotLocation>map(LocalFile::new)
        .orElseGet(() -> new InBucket(ObjectAddress.parse(address)));
  }

  /** Returns the location for messages, without credentials and options. */
  String name();

  /** Returns the file, if it can be read in place and at any offset. */
  default Optional<Path> regularFile() {
    return Optional.empty();
  }

  /** Returns whether {@link #open} delivers the content more than once. */
  boolean isRepeatable();

  /** Opens the content. The caller closes it. */
  Content open(Optional<ObjectStoreCredentials> credentials) throws IOException;

  /** The bytes, and the time at which they were last written. */
  record Content(InputStream bytes, Optional<Instant> modified) {}

  /** The standard input of this process. */
  record StandardInput() implements SnapshotLocation {
    @Override
    public String name() {
      return "standard input";
    }

    @Override
    public boolean isRepeatable() {
      return false;
    }

    @Override
    public Content open(Optional<ObjectStoreCredentials> credentials) {
      return new Content(new MeteredInput(System.in, bytes -> {}), Optional.empty());
    }
  }

  /** A file or a named pipe. */
  record LocalFile(Path path) implements SnapshotLocation {
    @Override
    public String name() {
      return path.toString();
    }

    @Override
    public Optional<Path> regularFile() {
      return Optional.of(path).filter(Files::isRegularFile);
    }

    @Override
    public boolean isRepeatable() {
      return regularFile().isPresent();
    }

    @Override
    public Content open(Optional<ObjectStoreCredentials> credentials) throws IOException {
      if (Files.isDirectory(path)) {
        throw new InvalidConfigException(
                path + " is a directory, not a snapshot file",
                "name the snapshot in it, unless it is a member's data directory")
            .remediedBy(RestoreRemedy.READ_MEMBER_DIRECTORY);
      }
      Instant modified = Files.getLastModifiedTime(path).toInstant();
      return new Content(
          Files.newInputStream(path), Optional.of(modified).filter(time -> isRepeatable()));
    }
  }

  /** An object in a bucket. */
  record InBucket(ObjectAddress address) implements SnapshotLocation {
    @Override
    public String name() {
      return address.toString();
    }

    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Override
    public Content open(Optional<ObjectStoreCredentials> credentials) throws IOException {
      ObjectStore store = ObjectStores.open(address.folder(), credentials);
      try {
        long size =
            store
                .size(address.name())
                .orElseThrow(
                    () ->
                        new LodestoneException(
                            "there is no object " + address,
                            "check the address; it must end with the name of the snapshot object"));
        InputStream bytes =
            size == 0 ? InputStream.nullInputStream() : store.read(address.name(), 0, size);
        return new Content(closing(bytes, store), Optional.empty());
      } catch (IOException | RuntimeException e) {
        store.close();
        throw e;
      }
    }

    private static InputStream closing(InputStream bytes, ObjectStore store) {
      return new FilterInputStream(bytes) {
        @Override
        public void close() throws IOException {
          try (store) {
            super.close();
          }
        }
      };
    }
  }
}
