package io.lodestone.migrate.clients;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Runs commands of the user's in a shell and waits for them; what they print goes to a file. */
public final class HookRunner {
  private final Path log;
  private final Map<String, String> environment;
  private final Duration timeout;
  private final Map<String, Process> prepared = new ConcurrentHashMap<>();

  public HookRunner(Path log, Map<String, String> environment, Duration timeout) {
    this.log = log;
    this.environment = environment;
    this.timeout = timeout;
  }

  /**
   * The launcher narrows the umask for the program's own files. A user's command gets the original
   * umask.
   */
  private static final String UMASK = "umask \"${LODESTONE_UMASK:-$(umask)}\"\n";

  /** If this process dies, the shell's input ends without a line, and the command is not run. */
  private static final String AWAIT_LINE = "read -r _ || exit 1; ";

  /** The same runner with these variables in the commands' environment. */
  public HookRunner with(Map<String, String> variables) {
    return new HookRunner(log, variables, timeout);
  }

  /** Runs the command, if there is one. Fails if the command fails or takes too long. */
  public void run(String name, Optional<String> command) throws IOException, InterruptedException {
    if (command.isEmpty()) {
      return;
    }
    Process process = begin(command.get());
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

  private Process begin(String command) throws IOException {
    Process waiting = prepared.remove(command);
    if (waiting != null && waiting.isAlive()) {
      try (OutputStream input = waiting.getOutputStream()) {
        input.write('\n');
      }
      return waiting;
    }
    Process process = shell(UMASK + command);
    process.getOutputStream().close();
    return process;
  }

  private Process shell(String script) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(List.of("/bin/sh", "-c", script));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    return builder.start();
  }

  /** Starts the shell for the command, if there is one, so that its next run begins at once. */
  public void prepare(Optional<String> command) throws IOException {
    endPrepared();
    if (command.isPresent()) {
      prepared.put(command.get(), shell(AWAIT_LINE + UMASK + command.get()));
    }
  }

  /** Ends a shell whose command was prepared and not run. */
  public void endPrepared() {
    prepared.values().forEach(Process::destroyForcibly);
    prepared.clear();
  }

  private LodestoneException failed(String name, String how) {
    return new LodestoneException(
        "the " + name + " command " + how, "its output is in " + log + "; fix it and resume");
  }
}
