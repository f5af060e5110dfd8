package io.lodestone.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.raft.ratis.TestCluster.Member;
import java.nio.file.Path;
import org.apache.ratis.metrics.MetricRegistries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisAppendPoolTest {
  @TempDir Path directory;

  @Test
  void ratisNeitherAnswersAppendsOnThreadsOfItsOwnNorMeasuresThem() throws Exception {
    try (TestCluster cluster = TestCluster.of(3, directory)) {
      for (Member member : cluster.members()) {
        member.put("a", "1");
      }
      cluster.assertSame();
      assertThat(Thread.getAllStackTraces().keySet())
          .extracting(Thread::getName)
          .anyMatch(name -> name.startsWith("raft-network"))
          .noneMatch(name -> name.contains("-server-thread"));
      assertThat(MetricRegistries.global()).isInstanceOf(NoMetrics.class);
    }
  }
}
