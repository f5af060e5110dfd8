package io.lodestone.restore.machine.etcd;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.root.RootPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks an etcd program without starting a member, and knows which clusters it may join. */
public final class EtcdProgram {
  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");
  private static final Pattern MINOR = Pattern.compile("3\\.(\\d{1,4})");

  private EtcdProgram() {}

  /** Returns its version; empty if it cannot parse these flags. Root runs it as its owner. */
  public static Optional<String> version(Path etcd, List<String> flags)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("--version"));
    arguments.addAll(flags);
    ProcessBuilder builder = RootPrograms.isolatedAsOwner(etcd, arguments);
    // Older releases do not even print their version on Arm without this.
    builder.environment().put("ETCD_UNSUPPORTED_ARCH", "arm64");
    Process process = builder.start();
    process.getOutputStream().close();
    Matcher version =
        VERSION.matcher(
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    return process.waitFor() == 0 && version.find()
        ? Optional.of(version.group(1))
        : Optional.empty();
  }

  /** Returns why this program would not start with a member's flags. Runs no wrapper script. */
  public static Optional<StartProblem> problemOf(String host, Path etcd, EtcdLaunch launch)
      throws IOException, InterruptedException {
    List<String> flags = launch.command().subList(1, launch.command().size());
    try {
      if (isScript(etcd)) {
        return Optional.empty();
      }
      Optional<String> version = version(etcd, List.of());
      if (version.isEmpty()) {
        return Optional.of(
            new StartProblem(
                launch + " does not run on " + host,
                "install the release that the cluster ran, and run the command again"));
      }
      // Only systemd resolves a specifier.
      if (flags.stream().anyMatch(flag -> flag.contains("%")) || version(etcd, flags).isPresent()) {
        return Optional.empty();
      }
      return Optional.of(
          new StartProblem(
              "etcd " + version.get() + " on " + host + " does not accept the member's flags",
              "install the release that the cluster ran, or correct the flags; 'etcd --version' with them names the wrong one"));
    } catch (LodestoneException | AccessDeniedException e) {
      return Optional.empty(); // It is another user's, and cannot be run or read from here.
    }
  }

  private static boolean isScript(Path program) throws IOException {
    try (InputStream in = Files.newInputStream(program)) {
      return in.read() == '#' && in.read() == '!';
    }
  }

  /**
   * Fails with a hint unless a host's etcd has the minor release of the oldest member, or the next.
   * etcd does not check this: it admits a learner of 3.6 to a cluster of 3.4, and the learner's
   * first proposal crashes every member.
   */
  public static void requireJoinable(String host, String version, List<String> memberVersions) {
    String oldest =
        memberVersions.stream().min(Comparator.comparingInt(EtcdProgram::minor)).orElse(version);
    int step = minor(version) - minor(oldest);
    if (step < 0 || step > 1) {
      throw new LodestoneException(
          host + " has etcd " + version + ", which cannot join members of " + oldest,
          "install the same minor release there, or the next one");
    }
  }

  private static int minor(String version) {
    Matcher minor = MINOR.matcher(version);
    if (!minor.lookingAt()) {
      throw new LodestoneException(
          "'" + version + "' is not a version of etcd 3", "use a release of etcd 3 on all members");
    }
    return Integer.parseInt(minor.group(1));
  }
}
