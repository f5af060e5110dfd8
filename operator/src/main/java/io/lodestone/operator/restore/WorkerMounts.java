package io.lodestone.operator.restore;

import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.PodTemplates;
import io.lodestone.restore.swap.DataReplacement;
import java.nio.file.Path;
import java.util.Optional;

/** Where a worker finds its Secrets and its volumes. Immutable. */
public record WorkerMounts(Path secrets, Path volume) {
  public static final WorkerMounts OF_POD =
      new WorkerMounts(SecretEntry.MOUNTED, PodTemplates.DATA);

  Path dataDirectory(RestoreTask.MemberVolume member) {
    return resolve(member.dataDir());
  }

  /** Returns where the member's log is mounted, if it has a mount of its own. */
  Path walVolume() {
    return volume.resolveSibling(volume.getFileName() + "-wal");
  }

  /** Returns where a path is that the operator has given for one of the pod's volumes. */
  public Path resolve(String path) {
    return volumeOf(path).resolve(OF_POD.volumeOf(path).relativize(Path.of(path)));
  }

  private Path volumeOf(String path) {
    return Path.of(path).startsWith(OF_POD.walVolume()) ? walVolume() : volume;
  }

  /** Describes the replacement of the data of a member of etcd, by the operator's paths. */
  public DataReplacement replacement(String dataDir, Optional<String> walDir, String name) {
    DataReplacement data = DataReplacement.ofEtcd(resolve(dataDir), name).keepingOldDataOn(volume);
    return walDir.map(wal -> data.withLogIn(resolve(wal), volumeOf(wal))).orElse(data);
  }
}
