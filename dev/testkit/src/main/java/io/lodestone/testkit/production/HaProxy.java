package io.lodestone.testkit.production;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Debian's HAProxy on loopback, which passes TCP connections to one of two servers. */
public final class HaProxy implements AutoCloseable {
  private final int port;
  private final int adminPort;
  private final ChildProcess process;

  private HaProxy(int port, int adminPort, ChildProcess process) {
    this.port = port;
    this.adminPort = adminPort;
    this.process = process;
  }

  public static boolean isInstalled() {
    return findProgram().isPresent();
  }

  private static Optional<Path> findProgram() {
    return ProgramFolders.find("haproxy", "usr/sbin", "haproxy");
  }

  /** Starts in front of {@code first}, and returns at once. Both servers are {@code host:port}. */
  public static HaProxy start(String first, String second, Path folder) throws IOException {
    List<Integer> ports = FreePorts.take(2);
    Path settings =
        Files.writeString(
            folder.resolve("haproxy.cfg"),
            String.format(
                Locale.ROOT,
                """
                global
                  maxconn 100
                  stats socket ipv4@127.0.0.1:%s level admin
                listen etcd
                  mode tcp
                  bind 127.0.0.1:%s
                  timeout connect 5s
                  timeout client 10m
                  timeout server 10m
                  server first %s
                  server second %s disabled
                """,
                ports.get(1),
                ports.get(0),
                first,
                second));
    Path program = findProgram().orElseThrow();
    String libraries =
        program.resolveSibling("../lib/x86_64-linux-gnu")
            + ":"
            + program.resolveSibling("../lib/aarch64-linux-gnu");
    return new HaProxy(
        ports.get(0),
        ports.get(1),
        ChildProcess.start(
            List.of(program.toString(), "-db", "-f", settings.toString()),
            Map.of("LD_LIBRARY_PATH", libraries),
            folder.resolve("haproxy.log")));
  }

  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  /** A shell command that leads new connections to the second server, and closes the others. */
  public String switchCommand() {
    return command("first", "second");
  }

  /** The same back to the first server. */
  public String switchBackCommand() {
    return command("second", "first");
  }

  private String command(String from, String to) {
    return String.format(
        Locale.ROOT,
        "bash -c 'exec 3<>/dev/tcp/127.0.0.1/%1$s && echo \"enable server etcd/%3$s;"
            + " disable server etcd/%2$s; shutdown sessions server etcd/%2$s\" >&3 && cat <&3'",
        adminPort,
        from,
        to);
  }

  @Override
  public void close() {
    process.close();
  }
}
