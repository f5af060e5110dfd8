package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PacingTest {
  @TempDir Path processes;

  @ParameterizedTest
  @CsvSource({
    "backup agent, sshd, , true",
    "backup agent, etcd, never, false",
    "backup snapshot, etcd, , true",
    "backup snapshot, etcdctl, , false",
    "backup snapshot, sshd, always, true",
    "restore drill, k3s-server, , true",
    "recover --yes --rehearse, etcd, , true",
    "replica --mode raft, etcd, , true",
    "replica --mode raft, sshd, , false",
    "replica promote, etcd, always, false",
    "operator --namespace prod, sshd, , true",
    "operator worker restore, etcd, always, false",
    "migrate run, etcd, , true",
    "migrate cold, etcd, always, false",
    "migrate rollback, etcd, always, false",
    "restore --data-dir new, etcd, always, false",
    "recover --yes, etcd, always, false"
  })
  void pacesRoutineWorkBesideEtcd(String line, String process, String choice, boolean expected)
      throws IOException {
    Files.createDirectory(processes.resolve("6")); // has ended meanwhile
    Files.writeString(
        Files.createDirectory(processes.resolve("7")).resolve("comm"), process + "\n");
    List<String> arguments = List.of(line.split(" ", -1));

    assertThat(
            Pacing.isRoutine(arguments)
                && Pacing.condition(arguments, choice, processes).getAsBoolean())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "restore --data-dir new, true",
    "recover --if-needed, true",
    "operator worker restore, true",
    "backup expire, true",
    "store, true",
    "restore drill, false",
    "recover --yes --rehearse, false",
    "backup agent, false",
    "migrate run, false",
    "console, false"
  })
  void keepsDiskReserveForRoutineCommands(String line, boolean mayUse) {
    assertThat(Pacing.mayUseReserve(List.of(line.split(" ", -1)))).isEqualTo(mayUse);
  }
}
