package io.lodestone.backup.daemon;

import io.lodestone.backup.AgentListener;
import io.lodestone.backup.BackupAgent;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.StopCondition;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdClusterSource;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.Repository;
import io.lodestone.repository.TakeoverTimeout;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.EtcdCluster;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/** An agent that is let until it has reached its goal, with a clock that is wrong. */
final class OneCapture {
  private OneCapture() {}

  /**
   * @param wrong how far the agent's clock is ahead
   */
  static void run(
      EtcdCluster source, String repository, Duration wrong, StopCondition stopCondition)
      throws Exception {
    ClientOptions options = ClientOptions.of(source.endpoints().toArray(String[]::new));
    Clock clock = Clock.offset(Clock.systemUTC(), wrong);
    try (EtcdConnection connection = EtcdConnection.open(options);
        Repository opened = Repository.openOrCreate(ObjectStores.open(repository))) {
      FollowOptions follow = FollowOptions.in(Path.of(repository).resolveSibling("spool"));
      EtcdClusterSource cluster =
          new EtcdClusterSource(connection, SnapshotFileSource::new, follow, clock);
      WriterIdentity holder = new WriterIdentity("old", "elsewhere", 1);
      new BackupAgent(
              connection,
              cluster,
              opened,
              holder,
              TakeoverTimeout.WHEN_SILENT,
              FlushPolicy.DEFAULT,
              WriterSettings.DEFAULT,
              AgentListener.SILENT)
          .runOnce(stopCondition);
    }
  }
}
