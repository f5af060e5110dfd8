package io.lodestone.migrate;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The last step of a migration: stops the source, or disconnects its clients for good. */
@NullMarked
@FunctionalInterface
public interface SourceRetirement {
  /** When this returns, no client reaches the source. After a crash it may be called again. */
  void retire() throws IOException, InterruptedException;
}
