package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RecoveryTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StartRevisionTest {
  private static final ClusterSpec CLUSTER =
      InitialCluster.parse("m1=http://127.0.0.1:1,m2=http://127.0.0.1:2,m3=http://127.0.0.1:3");

  private final List<ClusterStart> starts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private long newest = 100;
  private long backedUp = 100;
  private Instant now = Instant.EPOCH;

  private BackupPoint point(long revision) {
    return new BackupPoint(
        new Lineage(7, 1), revision, Optional.of(new LogTail(newest, now, Optional.empty())));
  }

  private MemberRound restore(String name, RecoveryTarget asked, RevisionBump bump) {
    MemberRound round =
        new MemberRound.Choice(
                RestoreTarget.dataDirectory(Path.of(name), name, CLUSTER),
                bump,
                asked,
                point(asked.revision().orElse(newest)),
                false,
                new UsedRevisions(backedUp, starts),
                now,
                warnings::add)
            .choose();
    starts.add(round.toRecord(new ClusterId(round.number()), now));
    return round;
  }

  private List<Long> restoreMembers(long revision, String... names) {
    return Stream.of(names)
        .map(name -> restore(name, RecoveryTarget.of(revision), RevisionBump.AUTO).startRevision())
        .toList();
  }

  private long restoreAll(long revision, RevisionBump bump) {
    return new StartRevision(point(revision), new UsedRevisions(backedUp, starts), warnings::add)
        .forWholeCluster(bump)
        .startRevision();
  }

  @Test
  void givesLateMemberTheRevisionOfItsRunningPeers() {
    assertThat(restoreMembers(50, "m1", "m2")).containsOnly(1_000_100L);
    backedUp = 1_000_500;
    assertThat(restoreMembers(50, "m3")).containsOnly(1_000_100L);
  }

  @Test
  void startsSecondRestoreOfSamePointAboveTheFirst() {
    assertThat(restoreMembers(50, "m1", "m2", "m3")).containsOnly(1_000_100L);
    backedUp = 1_000_500;
    assertThat(restoreMembers(50, "m3", "m1", "m2")).containsOnly(2_000_500L);
  }

  @Test
  void startsAboveClusterThatWasNeverBackedUp() {
    assertThat(restoreMembers(50, "m1", "m2", "m3")).containsOnly(1_000_100L);
    assertThat(restoreMembers(60, "m1", "m2", "m3")).containsOnly(2_000_100L);
    assertThat(restoreMembers(60, "m1", "m2", "m3")).containsOnly(3_000_100L);
  }

  @Test
  void takesNoAbandonedPointForTheNewest() {
    MemberRound first = restore("m1", RecoveryTarget.NEWEST, RevisionBump.AUTO);
    newest = 200;
    now = now.plus(Duration.ofDays(1));

    assertThatThrownBy(() -> restore("m2", RecoveryTarget.NEWEST, RevisionBump.AUTO))
        .isInstanceOf(OtherPointException.class);
    assertThat(restore("m2", RecoveryTarget.of(100), RevisionBump.AUTO).end())
        .isEqualTo(first.end());
    assertThat(restore("m3", RecoveryTarget.of(200), RevisionBump.AUTO).number()).isEqualTo(2);
  }

  @Test
  void raisesNumberOnlyIfTooSmallAndForWholeCluster() {
    RevisionBump bump = RevisionBump.atLeast(1_000);
    assertThat(restoreAll(50, bump)).isEqualTo(1_050);
    assertThat(warnings).isEmpty();
    backedUp = 2_000;
    assertThat(restoreAll(50, bump)).isEqualTo(3_000);
    assertThat(restore("m1", RecoveryTarget.of(50), bump).startRevision()).isEqualTo(1_050);
    assertThat(warnings).hasSize(2).allMatch(text -> text.contains("seen revision 2000"));
  }
}
