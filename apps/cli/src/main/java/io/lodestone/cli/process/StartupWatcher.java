package io.lodestone.cli.process;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.NullMarked;

/** The launcher's process that reports an agent which ends before it can handle signals. */
@NullMarked
public final class StartupWatcher {
  private StartupWatcher() {}

  /** Tells the watcher, if there is one, to end without a report. */
  public static void dismiss() {
    String pipe = System.getProperty("lodestone.startupWatcher");
    if (pipe == null) {
      return;
    }
    try (OutputStream out = new FileOutputStream(pipe)) {
      out.write('\n');
    } catch (IOException e) {
      // Logging is not configured yet, and the agent works without the watcher.
      System.err.println(
          "warning: cannot tell the launcher that Java has started: " + e.getMessage());
    }
  }
}
