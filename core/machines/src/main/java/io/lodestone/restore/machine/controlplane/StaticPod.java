package io.lodestone.restore.machine.controlplane;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A pod that the kubelet runs while its manifest is in place. Immutable.
 *
 * @param arguments those by which its process differs from others of the same program
 */
@JsonTypeName("static-pod")
public record StaticPod(String program, List<String> arguments, boolean wanted) implements Service {
  public static final String MANIFESTS = "/etc/kubernetes/manifests/";
  public static final String KUBELET = "kubelet.service";
  private static final String STOPPED = "/etc/kubernetes/lodestone-stopped/";
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 250;
  private static final int LOG_BYTES = 3000;

  /** How long the kubelet gets to act on a manifest that was moved. */
  private static final Duration KUBELET_DELAY = Duration.ofSeconds(10);

  /** That delay, and the default grace period of a pod. */
  private static final Duration KILL_AFTER = KUBELET_DELAY.plusSeconds(30);

  public StaticPod {
    arguments = List.copyOf(arguments);
  }

  public static StaticPod found(Machine machine, String program, List<String> arguments) {
    return new StaticPod(program, arguments, Files.exists(machine.resolve(manifestOf(program))));
  }

  public static String manifestOf(String program) {
    return MANIFESTS + program + ".yaml";
  }

  /** Where a file of the machine is now, since a recovery moves the manifests that it stops. */
  public static Path currentPlace(Machine machine, String path) {
    Path usual = machine.resolve(path);
    Path stopped = machine.resolve(STOPPED + Machine.baseName(path));
    return path.startsWith(MANIFESTS) && Files.notExists(usual) && Files.exists(stopped)
        ? stopped
        : usual;
  }

  public String stoppedManifest() {
    return STOPPED + program + ".yaml";
  }

  @Override
  public String describe() {
    return "static pod " + program;
  }

  /** A kubelet that has reached no API server since its start stops no pod, so this signals it. */
  @Override
  public void stop(Machine machine) throws IOException, InterruptedException {
    stopAll(machine, List.of(this));
  }

  public static void stopAll(Machine machine, List<StaticPod> pods)
      throws IOException, InterruptedException {
    for (StaticPod pod : pods) {
      move(machine.resolve(manifestOf(pod.program)), machine.resolve(pod.stoppedManifest()));
    }
    awaitEnd(machine, pods);
  }

