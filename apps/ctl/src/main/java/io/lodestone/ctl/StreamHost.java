package io.lodestone.ctl;

import io.lodestone.ctl.command.CtlHost;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jline.terminal.Terminal;

/**
 * Surroundings for a command that runs inside of another program, and not as a process of its own.
 */
public record StreamHost(
    InputStream in,
    OutputStream out,
    OutputStream err,
    Map<String, String> environment,
    Path directory,
    Optional<Terminal> terminal)
    implements CtlHost {
  @Override
  public Optional<Terminal> openTerminal() {
    return terminal;
  }
}
