package io.lodestone.migrate.clients;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The shell of one command of the user's, and the {@code tee} that appends its output to a log.
 *
 * <p>The shell writes to a pipe, so a full disk fails none of its writes: {@code tee} keeps reading
 * when it cannot write. It is a process and not a thread, because a daemon that the command starts
 * inherits the pipe, and would get SIGPIPE once this program has ended.
 *
 * <p>Both run in sessions of their own where the system has {@code setsid}, so the terminal's
 * signals do not reach them. Ignoring SIGHUP instead would be inherited by those daemons.
 */
record HookShell(Process process, Process logWriter) {
  private static final List<String> NEW_SESSION =
      Stream.of("/usr/bin/setsid", "/bin/setsid")
          .filter(program -> Files.isExecutable(Path.of(program)))
          .limit(1)
          .toList();

  /** A daemon can keep the pipe open for good, so the wait for the log has a limit. */
  private static final long LOG_WAIT_MILLIS = 1_000;

  static HookShell start(
      String script, Map<String, String> environment, Optional<Path> directory, Path log)
      throws IOException {
    ProcessBuilder shell = inNewSession("/bin/sh", "-c", script).redirectErrorStream(true);
    shell.environment().putAll(environment);
    directory.ifPresent(folder -> shell.directory(folder.toFile()));
    ProcessBuilder writer =
        inNewSession("tee", "-a", log.toAbsolutePath().toString())
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    List<Process> both = ProcessBuilder.startPipeline(List.of(shell, writer));
    return new HookShell(both.get(0), both.get(1));
  }

  /** A new process leads no group, so {@code setsid} does not fork, and the id stays the same. */
  private static ProcessBuilder inNewSession(String... command) {
    return new ProcessBuilder(Stream.concat(NEW_SESSION.stream(), Stream.of(command)).toList());
  }

  /** Waits briefly for the rest of the output. Returns whether some is known to be lost. */
  boolean hasLostOutput() throws InterruptedException {
    return logWriter.waitFor(LOG_WAIT_MILLIS, TimeUnit.MILLISECONDS) && logWriter.exitValue() != 0;
  }

  /** Kills the shell. The log's writer ends when its input does. */
  void kill() {
    process.destroyForcibly();
  }
}
