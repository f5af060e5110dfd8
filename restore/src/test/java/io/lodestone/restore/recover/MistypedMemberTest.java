package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lone member has lost its quorum, since a second one was added with a wrong peer URL. */
@NullMarked
@Tag("slow")
final class MistypedMemberTest {
  private final ScriptedMachine host;
  private final Path snapshot;
  private final String wrongUrl = "http://127.0.0.1:" + FreePorts.take(1).get(0);
  private final List<String> warnings = new ArrayList<>();
  private final RecoveryListener listener =
      new RecoveryListener() {
        @Override
        public void warning(String text) {
          warnings.add(text);
        }
      };

  MistypedMemberTest(@TempDir Path folder) {
    host = new ScriptedMachine(folder.resolve("root"), "host", "m1");
    snapshot = folder.resolve("snapshot.db");
  }

  @BeforeEach
  void addMemberThatNeverStarts() throws Exception {
    host.install(List.of(host));
    host.systemctl("start");
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .untilAsserted(() -> assertThat(host.etcdctl("put", "key", "kept")).contains("OK"));
    host.etcdctl("member", "add", "m2", "--peer-urls=" + wrongUrl);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> host.etcdctl("endpoint", "status").contains(", false, false,"));
    host.etcdctl("snapshot", "save", snapshot.toString());
  }

  @AfterEach
  void stop() throws Exception {
    host.systemctl("stop");
  }

  @Test
  void recoversStoppedSurvivorWithoutThatMember() throws Exception {
    host.systemctl("stop");

    try (Recovery recovery = from(RecoverySource.survivor())) {
      assertThat(recovery.run()).hasSize(1);
    }

    assertThat(warnings).anyMatch(text -> text.contains(wrongUrl + "], which was added but never"));
    assertThat(host.etcdctl("get", "key")).contains("kept");
    assertThat(host.etcdctl("put", "later", "1")).contains("OK");
  }

  @Test
  void takesMembersOfSnapshotFromRunningMember() throws Exception {
    try (Recovery recovery = from(RecoverySource.snapshot(SnapshotArchive.at(snapshot)))) {
      assertThat(recovery.plan().plan().members()).map(MemberSpec::name).containsExactly("m1");
    }
  }

  @Test
  void namesBothCausesIfOnlySnapshotIsLeft() throws Exception {
    Restore restore = Restore.from(RestoreSource.snapshotFile(snapshot));

    assertThatThrownBy(() -> restore.recordedMembers().voters(warnings::add))
        .hasMessageContainingAll(wrongUrl, "never started", "3.5.19")
        .isInstanceOfSatisfying(
            LodestoneException.class,
            refusal -> assertThat(refusal.hint()).contains("m1=" + host.peer));
  }

  private Recovery from(RecoverySource source) {
    return Recovery.from(source).on(host.machine).reportingTo(listener);
  }
}
