package io.lodestone.ctl.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jline.terminal.Terminal;

/**
 * The surroundings of a command: a process, or the shell. The defaults do for streams that are no
 * terminal.
 */
public interface CtlHost {
  InputStream in();

  /** The same instance at each call, since threads take turns by its monitor. */
  OutputStream out();

  /** The same instance at each call. */
  OutputStream err();

  Map<String, String> environment();

  /** Where relative paths begin, and where programs run. */
  Path directory();

  /** Returns the hint of a library's failure. The program adds its flags and commands to it. */
  default String hint(LodestoneException failure) {
    return failure.hint();
  }

  /** Prints the prompt and reads a line, which a terminal does not show. */
  default String readPassword(String prompt) throws IOException {
    out().write(prompt.getBytes(UTF_8));
    out().flush();
    ByteString typed = readLine().orElse(ByteString.EMPTY);
    out().write('\n');
    return typed.toStringUtf8().replaceFirst("\r?\n$", "");
  }

  /**
   * The next line of the input with its line break, which the last one may lack; empty at the end.
   */
  default Optional<ByteString> readLine() throws IOException {
    ByteString.Output line = ByteString.newOutput();
    for (int next = in().read(); next >= 0; next = in().read()) {
      line.write(next);
      if (next == '\n') {
        break;
      }
    }
    return line.size() == 0 ? Optional.empty() : Optional.of(line.toByteString());
  }

  /** The terminal, if input and output are one. The caller closes it. */
  default Optional<Terminal> openTerminal() throws IOException {
    return Optional.empty();
  }

  /**
   * From now on, SIGINT and SIGTERM interrupt the calling thread, and no longer end the process.
   */
  default void interruptOnSignal() {}

  /**
   * Runs a program without input, with its output going to ours. Returns its exit code; an
   * interrupt does not end the wait.
   */
  default int run(ProcessBuilder program) throws IOException {
    Process process = program.redirectErrorStream(true).start();
    try (InputStream output = process.getInputStream()) {
      process.getOutputStream().close();
      output.transferTo(out());
      out().flush();
    } finally {
      Processes.onExit(process).join(); // a lock must outlast its program
    }
    return process.exitValue();
  }
}
