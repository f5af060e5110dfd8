package io.lodestone.repository.format;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the name of the machine that this process runs on. */
public final class ThisHost {
  private static final Path OF_LINUX = Path.of("/proc/sys/kernel/hostname");

  private ThisHost() {}

  /**
   * This machine's name. On Linux, the name need not resolve to an address: in containers it often
   * does not. On other systems, a name that does not resolve is a failure with a hint.
   */
  public static String name() {
    try {
      return Files.isReadable(OF_LINUX)
          ? Files.readString(OF_LINUX).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot determine this host's name: " + e.getMessage(), "add it to /etc/hosts", e);
    }
  }
}
