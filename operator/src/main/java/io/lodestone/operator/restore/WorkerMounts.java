package io.lodestone.operator.restore;

import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.PodTemplates;
import java.nio.file.Path;

/** Where a worker finds its Secrets and its volume. Immutable. */
record WorkerMounts(Path secrets, Path volume) {
  static final WorkerMounts OF_POD = new WorkerMounts(SecretEntry.MOUNTED, PodTemplates.DATA);

  Path dataDirectory(RestoreTask.MemberVolume member) {
    return volume.resolve(PodTemplates.DATA.relativize(Path.of(member.dataDir())));
  }
}
