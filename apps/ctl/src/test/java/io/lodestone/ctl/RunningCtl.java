package io.lodestone.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.ctl.command.CtlHost;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;

/** A command on a thread of its own, into which a test types. */
final class RunningCtl implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Pipe input = Pipe.open();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final FutureTask<Integer> exitCode;
  private final Thread thread;
  private int seen;

  /**
   * @param columns the width of its terminal; 0 for none
   */
  RunningCtl(Path home, int columns, List<String> arguments) throws IOException {
    InputStream in = Channels.newInputStream(input.source());
    Optional<Terminal> terminal =
        columns == 0
            ? Optional.empty()
            : Optional.of(new ExternalTerminal("test", "xterm", in, output, UTF_8));
    terminal.ifPresent(opened -> opened.setSize(new Size(columns, 50)));
    CtlHost host =
        new StreamHost(
            in,
            output,
            output,
            Map.of("HOME", home.toString(), "PATH", System.getenv("PATH")),
            home,
            terminal);
    exitCode =
        new FutureTask<>(
            () ->
                Ctl.run(
                    arguments.stream().map(ByteString::copyFromUtf8).toList(),
                    host,
                    location -> {
                      throw new IOException("there is no repository");
                    }));
    thread = new Thread(exitCode, "ctl");
    thread.start();
  }

  /** Starts a command line without a terminal, whose words are split at blanks. */
  static RunningCtl start(Path home, List<String> endpoints, String line) throws IOException {
    return new RunningCtl(
        home,
        0,
        Splitter.on(' ').splitToList("--endpoints=" + String.join(",", endpoints) + " " + line));
  }

  /** What a command line prints that must succeed. */
  static String run(Path home, List<String> endpoints, String line) throws Exception {
    try (RunningCtl command = start(home, endpoints, line)) {
      assertThat(command.exitCode()).as(command.output()).isZero();
      return command.output();
    }
  }

  RunningCtl type(String keys) throws IOException {
    input.sink().write(ByteBuffer.wrap(keys.getBytes(UTF_8)));
    return this;
  }

  /**
   * Waits for the texts, one after the other, in what has come since the last call. Returns what
   * has come up to the last one.
   */
  String expect(String... texts) {
    int from = seen;
    for (String text : texts) {
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(output().substring(seen)).contains(text));
      seen = output().indexOf(text, seen) + text.length();
    }
    return output().substring(from, seen);
  }

  /** Standard output and standard error. */
  String output() {
    return output.toString(UTF_8).replace("\r", "");
  }

  /** Ends the input, and waits for the command. */
  int exitCode() throws IOException, InterruptedException, ExecutionException, TimeoutException {
    input.sink().close();
    return exitCode.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Does what a signal does. */
  RunningCtl interrupt() {
    thread.interrupt();
    return this;
  }

  @Override
  public void close() throws IOException {
    thread.interrupt();
    input.sink().close();
    Uninterruptibles.joinUninterruptibly(thread, PATIENCE);
  }
}