  private static void awaitEnd(Machine machine, List<StaticPod> pods)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    for (StaticPod pod : Lists.reverse(pods)) {
      pod.awaitEnd(machine, waited);
    }
  }

  private void awaitEnd(Machine machine, Stopwatch waited)
      throws IOException, InterruptedException {
    Set<ProcessHandle> signalled = new HashSet<>();
    while (machine.runs(program, arguments)) {
      if (waited.elapsed().compareTo(KILL_AFTER) > 0) {
        ownProcesses(machine).forEach(ProcessHandle::destroyForcibly);
      } else if (waited.elapsed().compareTo(KUBELET_DELAY) > 0) {
        for (ProcessHandle process : ownProcesses(machine)) {
          if (signalled.add(process)) {
            process.destroy();
          }
        }
      }
      if (waited.elapsed().compareTo(STOP_TIMEOUT) > 0) {
        throw new LodestoneException(
            program
                + " still runs on "
                + machine.hostName()
                + ", though its manifest is in "
                + STOPPED,
            "stop its container with crictl, then run the command again");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /**
   * Only a process with the manifest's whole command line, in the host's network, is this pod's.
   */
  public List<ProcessHandle> ownProcesses(Machine machine) throws IOException {
    List<String> flags =
        command(machine).stream().skip(1).filter(word -> !word.contains("$(")).toList();
    if (flags.isEmpty() || !machine.root().equals(Path.of("/"))) {
      return List.of();
    }
    return machine.processes(program, flags).stream()
        .filter(StaticPod::usesHostNetwork)
        .flatMap(id -> ProcessHandle.of(id).stream())
        .toList();
  }

  private static boolean usesHostNetwork(long process) {
    try {
      return Files.isSameFile(
          Path.of("/proc/" + process + "/ns/net"), Path.of("/proc/self/ns/net"));
    } catch (IOException e) {
      return false; // The process has ended since it was listed.
    }
  }

  /**
   * The kubelet delays a container that has crashed by up to five minutes. It keeps that delay in
   * memory, so this restarts the kubelet if the program does not appear. Other pods keep running.
   */
  @Override
  public void start(Machine machine) throws IOException, InterruptedException {
    startAll(machine, List.of(this));
  }

  public static void startAll(Machine machine, List<StaticPod> pods)
      throws IOException, InterruptedException {
    List<StaticPod> stopped =
        pods.stream().filter(pod -> Files.exists(machine.resolve(pod.stoppedManifest()))).toList();
    // A kubelet that was restarting a container finishes that, even if the manifest has just gone.
    // That process may have seen the old data, and is about to be stopped.
    awaitEnd(
        machine,
        stopped.stream()
            .filter(pod -> Files.notExists(machine.resolve(manifestOf(pod.program))))
            .toList());
    for (StaticPod pod : stopped) {
      move(machine.resolve(pod.stoppedManifest()), machine.resolve(manifestOf(pod.program)));
    }
    if (stopped.isEmpty() || UnitFile.read(machine, KUBELET).isEmpty()) {
      return;
    }
    Stopwatch waited = Stopwatch.createStarted();
    while (!allRun(machine, stopped)) {
      if (waited.elapsed().compareTo(KUBELET_DELAY) > 0) {
        // If this fails, the pod may still start. The caller waits for it, and reports if it does
        // not.
        Machine.Outcome unusedReload = new Systemctl(machine).attempt("daemon-reload");
        Machine.Outcome unused = new Systemctl(machine).attempt("restart", "kubelet.service");
        return;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private static boolean allRun(Machine machine, List<StaticPod> pods) throws IOException {
    for (StaticPod pod : pods) {
      if (!machine.runs(pod.program, pod.arguments)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public List<String> command(Machine machine) {
    return machine.find(manifestOf(program)).or(() -> machine.find(stoppedManifest())).stream()
        .flatMap(file -> YamlNode.read(file).get("spec").get("containers").items().stream())
        .filter(container -> container.get("name").text().equals(program))
        .flatMap(container -> Stream.of(container.get("command"), container.get("args")))
        .flatMap(words -> words.items().stream())
        .map(YamlNode::text)
        .toList();
  }

  @Override
  public String recentLog(Machine machine) throws IOException {
    List<Path> logs = new ArrayList<>();
    for (String pod : machine.list("/var/log/pods")) {
      if (pod.startsWith("kube-system_" + program + "-")) {
        String folder = "/var/log/pods/" + pod + "/" + program + "/";
        machine.list(folder).stream()
            .filter(name -> name.endsWith(".log"))
            .forEach(name -> logs.add(machine.resolve(folder + name)));
      }
    }
    if (logs.isEmpty()) {
      return "its container has not started; see 'journalctl -u kubelet'";
    }
    Path newest = Collections.max(logs, Comparator.comparing(log -> log.toFile().lastModified()));
    try (InputStream in = Files.newInputStream(newest)) {
      in.skipNBytes(Math.max(0, Files.size(newest) - LOG_BYTES));
      // Leaves out a line that is cut off, and the prefixes of the container runtime.
      return new String(in.readNBytes(LOG_BYTES), StandardCharsets.UTF_8)
          .replaceFirst(Files.size(newest) > LOG_BYTES ? "^.*\n(?=.)" : "", "")
          .replaceAll("(?m)^\\S+ std(out|err) [FP] ", "")
          .strip();
    }
  }

  public static void move(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      RootFiles.createOpenDirectories(DurableFiles.parent(to));
      RootFiles.moveDurably(from, to);
    }
  }
}
