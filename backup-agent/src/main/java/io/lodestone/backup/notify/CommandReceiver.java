package io.lodestone.backup.notify;

import io.lodestone.settings.Durations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Runs a program for each notification, without a shell. The program gets the notification as JSON
 * on its standard input, and in variables. Its output is dropped. Immutable.
 */
record CommandReceiver(List<String> command) implements Receiver {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public String name() {
    return "command";
  }

  @Override
  public void send(Notification notification) throws DeliveryException, InterruptedException {
    Process process = start(notification);
    try {
      feed(process, notification);
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new DeliveryException(
            command.get(0) + " did not finish within " + Durations.text(TIMEOUT));
      }
      if (process.exitValue() != 0) {
        throw new DeliveryException(command.get(0) + " exited with " + process.exitValue());
      }
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private Process start(Notification notification) throws DeliveryException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("LODESTONE_EVENT", notification.event().label());
    builder.environment().put("LODESTONE_CLUSTER", notification.cluster());
    builder.environment().put("LODESTONE_MESSAGE", notification.summary());
    try {
      return builder.start();
    } catch (IOException e) {
      throw new DeliveryException(command.get(0) + " is not an executable that the agent can run");
    }
  }

  /** A notification is smaller than a pipe's buffer, so this does not wait. */
  private static void feed(Process process, Notification notification) {
    try (OutputStream in = process.getOutputStream()) {
      in.write((notification.toJson() + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LoggerFactory.getLogger(CommandReceiver.class)
          .atDebug()
          .setCause(e)
          .log("the command does not read its input");
    }
  }
}
