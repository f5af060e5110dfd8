package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A pod that the kubelet runs while its manifest is in place. Immutable.
 *
 * @param arguments those by which its process differs from others of the same program
 */
public record StaticPod(String program, List<String> arguments, boolean wanted) implements Service {
  static final String MANIFESTS = "/etc/kubernetes/manifests/";
  private static final String STOPPED = "/etc/kubernetes/lodestone-stopped/";
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 100;

  public StaticPod {
    arguments = List.copyOf(arguments);
  }

  static StaticPod found(Machine machine, String program, List<String> arguments) {
    return new StaticPod(program, arguments, Files.exists(machine.resolve(manifestOf(program))));
  }

  static String manifestOf(String program) {
    return MANIFESTS + program + ".yaml";
  }

  String stoppedManifest() {
    return STOPPED + program + ".yaml";
  }

  @Override
  public String describe() {
    return "static pod " + program;
  }

  @Override
  public void stop(Machine machine) throws IOException, InterruptedException {
    move(machine.resolve(manifestOf(program)), machine.resolve(stoppedManifest()));
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    while (machine.runs(program, arguments)) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            program
                + " still runs on "
                + machine.hostName()
                + ", though its manifest is in "
                + STOPPED,
            "start the kubelet, or stop the container with crictl; then run the recovery again");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void start(Machine machine) throws IOException {
    move(machine.resolve(stoppedManifest()), machine.resolve(manifestOf(program)));
  }

  private static void move(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.createDirectories(DurableFiles.parent(to));
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
      DurableFiles.syncDirectory(DurableFiles.parent(to));
      DurableFiles.syncDirectory(DurableFiles.parent(from));
    }
  }
}
