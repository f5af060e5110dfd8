package io.lodestone.restore.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.revisions.MemoryStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class DrillTest {
  private static final KeyValue LOCK =
      KeyValue.newBuilder()
          .setKey(ByteString.copyFromUtf8("lock"))
          .setCreateRevision(2)
          .setModRevision(2)
          .setVersion(1)
          .setLease(7)
          .build();
  private static final LeaseState LEASE = new LeaseState(new LeaseId(7), 60, 0);

  @TempDir Path folder;

  @Test
  void failsIfKeyHasNoLease() throws Exception {
    DrillReport report = drill().run(base(LOCK));

    assertThat(report.hash()).isEqualTo(report.memberHash());
    assertThat(report.proved()).isFalse();
    assertThat(report.violations())
        .containsExactly("the keys of 1 missing lease would never expire");
  }

  @Test
  void failsIfKeyIsAheadOfTheCluster() throws Exception {
    assertThat(drill().run(base(LOCK.toBuilder().setCreateRevision(9).build(), LEASE)).violations())
        .singleElement()
        .asString()
        .contains("row at revision 2");
  }

  @Test
  void reportsBumpThatWouldReuseRevisions() {
    assertThat(Invariants.ofBump(10, 1_000_009)).isEmpty();
    assertThat(Invariants.ofBump(10, 1_000_010)).hasSize(1);
  }

  @Test
  void reportsVoterThatRestoreWouldLeaveOut() {
    List<MemberSpec> restored = List.of(new MemberSpec("a", List.of("http://a:2380")));

    assertThat(Invariants.ofMembers(restored, List.of(member("a", false), member("b", true))))
        .isEmpty();
    assertThat(Invariants.ofMembers(restored, List.of(member("a", false), member("b", false))))
        .hasSize(1);
  }

  @Test
  void refusesProgramThatIsNotEtcd() {
    for (Path program : List.of(Path.of("/bin/true"), folder, folder.resolve("missing"))) {
      assertThatThrownBy(() -> drill().useEtcd(program, RestoredEtcdCheck.NONE))
          .isInstanceOf(InvalidConfigException.class)
          .hasMessageContaining(program.toString());
    }
  }

  @Tag("slow")
  @Tag("ci")
  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void passesOnStockEtcdWithAuthentication(String minor) throws Exception {
    EtcdRelease release = EtcdRelease.of(minor);

    DrillReport report = drillWith(release.etcd()).run(base(LOCK, LEASE, new AuthState(true, 5)));

    assertThat(report.violations()).isEmpty();
    assertThat(report.proved()).isTrue();
    assertThat(report.etcdVersion()).contains(release.version());
  }

  @Tag("slow")
  @Tag("ci")
  @Test
  void failsOnStockEtcdIfKeyHasNoLease() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");

    assertThat(drillWith(release.etcd()).run(base(LOCK)).violations())
        .contains("etcd " + release.version() + " would never expire 1 key");
  }

  @Tag("slow")
  @Test
  void reportsWhyEtcdDoesNotStart() throws Exception {
    Path damaging =
        Files.writeString(
            folder.resolve("etcd"),
            "#!/bin/sh\n[ $1 = --version ] || echo junk >"
                + folder
                + "/drill/member/snap/db\nexec "
                + EtcdRelease.of("3.5").etcd()
                + " \"$@\"\n");
    assertThat(damaging.toFile().setExecutable(true)).isTrue();

    assertThat(drillWith(damaging).run(base(LOCK, LEASE)).violations())
        .singleElement()
        .asString()
        .contains("ended with exit code", "failed to open database");
  }

  @Tag("slow")
  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void runsAnotherUsersEtcdOnlyAsThatUser() throws Exception {
    // Another user cannot enter the folders in which tests keep their files.
    Path home = Files.createTempDirectory(Path.of("/tmp"), "etcd");
    try {
      Files.copy(
          EtcdRelease.of("3.5").etcd(), home.resolve("real"), StandardCopyOption.COPY_ATTRIBUTES);
      Path etcd =
          Files.writeString(
              home.resolve("etcd"), "#!/bin/sh\nid -u >>$0.users\nexec " + home + "/real \"$@\"\n");
      Files.setAttribute(etcd, "unix:mode", 0755);
      Files.setAttribute(home, "unix:uid", 4321);

      assertThat(drillWith(etcd).run(base(LOCK, LEASE)).violations()).isEmpty();

      assertThat(Files.readAllLines(home.resolve("etcd.users"))).containsExactly("4321", "4321");
    } finally {
      DurableFiles.deleteTree(home);
    }
  }

  private Drill drill() {
    return new Drill(folder, Optional.empty(), Optional.empty(), rows -> {});
  }

  private Drill drillWith(Path etcd) throws Exception {
    Drill drill = drill();
    drill.useEtcd(etcd, RestoredEtcdCheck.NONE);
    return drill;
  }

  private static MemberList.Entry member(String name, boolean learner) {
    return new MemberList.Entry(
        name, name, List.of("http://" + name + ":2380"), List.of(), learner);
  }

  private static RevisionStream base(KeyValue key, StreamItem... sideState) {
    List<StreamItem> items =
        new ArrayList<>(
            List.of(
                new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL),
                Compaction.NEVER));
    items.addAll(List.of(sideState));
    items.addAll(
        List.of(RevisionRecord.put(new Revision(2, 0), key), new Complete(2, Instant.EPOCH)));
    return new MemoryStream(items);
  }
}
