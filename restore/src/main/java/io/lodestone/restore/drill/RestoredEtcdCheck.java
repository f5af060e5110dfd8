package io.lodestone.restore.drill;

import io.lodestone.client.EtcdConnection;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A further check of a drill, which runs while stock etcd serves the restored data. */
@NullMarked
interface RestoredEtcdCheck {
  RestoredEtcdCheck NONE = etcd -> {};

  /**
   * Keeps its own findings. A {@code LodestoneException} counts as a fault of the restored data.
   */
  void run(EtcdConnection etcd) throws IOException, InterruptedException;
}
