package io.lodestone.restore.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.restore.repair.StartHistory.Observation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartHistoryTest {
  private static Observation seen(long openedStamp, int settingsHash) {
    return new Observation(7, 5, 40, 41, openedStamp, settingsHash);
  }

  private static DataCondition data(long clusterId, long memberId, long lastLogIndex) {
    return new DataCondition(
        DataCondition.State.SOUND,
        "",
        new ClusterId(clusterId),
        40,
        1,
        List.of(),
        false,
        memberId,
        lastLogIndex);
  }

  @Test
  void countsOnlyStartsThatNothingElseExplains() {
    StartHistory twice =
        StartHistory.startingAt(seen(1, 0))
            .stalledAgain(seen(2, 0), true)
            .stalledAgain(seen(3, 0), true);

    assertThat(twice.stalledAgain(seen(4, 0), true).unexplained()).isEqualTo(2);
    assertThat(twice.stalledAgain(seen(3, 0), true).unexplained()).as("not opened").isOne();
    assertThat(twice.stalledAgain(seen(4, 1), true).unexplained()).as("new settings").isZero();
    assertThat(twice.stalledAgain(seen(4, 0), false).unexplained()).as("no quorum").isZero();
  }

  @Test
  void provesLossOnlyForSameData() {
    StartHistory history = StartHistory.startingAt(seen(1, 0)).withAcknowledgedIndex(50);

    assertThat(history.provesLossIn(data(7, 5, 41))).isTrue();
    assertThat(List.of(data(8, 5, 41), data(7, 6, 41), data(7, 5, 42)))
        .noneMatch(history::provesLossIn);
    assertThat(history.withAcknowledgedIndex(41).provesLossIn(data(7, 5, 41))).isFalse();
  }

  @Test
  void countsAppliedEntryAsProgress() {
    StartHistory history = StartHistory.startingAt(new Observation(7, 5, 39, 41, 1, 0));
    assertThat(history.isOutdatedBy(data(7, 5, 41))).isTrue();
  }
}
