package io.lodestone.cli.process;

import io.lodestone.api.LodestoneException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes the results of commands to standard output. A {@link java.io.PrintWriter} ignores errors
 * such as a full disk. This stream throws an exception instead, so that the command fails, and then
 * writes nothing more. Confined to one thread.
 */
public final class StandardOutput extends OutputStream {
  /** The output is incomplete, or its reader has closed it. */
  public static final class Failure extends LodestoneException {
    private static final long serialVersionUID = 1L;

    private Failure(IOException cause) {
      super(
          "cannot write the result: " + cause.getMessage(),
          "free up space where the output goes; it is incomplete",
          cause);
    }

    /**
     * Whether the reader has closed the output, as {@code | head} does. This is no failure of ours,
     * so nothing is printed.
     */
    public boolean isOfReader() {
      return String.valueOf(getCause().getMessage()).contains("Broken pipe");
    }
  }

  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private boolean failed;

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (failed) {
      return;
    }
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failed = true;
      throw new Failure(e);
    }
  }
}
