package io.lodestone.testkit;

import com.google.common.collect.Lists;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs Debian's Ceph on free loopback ports: a monitor, one OSD with its data in memory, and the S3
 * gateway. It has no user and no bucket at first. Needs no root. Confined to one thread.
 */
@NullMarked
public final class CephServer implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 240;

  private static final String SETTINGS =
      """
      [global]
      fsid = %1$s
      mon host = %2$s
      public addr = 127.0.0.1
      cluster addr = 127.0.0.1
      auth cluster required = none
      auth service required = none
      auth client required = none
      ms mon client mode = crc
      admin socket =
      run dir = %3$s
      crash dir = %3$s
      log file = %3$s/$name.log
      mon cluster log file = %3$s/cluster.log
      mon data = %3$s/mon
      mon data avail crit = 1
      paxos propose interval = 0.05
      plugin dir = %4$s/ceph
      erasure code dir = %4$s/ceph/erasure-code
      osd class dir = %4$s/rados-classes
      osd data = %3$s/osd
      osd objectstore = memstore
      osd crush chooseleaf type = 0
      osd pool default size = 1
      osd pool default pg num = 1
      osd pool default pgp num = 1
      rgw rados pool pg num min = 1
      rgw data = %3$s
      rgw thread pool size = 16
      rgw frontends = beast endpoint=127.0.0.1:%5$s ssl_endpoint=127.0.0.1:%6$s ssl_certificate=%7$s ssl_private_key=%8$s
      """;

  private final Path directory;
  private final Path usr;
  private final Path libraries;
  private final int httpPort = FreePorts.take();
  private final int httpsPort = FreePorts.take();
  private final List<ChildProcess> daemons = new ArrayList<>();

  private CephServer(Path directory, Path usr) throws IOException {
    this.directory = directory;
    this.usr = usr;
    try (Stream<Path> folders = Files.list(usr.resolve("lib"))) {
      this.libraries =
          folders
              .filter(folder -> Files.exists(folder.resolve("rados-classes")))
              .findFirst()
              .orElseThrow(() -> new IOException("the libraries of Ceph are not in " + usr));
    }
  }

  public static boolean isInstalled() {
    return gateway().isPresent();
  }

  private static Optional<Path> gateway() {
    return ProgramFolders.find("ceph", "usr/bin", "radosgw");
  }

  /**
   * Starts the daemons, whose logs are in {@code directory}. The gateway answers some seconds
   * later.
   */
  public static CephServer start(Path directory, Identity tls)
      throws IOException, InterruptedException {
    Path gateway = gateway().orElseThrow(() -> new IOException("there is no Ceph on this machine"));
    CephServer server =
        new CephServer(directory.toAbsolutePath(), gateway.resolveSibling("..").normalize());
    try {
      server.startDaemons(tls);
      return server;
    } catch (IOException | InterruptedException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private void startDaemons(Identity tls) throws IOException, InterruptedException {
    String id = UUID.randomUUID().toString();
    String monitor = "v2:127.0.0.1:" + FreePorts.take();
    String map = directory.resolve("monmap").toString();
    Files.createDirectories(directory.resolve("osd"));
    Files.writeString(
        directory.resolve("ceph.conf"),
        SETTINGS.formatted(
            id, monitor, directory, libraries, httpPort, httpsPort, tls.certificate(), tls.key()));
    run("monmaptool", "--create", "--fsid", id, "--addv", "a", "[" + monitor + "]", map);
    run("ceph-mon", "-i", "a", "--mkfs", "--monmap", map);
    daemons.add(spawn("ceph-mon", "-f", "-i", "a", "--public-addr", monitor));
    run("ceph", "osd", "create");
    run("ceph-osd", "-i", "0", "--mkfs");
    daemons.add(spawn("ceph-osd", "-f", "-i", "0"));
    // Creates the default zone, for which the gateway and addUser would otherwise race.
    run("radosgw-admin", "user", "list");
    daemons.add(spawn("radosgw", "-f", "-n", "client.admin"));
  }

  /** Adds a user whose name is also its access key. */
  public void addUser(String name, String secretKey) throws IOException, InterruptedException {
    run(
        "radosgw-admin",
        "user",
        "create",
        "--uid",
        name,
        "--display-name",
        name,
        "--access-key",
        name,
        "--secret",
        secretKey);
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    try (ChildProcess command = spawn(program, arguments)) {
      if (command.waitFor(TIMEOUT_SECONDS) != 0) {
        throw new IOException(program + " failed: " + command.output());
      }
    }
  }

  private ChildProcess spawn(String program, String... arguments) throws IOException {
    // Some of Debian's libraries are in /lib, and not in /usr/lib.
    Path rootLibraries = usr.resolveSibling(usr.relativize(libraries));
    return ChildProcess.start(
        Lists.asList(usr.resolve("bin").resolve(program).toString(), arguments),
        Map.of(
            "CEPH_CONF", directory.resolve("ceph.conf").toString(),
            "LD_LIBRARY_PATH",
                libraries
                    + ":"
                    + libraries.resolve("ceph")
                    + ":"
                    + usr.resolve("lib")
                    + ":"
                    + rootLibraries,
            "PYTHONPATH", usr.resolve("lib/python3/dist-packages").toString()),
        directory.resolve(program + ".out"));
  }

  /** The gateway's URL for {@code http} or {@code https}. */
  public String endpoint(String scheme) {
    return scheme + "://127.0.0.1:" + (scheme.equals("https") ? httpsPort : httpPort);
  }

  @Override
  public void close() {
    daemons.forEach(ChildProcess::kill);
  }
}
