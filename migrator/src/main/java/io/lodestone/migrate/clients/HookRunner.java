package io.lodestone.migrate.clients;

import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs commands of the user's in a shell and waits for them; what they print goes to a file. */
public final class HookRunner {
  private static final Logger LOG = LoggerFactory.getLogger(HookRunner.class);

  private final Path log;
  private final Map<String, String> environment;
  private final Duration timeout;
  private final Optional<Path> directory;
  private final Map<String, HookShell> prepared = new ConcurrentHashMap<>();

  public HookRunner(Path log, Map<String, String> environment, Duration timeout) {
    this(log, environment, timeout, Optional.empty());
  }

  private HookRunner(
      Path log, Map<String, String> environment, Duration timeout, Optional<Path> directory) {
    this.directory = directory;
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
    return new HookRunner(log, variables, timeout, directory);
  }

  /** The same runner with this working directory; if it is empty, with that of this process. */
  public HookRunner in(Optional<Path> folder) {
    return new HookRunner(log, environment, timeout, folder);
  }

  /** Runs the command, if there is one. Fails if the command fails or takes too long. */
  public void run(String name, Optional<String> command) throws IOException, InterruptedException {
    if (command.isEmpty()) {
      return;
    }
    HookShell shell = begin(command.get());
    boolean finished;
    try {
      finished = shell.process().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      shell.kill();
    }
    if (!finished) {
      throw failed(name, "did not finish within " + timeout.toSeconds() + " s", shell);
    }
    if (shell.process().exitValue() != 0) {
      throw failed(name, "exited with code " + shell.process().exitValue(), shell);
    }
    Threads.daemon("hook-log", () -> warnOfLostOutput(name, shell)).start();
  }

  /** Runs on a thread of its own, since writers may be waiting for the command. */
  private void warnOfLostOutput(String name, HookShell shell) {
    try {
      if (shell.hasLostOutput()) {
        LOG.atWarn()
            .addKeyValue("command", name)
            .addKeyValue("file", log)
            .log("a command has run, but its output could not be written");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private HookShell begin(String command) throws IOException {
    HookShell waiting = prepared.remove(command);
    if (waiting != null && waiting.process().isAlive()) {
      try (OutputStream input = waiting.process().getOutputStream()) {
        input.write('\n');
      }
      return waiting;
    }
    HookShell shell = HookShell.start(UMASK + command, environment, directory, log);
    shell.process().getOutputStream().close();
    return shell;
  }

  /** Starts the shell for the command, if there is one, so that its next run begins at once. */
  public void prepare(Optional<String> command) throws IOException {
    endPrepared();
    if (command.isPresent()) {
      prepared.put(
          command.get(),
          HookShell.start(AWAIT_LINE + UMASK + command.get(), environment, directory, log));
    }
  }

  /** Ends a shell whose command was prepared and not run. */
  public void endPrepared() {
    prepared.values().forEach(HookShell::kill);
    prepared.clear();
  }

  private LodestoneException failed(String name, String how, HookShell shell)
      throws InterruptedException {
    String output = shell.hasLostOutput() ? "could not be written to " : "is in ";
    return new LodestoneException(
        "the " + name + " command " + how, "its output " + output + log + "; fix it and resume");
  }
}
