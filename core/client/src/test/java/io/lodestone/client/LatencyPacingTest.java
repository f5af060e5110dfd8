package io.lodestone.client;

import static org.awaitility.Awaitility.await;

import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.files.BulkWork;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LatencyPacingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;

  @AfterEach
  void stopPacing() {
    BulkWork.paceIf(() -> false);
  }

  @Test
  void restsBulkThreadOnceFollowedClusterAnswersSlowly() throws Exception {
    BulkWork.paceIf(() -> true);
    Thread work = BulkWork.thread("bulk", LatencyPacingTest::workUntilInterrupted);
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        FlakyTcpProxy line = FlakyTcpProxy.to(etcd.member(0).endpoint());
        EtcdConnection connection = EtcdConnection.open(ClientOptions.of(line.endpoint()))) {
      long revision = 0;
      for (int usualRead = 0; usualRead < 10; usualRead++) {
        revision = connection.revision();
      }
      RevisionStream following =
          new EtcdClusterSource(
                  connection, SnapshotFileSource::new, FollowOptions.in(folder), Clock.systemUTC())
              .openAfter(revision);
      try (following) {
        work.start();
        await().during(Duration.ofMillis(500)).atMost(TIMEOUT).until(() -> !isResting(work));

        line.setRoundTrip(Duration.ofMillis(500));

        await().atMost(TIMEOUT).until(() -> isResting(work));
      }
    } finally {
      work.interrupt();
    }
  }

  private static boolean isResting(Thread work) {
    return work.getState() == Thread.State.TIMED_WAITING;
  }

  private static void workUntilInterrupted() {
    while (!Thread.currentThread().isInterrupted()) {
      BulkWork.advance(1 << 10);
    }
  }
}
