package io.lodestone.backup.daemon;

import io.lodestone.client.ClientOptions;
import io.lodestone.inspect.space.MemberSpace;
import io.lodestone.inspect.space.Reclaim;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's task {@code defragment}: runs {@link Reclaim#defragment}, and logs its steps. */
final class Defragmentation {
  private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);

  private final ClientOptions cluster;

  Defragmentation(ClientOptions cluster) {
    this.cluster = cluster;
  }

  /** Defragments the members among the endpoints, one after another. */
  void run() throws InterruptedException {
    List<MemberSpace> members =
        Reclaim.of(cluster).reportingTo(step -> LOG.atDebug().log(step)).defragment();
    for (MemberSpace member : members) {
      LOG.atInfo()
          .addKeyValue("member", member.endpoint())
          .addKeyValue("bytesAfter", member.sizeBytes())
          .log("defragmented");
    }
  }
}
