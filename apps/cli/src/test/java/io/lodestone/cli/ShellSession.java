package io.lodestone.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * One bash that runs blocks of commands in turn, and keeps its variables and directory between
 * them.
 */
final class ShellSession implements AutoCloseable {
  /**
   * @param failures the commands that did not exit with 0
   */
  record Result(String output, List<String> failures) {}

  private final Path scratch;
  private final Process shell;
  private final Writer input;

  /**
   * @param environment all variables of the shell
   */
  ShellSession(Path directory, Map<String, String> environment) throws IOException {
    scratch = Files.createDirectory(directory.resolve(".shell"));
    ProcessBuilder builder =
        new ProcessBuilder("bash")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(scratch.resolve("log").toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().put("SCRATCH", scratch.toString());
    shell = builder.start();
    input = shell.outputWriter(UTF_8);
    input.write("trap 'echo \"$BASH_COMMAND\" >>\"$SCRATCH/failures\"' ERR\n");
  }

  Result run(String commands) throws IOException {
    Files.writeString(scratch.resolve("block"), commands);
    Path failures = Files.writeString(scratch.resolve("failures"), "");
    input.write(". \"$SCRATCH/block\" </dev/null &>\"$SCRATCH/output\"; : >\"$SCRATCH/done\"\n");
    input.flush();
    await(commands)
        .atMost(Duration.ofMinutes(3))
        .until(() -> Files.deleteIfExists(scratch.resolve("done")));
    return new Result(Files.readString(scratch.resolve("output")), Files.readAllLines(failures));
  }

  @Override
  public void close() {
    shell.descendants().forEach(ProcessHandle::destroyForcibly);
    shell.destroyForcibly().onExit().join();
  }
}
