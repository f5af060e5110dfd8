package io.lodestone.restore.distribution;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * The folder that {@code bindata/etcd/cluster-restore.sh} of cluster-etcd-operator takes. Of {@code
 * snapshot*.db} and of {@code static_kuberesources*.tar.gz}, that script uses the last by name.
 */
final class OpenShiftLayout extends BackupLayout {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd_HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final String RESOURCES_FOLDER = "static-pod-resources/";

  private final String time;
  private final Optional<Path> staticResources;

  OpenShiftLayout(Instant now, Optional<Path> staticResources) {
    this.time = TIME.format(now);
    this.staticResources = staticResources;
  }

  @Override
  public String name() {
    return "snapshot_" + time + ".db";
  }

  @Override
  public void check(Path folder) throws IOException {
    super.check(folder);
    requireNone(folder, "snapshot*.db");
    if (staticResources.isPresent()) {
      requireNone(folder, "static_kuberesources*.tar.gz");
      requireResources(staticResources.get());
    }
  }

  private static void requireNone(Path folder, String glob) throws IOException {
    if (Files.notExists(folder)) {
      return;
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      Iterator<Path> files = found.iterator();
      if (files.hasNext()) {
        throw new LodestoneException(
            files.next() + " exists, and OpenShift's script might pick it instead of the new one",
            "specify an empty directory, or a new path");
      }
    }
  }

  /** The script unpacks this file only after it has stopped etcd and moved its data away. */
  private static void requireResources(Path file) throws IOException {
    String hint = "specify the static_kuberesources_*.tar.gz that cluster-backup.sh wrote";
    boolean found = false;
    try (InputStream in = Files.newInputStream(file)) {
      try (InputStream gzip = new GZIPInputStream(in);
          TarArchiveInputStream tar = new TarArchiveInputStream(gzip)) {
        for (TarArchiveEntry entry = tar.getNextEntry();
            entry != null;
            entry = tar.getNextEntry()) {
          found |= entry.getName().startsWith(RESOURCES_FOLDER);
        }
        gzip.transferTo(OutputStream.nullOutputStream());
      } catch (IOException | IllegalArgumentException e) {
        throw new CorruptDataException(file + " is not a complete tar.gz", hint, e);
      }
    }
    if (!found) {
      throw new InvalidConfigException(file + " has nothing below " + RESOURCES_FOLDER, hint);
    }
  }

  @Override
  void publish(BuiltSnapshot snapshot, Path folder) throws IOException {
    if (staticResources.isPresent()) {
      String name = "static_kuberesources_" + time + ".tar.gz";
      Path copy = PrivateFiles.createFile(snapshot.file().resolveSibling(name));
      try (FileChannel out = FileChannel.open(copy, StandardOpenOption.WRITE)) {
        Files.copy(staticResources.get(), Channels.newOutputStream(out));
        out.force(true);
      }
      DurableFiles.publish(copy, folder.resolve(name));
    }
    DurableFiles.publish(snapshot.file(), folder.resolve(name()));
  }
}
