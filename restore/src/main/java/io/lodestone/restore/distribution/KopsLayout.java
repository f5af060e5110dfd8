package io.lodestone.restore.distribution;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * One backup in the store of etcd-manager: a folder with the gzipped snapshot, and a {@code
 * BackupInfo} in protobuf's JSON. See {@code pkg/backup/vfs.go} and {@code pkg/etcd/restore.go} of
 * kubernetes-sigs/etcd-manager.
 */
final class KopsLayout extends BackupLayout {
  private static final Pattern VERSION = Pattern.compile("3\\.\\d+\\.\\d+");
  private static final int BUFFER_BYTES = 64 << 10;

  private final Instant now;
  private final Optional<String> etcdVersion;

  KopsLayout(Instant now, Optional<String> etcdVersion) {
    if (etcdVersion.filter(VERSION.asMatchPredicate().negate()).isPresent()) {
      throw new InvalidConfigException(
          "'" + etcdVersion.get() + "' is not an etcd version", "write it like 3.5.30");
    }
    this.now = now.truncatedTo(ChronoUnit.SECONDS);
    this.etcdVersion = etcdVersion;
  }

  @Override
  public String name() {
    return now + "-000001";
  }

  @Override
  void checkOrigin(StreamOrigin origin) {
    String unused = version(origin);
  }

  /** etcd-manager opens the snapshot with the release of etcd that this version selects. */
  private String version(StreamOrigin origin) {
    return etcdVersion
        .or(() -> Optional.of(origin.serverVersion()).filter(VERSION.asMatchPredicate()))
        .orElseThrow(
            () ->
                new InvalidConfigException(
                        "kops needs the etcd version, and the source does not record it",
                        "use the etcdVersion from one of the cluster's _etcd_backup.meta files")
                    .remediedBy(RestoreRemedy.NAME_ETCD_VERSION));
  }

  @Override
  void publish(BuiltSnapshot snapshot, Path folder) throws IOException {
    Path backup = PrivateFiles.createDirectory(snapshot.file().resolveSibling("backup"));
    try (FileChannel out = create(backup.resolve("etcd.backup.gz"));
        GZIPOutputStream gzip = new GZIPOutputStream(Channels.newOutputStream(out), BUFFER_BYTES)) {
      Files.copy(snapshot.file(), gzip);
      gzip.finish();
      out.force(true);
    }
    try (FileChannel out = create(backup.resolve("_etcd_backup.meta"))) {
      Channels.newOutputStream(out).write(backupInfo(snapshot));
      out.force(true);
    }
    DurableFiles.syncDirectory(backup);
    DurableFiles.publish(backup, folder.resolve(name()));
  }

  private static FileChannel create(Path file) throws IOException {
    return PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  private byte[] backupInfo(BuiltSnapshot snapshot) throws IOException {
    JsonMapper json = JsonMappers.plain();
    String version = version(snapshot.origin());
    ObjectNode info = json.createObjectNode();
    // Protobuf's JSON has 64-bit numbers as strings.
    info.put("etcdVersion", version)
        .put("timestamp", Long.toString(snapshot.stateOf().getEpochSecond()));
    info.putObject("clusterSpec").put("memberCount", snapshot.voters()).put("etcdVersion", version);
    return json.writerWithDefaultPrettyPrinter().writeValueAsBytes(info);
  }
}
