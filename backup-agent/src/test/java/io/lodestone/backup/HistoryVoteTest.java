package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.HistoryVote.Evidence;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.MemberFindings;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class HistoryVoteTest {
  private static final Set<Long> VOTERS = Set.of(1L, 2L, 3L);

  @Test
  void keepsTimelineIfMemberHasCaughtUpSinceItWasRead() {
    HistoryVote vote = new HistoryVote(VOTERS, VOTERS, Set.of(), Set.of());

    assertThat(vote.allowsNewTimeline(Evidence.READ)).isFalse();
    assertThat(vote.allowsNewTimeline(Evidence.WATCH)).isTrue();
  }

  @Test
  void isInconclusiveOnlyIfMembersOutOfReachCouldDecide() {
    HistoryVote one = new HistoryVote(VOTERS, Set.of(), Set.of(1L), Set.of());
    HistoryVote two = new HistoryVote(VOTERS, Set.of(), Set.of(1L, 2L), Set.of());
    HistoryVote single = new HistoryVote(Set.of(1L), Set.of(), Set.of(), Set.of());
    MemberFindings none = MemberFindings.NONE;

    assertThat(one.isInconclusive(none)).isTrue();
    assertThat(
            one.isInconclusive(none.excluding(List.of(new DivergedMember("2", "m2", "m2:2379")))))
        .isFalse();
    assertThat(two.isInconclusive(none)).isFalse();
    assertThat(single.isInconclusive(none)).isFalse();
  }

  @Test
  void endsTimelineOnlyIfMajorityLacksLastChange() {
    assertThat(
            new HistoryVote(VOTERS, Set.of(1L), Set.of(2L, 3L), Set.of())
                .allowsNewTimeline(Evidence.READ))
        .isTrue();
    assertThat(
            new HistoryVote(VOTERS, Set.of(1L), Set.of(2L), Set.of(3L))
                .allowsNewTimeline(Evidence.READ))
        .isFalse();
  }
}
