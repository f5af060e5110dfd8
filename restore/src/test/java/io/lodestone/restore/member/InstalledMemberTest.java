package io.lodestone.restore.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.recover.Environment;
import io.lodestone.restore.recover.MemberContract;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.ScriptedMachine;
import io.lodestone.restore.recover.SystemEnvironment;
import io.lodestone.restore.rejoin.Rejoin;
import io.lodestone.restore.repair.StartingEtcd;
import io.lodestone.restore.repair.StartingMember;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract on stock etcd 3.5, and the checks of a rejoin that need three such members. */
@Tag("slow")
final class InstalledMemberTest extends MemberContract {
  @TempDir Path folder;

  private final List<ScriptedMachine> cluster = new ArrayList<>();

  @Override
  public List<Machine> startCluster() throws Exception {
    for (String name : List.of("m1", "m2", "m3")) {
      cluster.add(new ScriptedMachine(folder.resolve(name), name, name));
    }
    for (ScriptedMachine one : cluster) {
      one.install(cluster);
      one.systemctl("start");
    }
    awaitQuorum();
    cluster.get(0).etcdctl("put", "key", "value");
    return cluster.stream().map(one -> one.machine).toList();
  }

  private void awaitQuorum() {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .until(() -> cluster.get(0).etcdctl("get", "key") != null);
  }

  @Override
  public Environment environment() {
    return new SystemEnvironment(Optional.empty());
  }

  @Override
  public StartingMember starting(int index) throws Exception {
    InstallationFinder finder = new InstallationFinder(machines.get(index));
    return new StartingEtcd(machines.get(index), finder, finder.find(Optional.empty()));
  }

  @Override
  public void addUser(int index) throws Exception {
    cluster.get(index).etcdctl("user", "add", "--no-password", "user-" + UUID.randomUUID());
  }

  @Override
  public ThrowingRunnable checkpoint(int index) throws Exception {
    String root = machines.get(index).root().toString();
    String saved = Files.createTempDirectory(folder, "saved").toString();
    ProgramRunner.run(List.of("cp", "-a", "--sparse=always", root + "/var", root + "/wal", saved));
    return () -> ProgramRunner.run(List.of("cp", "-a", saved + "/.", root));
  }

  @Override
  public boolean isRunning(int index) throws Exception {
    return cluster.get(index).isRunning();
  }

  private Recovery onFirst() {
    return Recovery.from(RecoverySource.survivor()).on(machines.get(0));
  }

  private interface Event {
    void happen() throws IOException, InterruptedException;
  }

  private void rejoinWith(RejoinStep chosen, Event event) throws Exception {
    rejoinWith(onFirst(), chosen, event);
  }

  private void rejoinWith(Recovery options, RejoinStep chosen, Event event) throws Exception {
    RecoveryListener listener =
        new RecoveryListener() {
          @Override
          public void rejoinStep(RejoinStep step) {
            try {
              if (step == chosen) {
                event.happen();
              }
            } catch (IOException | InterruptedException e) {
              throw new IllegalStateException("broken off", e);
            }
          }
        };
    try (Recovery recovery = options.reportingTo(listener);
        Rejoin rejoin = recovery.rejoin(List.of())) {
      rejoin.run(Consent.NONE);
    }
  }

  @ParameterizedTest
  @Tag("ci")
  @EnumSource(names = {"STOP", "REMOVE"})
  void keepsQuorumIfAnotherMemberStopsAfterThePlan(RejoinStep step) throws Exception {
    assertThatThrownBy(() -> rejoinWith(step, () -> cluster.get(2).systemctl("stop")))
        .isInstanceOf(LodestoneException.class);

    awaitQuorum();
    assertThat(StateDirectory.isChanging(machines.get(0))).isFalse();
  }

  @Test
  void remembersToReplaceFilesIfKilledAfterTheStop() throws Exception {
    Event kill =
        () -> {
          throw new IOException();
        };

    assertThatThrownBy(() -> rejoinWith(onFirst().replacingFiles(), RejoinStep.REMOVE, kill))
        .hasMessage("broken off");

    try (StateDirectory state = StateDirectory.open(machines.get(0), Scheduler.system())) {
      assertThat(state.isReplacingFiles(state.rejoinJournal().orElseThrow().aside())).isTrue();
    }
  }

  @Test
  void startsMemberOfInterruptedRejoinAgain() throws Exception {
    Event kill =
        () -> {
          throw new IOException();
        };
    assertThatThrownBy(() -> rejoinWith(RejoinStep.REMOVE, kill)).hasMessage("broken off");
    cluster.get(2).systemctl("stop");
    assertThatThrownBy(() -> rejoinWith(RejoinStep.REMOVE, kill))
        .hasMessageContaining("an interrupted rejoin has stopped this machine's member");

    try (Recovery recovery = onFirst()) {
      recovery.cancellingRejoin().run(Consent.NONE);
    }

    awaitQuorum();
  }
}
