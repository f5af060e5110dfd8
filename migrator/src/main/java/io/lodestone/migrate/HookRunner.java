package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs commands of the user's in a shell and waits for them; what they print goes to a file. */
final class HookRunner {
  private final Path log;
  private final Map<String, String> environment;
  private final Duration timeout;

  HookRunner(Path log, Map<String, String> environment, Duration timeout) {
    this.log = log;
    this.environment = environment;
    this.timeout = timeout;
  }

  /**
   * The launcher narrows the umask for the program's own files. A user's command gets the original
   * umask.
   */
  private static final String UMASK = "umask \"${LODESTONE_UMASK:-$(umask)}\"\n";

  /** The same runner with these variables in the commands' environment. */
  HookRunner with(Map<String, String> variables) {
    return new HookRunner(log, variables, timeout);
  }

  /** Runs the command, if there is one. Fails if the command fails or takes too long. */
  void run(String name, Optional<String> command) throws IOException, InterruptedException {
    if (command.isEmpty()) {
      return;
    }
    ProcessBuilder builder = new ProcessBuilder(List.of("/bin/sh", "-c", UMASK + command.get()));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    try {
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw failed(name, "did not finish within " + timeout.toSeconds() + " s");
      }
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() != 0) {
      throw failed(name, "exited with code " + process.exitValue());
    }
  }

  private LodestoneException failed(String name, String how) {
    return new LodestoneException(
        "the " + name + " command " + how, "its output is in " + log + "; fix it and resume");
  }
}
