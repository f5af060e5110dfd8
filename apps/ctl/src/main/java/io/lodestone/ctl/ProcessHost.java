package io.lodestone.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Processes;
import io.lodestone.ctl.command.CtlHost;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.TerminalBuilder.SystemOutput;
import org.jline.terminal.impl.DumbTerminal;
import org.jline.utils.Signals;

/** The streams, variables, signals and terminal of this process. */
public final class ProcessHost implements CtlHost {
  private static final Path OWN_ARGUMENTS = Path.of("/proc/self/cmdline");

  /** Set by the launcher if it has changed LC_ALL for the JVM's sake: what it was before. */
  private static final String FORMER_LC_ALL = "lodestone.formerLcAll";

  private final InputStream in = new BufferedInputStream(new FileInputStream(FileDescriptor.in));
  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private final OutputStream err = new FileOutputStream(FileDescriptor.err);
  private final Function<LodestoneException, String> hints;

  /**
   * @param hints returns the hint of a failure, with the flags and commands of the program
   */
  public ProcessHost(Function<LodestoneException, String> hints) {
    this.hints = hints;
  }

  @Override
  public String hint(LodestoneException failure) {
    return hints.apply(failure);
  }

  /**
   * The bytes of the last arguments of this process. Java decodes arguments, and loses bytes that
   * are no text in the system's encoding. Linux still has them.
   */
  public static List<ByteString> bytesOf(List<String> arguments) throws IOException {
    if (arguments.stream().allMatch(CharMatcher.ascii()::matchesAllOf)
        || !Files.isReadable(OWN_ARGUMENTS)) {
      if (arguments.stream().anyMatch(argument -> argument.contains("\uFFFD"))) {
        throw new IOException(
            "an argument has bytes that the system's encoding does not have; pass them on standard input");
      }
      return arguments.stream().map(ByteString::copyFromUtf8).toList();
    }
    List<String> all = Splitter.on('\0').splitToList(Files.readString(OWN_ARGUMENTS, ISO_8859_1));
    int end = all.size() - 1; // a zero ends each argument
    return all.subList(end - arguments.size(), end).stream()
        .map(argument -> ByteString.copyFrom(argument, ISO_8859_1))
        .toList();
  }

  @Override
  public InputStream in() {
    return in;
  }

  @Override
  public OutputStream out() {
    return out;
  }

  @Override
  public OutputStream err() {
    return err;
  }

  @Override
  public Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    String former = System.getProperty(FORMER_LC_ALL);
    if (former != null) {
      variables.compute("LC_ALL", (name, value) -> former.isEmpty() ? null : former);
    }
    return variables;
  }

  @Override
  public Path directory() {
    return Path.of("");
  }

  @Override
  public Optional<Terminal> openTerminal() throws IOException {
    return openTerminal(SystemOutput.SysOut);
  }

  private static Optional<Terminal> openTerminal(SystemOutput output) throws IOException {
    Terminal terminal =
        TerminalBuilder.builder()
            .system(true)
            .systemOutput(output)
            .ffm(false)
            .jansi(false)
            .jna(false)
            .dumb(true)
            .color(false)
            .encoding(UTF_8)
            .build();
    if (terminal instanceof DumbTerminal) {
      terminal.close();
      return Optional.empty();
    }
    return Optional.of(terminal);
  }

  @Override
  public String readPassword(String prompt) throws IOException {
    Optional<Terminal> opened = openTerminal(SystemOutput.SysOutOrSysErr);
    if (opened.isEmpty()) {
      return CtlHost.super.readPassword(prompt);
    }
    // Closing restores the terminal's settings, and so does the end of the process.
    try (Terminal terminal = opened.get()) {
      terminal.echo(false);
      return CtlHost.super.readPassword(prompt);
    }
  }

  @Override
  public void interruptOnSignal() {
    Thread command = Thread.currentThread();
    List.of("INT", "TERM").forEach(signal -> Signals.register(signal, command::interrupt));
  }

  @Override
  public int run(ProcessBuilder program) throws IOException {
    Process process =
        program
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    process.getOutputStream().close();
    return Processes.onExit(process).join().exitValue();
  }
}
