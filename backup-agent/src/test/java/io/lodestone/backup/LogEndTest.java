package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.HistoryVote.Evidence;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
final class LogEndTest {
  @TempDir Path folder;

  @Test
  void isNotContinuedByMemberThatSkipsOrLacksRevisions() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).start();
        EtcdConnection member = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      etcd.etcdctl("put", "a", "1");
      etcd.etcdctl("put", "b", "1");
      // Moves revision 3 to 7: in the row's key, and in its create and mod revision.
      String between = "_" + "\0".repeat(8) + "\n\1b";
      DatabaseEdits.replace(etcd, 0, "\3" + between + "\20\3\30\3", "\7" + between + "\20\7\30\7");

      assertThat(endAt(1).isContinuedBy(member)).isTrue();
      assertThat(endAt(2).isContinuedBy(member)).isFalse();
      assertThat(endAt(7).isContinuedBy(member)).isTrue();
      assertThat(endAt(8).isContinuedBy(member)).isFalse();
    }
  }

  private static LogEnd endAt(long revision) {
    return new LogEnd(revision, Optional.empty(), Optional.empty(), Evidence.WATCH);
  }
}
