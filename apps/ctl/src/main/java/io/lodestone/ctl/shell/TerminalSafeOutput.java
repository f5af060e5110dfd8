package io.lodestone.ctl.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.stream.Collectors;

/**
 * Passes whole lines on, with every character escaped that a terminal would obey, except for tabs.
 * A flush ends the line that has begun. Thread-safe.
 */
final class TerminalSafeOutput extends OutputStream {
  /** Takes one or more lines, each with its line break. */
  interface Lines {
    void print(String lines) throws IOException;
  }

  private final Lines target;

  /** The line that has begun, with one character for each byte. */
  @GuardedBy("this")
  private final StringBuilder pending = new StringBuilder();

  TerminalSafeOutput(Lines target) {
    this.target = target;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      pending.setLength(0);
      throw new InterruptedIOException("the command was stopped");
    }
    String more = new String(bytes, offset, length, ISO_8859_1);
    int end = more.lastIndexOf('\n');
    if (end >= 0) {
      pending.append(more, 0, end);
      printPending();
    }
    pending.append(more, end + 1, more.length());
  }

  @Override
  public synchronized void flush() throws IOException {
    if (!pending.isEmpty()) {
      printPending();
    }
  }

  @GuardedBy("this")
  private void printPending() throws IOException {
    String lines =
        Splitter.on('\n')
            .splitToStream(pending)
            .map(
                line ->
                    Splitter.on('\t')
                        .splitToStream(line)
                        .map(TerminalSafeOutput::visible)
                        .collect(Collectors.joining("\t")))
            .collect(Collectors.joining("\n", "", "\n"));
    pending.setLength(0);
    target.print(lines);
  }

  private static String visible(String piece) {
    ByteString bytes = ByteString.copyFrom(piece, ISO_8859_1);
    return bytes.isValidUtf8() ? KeyText.visible(bytes.toStringUtf8()) : KeyText.ofValue(bytes);
  }
}
