package io.lodestone.restore.machine.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.Machine;
import io.lodestone.testkit.OwnThread;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StaticPodTest {
  private static final String PROGRAM = "kube-apiserver";

  @Test
  void waitsForProcessThatKubeletStartedAfterTheStop(@TempDir Path root) throws Exception {
    Machine machine = new Machine(root, "cp1", Optional.empty());
    Files.createDirectories(machine.resolve(StaticPod.MANIFESTS));
    Path manifest = Files.writeString(machine.resolve(StaticPod.manifestOf(PROGRAM)), "kind: Pod");
    StaticPod pod = StaticPod.found(machine, PROGRAM, List.of());
    pod.stop(machine);
    Path process = Files.createDirectories(root.resolve("proc/42")).resolve("cmdline");
    Files.writeString(process, PROGRAM);

    CompletableFuture<Void> start =
        OwnThread.run(() -> Assertions.assertDoesNotThrow(() -> pod.start(machine)));

    assertThatThrownBy(() -> start.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    assertThat(manifest).doesNotExist();
    Files.delete(process);
    start.get(1, TimeUnit.MINUTES);
    assertThat(manifest).exists();
  }

  @Test
  void showsEndOfNewestLogWithoutPrefixesOfRuntime(@TempDir Path root) throws Exception {
    Machine machine = new Machine(root, "cp1", Optional.empty());
    StaticPod pod = StaticPod.found(machine, PROGRAM, List.of());
    assertThat(pod.recentLog(machine)).contains("has not started");
    Path logs =
        Files.createDirectories(
            machine.resolve("/var/log/pods/kube-system_kube-apiserver-cp1_7/" + PROGRAM));
    String prefix = "2027-01-05T02:51:29.1Z stderr F ";
    Files.setLastModifiedTime(
        Files.writeString(logs.resolve("0.log"), prefix + "earlier start\n"),
        FileTime.fromMillis(0));
    Files.writeString(
        logs.resolve("1.log"), (prefix + "waiting\n").repeat(999) + prefix + "failed\n");

    assertThat(pod.recentLog(machine).lines())
        .hasSizeBetween(10, 100)
        .containsOnly("waiting", "failed")
        .endsWith("failed");
  }
}
