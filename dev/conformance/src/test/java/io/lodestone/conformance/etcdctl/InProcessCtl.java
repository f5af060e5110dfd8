package io.lodestone.conformance.etcdctl;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.lodestone.ctl.Ctl;
import io.lodestone.ctl.StreamHost;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code lodestone ctl} on a thread as if it were a process, which spares the start of a JVM
 * for each step.
 */
final class InProcessCtl extends Process {
  private final ByteString.Output input = ByteString.newOutput();
  private final Pipe output = Pipe.open();
  private final FutureTask<Integer> exitCode;
  private final Thread thread;
  private volatile boolean killed;

  /** Starts once its input is closed. */
  InProcessCtl(ProcessBuilder program) throws IOException {
    exitCode = new FutureTask<>(() -> run(program));
    thread = new Thread(exitCode, "ctl");
  }

  private int run(ProcessBuilder program) throws IOException {
    try (OutputStream out = Channels.newOutputStream(output.sink());
        OutputStream err = untilKilled(new FileOutputStream(program.redirectError().file()))) {
      return Ctl.run(
          program.command().stream().skip(1).map(ByteString::copyFromUtf8).toList(),
          new StreamHost(
              input.toByteString().newInput(),
              out,
              err,
              program.environment(),
              program.directory().toPath(),
              Optional.empty()),
          location -> {
            throw new IOException("etcdctl reads no repositories");
          });
    }
  }

  /** A killed process writes nothing more. The thread would report a write that was interrupted. */
  private OutputStream untilKilled(OutputStream errors) {
    return new FilterOutputStream(errors) {
      @Override
      public void write(int one) throws IOException {
        if (!killed) {
          out.write(one);
        }
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new FilterOutputStream(input) {
      @Override
      public void close() {
        thread.start();
      }
    };
  }

  @Override
  public InputStream getInputStream() {
    return Channels.newInputStream(output.source());
  }

  @Override
  public InputStream getErrorStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public int waitFor() throws InterruptedException {
    thread.join();
    return exitValue();
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    unit.timedJoin(thread, timeout);
    return !thread.isAlive();
  }

  @Override
  public int exitValue() {
    if (thread.isAlive()) {
      throw new IllegalThreadStateException("the command has not ended");
    }
    return Futures.getUnchecked(exitCode);
  }

  @Override
  public void destroy() {
    killed = true;
    thread.interrupt();
  }
}
