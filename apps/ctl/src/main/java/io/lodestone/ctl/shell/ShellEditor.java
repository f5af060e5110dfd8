package io.lodestone.ctl.shell;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.ctl.command.CtlHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Optional;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;

/**
 * Lets the user edit lines in a terminal, and prints above the line that is being typed. Reading is
 * confined to one thread.
 */
final class ShellEditor {
  private static final int USUAL_COLUMNS = 80;
  private static final int USUAL_ROWS = 24;

  private final Terminal terminal;
  private final CtlHost process;
  private final LineReaderImpl reader;
  private final ShellHistory history;

  /** From now on, Ctrl-C interrupts the calling thread. */
  ShellEditor(Terminal terminal, CtlHost process) throws IOException {
    this.terminal = terminal;
    this.process = process;
    if (terminal.getWidth() <= 0 || terminal.getHeight() <= 0) {
      terminal.setSize(
          new Size(USUAL_COLUMNS, USUAL_ROWS)); // without a size, JLine shows no prompt
    }
    this.reader = new LineReaderImpl(terminal, "lodestone");
    this.history =
        ShellHistory.of(process.environment(), note -> reader.printAbove(KeyText.visible(note)));
    reader.setHistory(history);
    reader.setParser((line, cursor, context) -> TypedLine.of(line, cursor));
    reader.setOpt(LineReader.Option.DISABLE_EVENT_EXPANSION);
    reader.unsetOpt(LineReader.Option.INSERT_TAB);
    reader.unsetOpt(LineReader.Option.AUTO_REMOVE_SLASH);
    Thread shell = Thread.currentThread();
    terminal.handle(Terminal.Signal.INT, signal -> shell.interrupt());
  }

  void completeBy(Completer completer) {
    reader.setCompleter(completer);
  }

  ShellHistory history() {
    return history;
  }

  int columns() {
    return terminal.getWidth();
  }

  /** Empty after Ctrl-D. Ctrl-C discards what was typed. */
  Optional<String> readCommand(String prompt) {
    try {
      return read(prompt, Optional.empty());
    } catch (InterruptedIOException e) {
      return Optional.of("");
    }
  }

  private Optional<String> read(String prompt, Optional<Character> mask)
      throws InterruptedIOException {
    try {
      return Optional.of(
          reader.readLine(KeyText.visible(prompt).replace("%", "%%"), mask.orElse(null)));
    } catch (EndOfFileException e) {
      return Optional.empty();
    } catch (UserInterruptException e) {
      throw new InterruptedIOException("Ctrl-C");
    }
  }

  /** Surroundings for commands. Those of one host take turns in printing. */
  CtlHost newHost() {
    return new PipedShellHost(process, reader::printAbove, reader::printAbove) {
      @Override
      public InputStream in() {
        return new TypedInput();
      }

      @Override
      public Optional<ByteString> readLine() throws IOException {
        return readInput();
      }

      @Override
      public String readPassword(String prompt) throws IOException {
        return read(prompt, Optional.of('\0')).orElse("");
      }
    };
  }

  private Optional<ByteString> readInput() throws InterruptedIOException {
    return read("... ", Optional.empty()).map(line -> ByteString.copyFromUtf8(line + "\n"));
  }

  /** The lines that the user types, up to Ctrl-D. */
  @SuppressWarnings("InputStreamSlowMultibyteRead") // nobody types fast enough
  private final class TypedInput extends InputStream {
    private Optional<InputStream> line = Optional.of(nullInputStream());

    @Override
    public int read() throws IOException {
      if (line.isPresent() && line.get().available() == 0) {
        line = readInput().map(ByteString::newInput);
      }
      return line.isPresent() ? line.get().read() : -1;
    }

    /** The inherited method would swallow Ctrl-C. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int next = length == 0 ? 0 : read();
      if (length > 0 && next >= 0) {
        bytes[offset] = (byte) next;
      }
      return next < 0 ? -1 : Math.min(1, length);
    }
  }
}
