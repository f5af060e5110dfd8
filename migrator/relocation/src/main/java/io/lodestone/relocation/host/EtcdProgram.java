package io.lodestone.relocation.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks an etcd program without starting a member. Stateless. */
final class EtcdProgram {
  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");

  private EtcdProgram() {}

  /** Returns its version; empty if it cannot parse these flags. */
  static Optional<String> version(Path etcd, List<String> flags)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(etcd.toString(), "--version"));
    command.addAll(flags);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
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
}
