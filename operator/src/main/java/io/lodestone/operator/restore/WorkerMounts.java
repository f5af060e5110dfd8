package io.lodestone.operator.restore;

import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.PodTemplates;
import java.nio.file.Path;

/** Where a worker finds its Secrets and its volume. Immutable. */
public record WorkerMounts(Path secrets, Path volume) {
  public static final WorkerMounts OF_POD =
      new WorkerMounts(SecretEntry.MOUNTED, PodTemplates.DATA);

  Path dataDirectory(RestoreTask.MemberVolume member) {
    return resolve(member.dataDir());
  }

  /** Returns where a path is that the operator has given for the pod's volume. */
  public Path resolve(String path) {
    return volume.resolve(PodTemplates.DATA.relativize(Path.of(path)));
  }
}
