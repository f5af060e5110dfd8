package io.lodestone.backup.daemon;

import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.concurrent.Threads;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The agent as a process with the real clock. */
@NullMarked
final class AgentProcess {
  private AgentProcess() {}

  static ChildProcess start(Path settings, String... jvmOptions) throws IOException {
    return ChildProcess.start(
        JavaProgram.command(AgentProcess.class, List.of(jvmOptions), settings.toString()),
        Map.of("AWS_EC2_METADATA_DISABLED", "true", "STATE_DIRECTORY", ""),
        settings.resolveSibling(UUID.randomUUID() + ".log"));
  }

  public static void main(String[] arguments) throws InterruptedException {
    AgentDaemon daemon = AgentDaemon.start(new AgentConfigFile(Path.of(arguments[0]), Map.of()));
    Runtime.getRuntime().addShutdownHook(Threads.named("shutdown", daemon::close));
    Thread.currentThread().join();
  }
}
