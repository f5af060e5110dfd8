package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.ClusterStart;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.UsedRevisions;
import java.nio.file.Path;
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
  private long backedUp = 100;

  private long restore(long revision, RevisionBump bump, RestoreTarget target) {
    BackupPoint point =
        new BackupPoint(
            new Lineage(7, 1),
            revision,
            Optional.of(new LogTail(100, Instant.EPOCH, Optional.empty())));
    ClusterStart start =
        new StartRevision(point, new UsedRevisions(backedUp, starts), warnings::add)
            .choose(bump, target);
    starts.add(start);
    return start.startRevision();
  }

  private List<Long> restoreMembers(long revision, String... names) {
    return Stream.of(names)
        .map(name -> restore(revision, RevisionBump.AUTO, member(name)))
        .toList();
  }

  private static RestoreTarget member(String name) {
    return RestoreTarget.dataDirectory(Path.of(name), name, CLUSTER);
  }

  @Test
  void givesLateMemberTheRevisionOfItsRunningPeers() {
    assertThat(restoreMembers(50, "m1", "m2", "m2")).containsOnly(1_000_100L);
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
  }

  @Test
  void raisesNumberOnlyIfTooSmallAndForWholeCluster() {
    RestoreTarget all = RestoreTarget.dataDirectories(Path.of("all"), CLUSTER);
    assertThat(restore(50, RevisionBump.atLeast(1_000), all)).isEqualTo(1_050);
    assertThat(warnings).isEmpty();
    backedUp = 2_000;
    assertThat(restore(50, RevisionBump.atLeast(1_000), all)).isEqualTo(3_000);
    assertThat(restore(50, RevisionBump.atLeast(1_000), member("m1"))).isEqualTo(1_050);
    assertThat(warnings).hasSize(2).allMatch(text -> text.contains("seen revision 2000"));
  }
}
