package io.lodestone.ctl.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.LodestoneException;
import io.lodestone.ctl.command.CtlHost;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;

/**
 * The surroundings of a shell that reads its commands from a pipe or a file. Its output may still
 * be a terminal.
 */
class PipedShellHost implements CtlHost {
  private final CtlHost process;
  private final OutputStream out;
  private final OutputStream err;

  PipedShellHost(CtlHost process) {
    this(
        process,
        lines -> process.out().write(lines.getBytes(UTF_8)),
        lines -> process.err().write(lines.getBytes(UTF_8)));
  }

  PipedShellHost(CtlHost process, TerminalSafeOutput.Lines out, TerminalSafeOutput.Lines err) {
    this.process = process;
    this.out = new TerminalSafeOutput(out);
    this.err = new TerminalSafeOutput(err);
  }

  @Override
  public String hint(LodestoneException failure) {
    return process.hint(failure);
  }

  @Override
  public InputStream in() {
    return process.in();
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
    return process.environment();
  }

  @Override
  public Path directory() {
    return process.directory();
  }
}
