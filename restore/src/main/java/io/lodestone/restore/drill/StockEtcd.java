package io.lodestone.restore.drill;

import com.google.common.base.Ascii;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Processes;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.RootPrograms;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A stock etcd that runs on a drill's data, isolated from every other cluster. It is the only
 * member, listens only on Unix sockets in a private folder, and inherits no {@code ETCD_*}
 * variable. Confined to one thread.
 */
@NullMarked
public final class StockEtcd implements AutoCloseable {
  /** etcd takes only sockets whose names look like host:port, in its working directory. */
  private static final String CLIENT_SOCKET = "client:0";

  /** The working directory of etcd. Its name is short, since it is in the path of the socket. */
  private static final String HOME = "s";

  private static final Duration START_TIMEOUT = Duration.ofMinutes(30);
  private static final int MAX_LOG_CHARS = 400;

  /** etcd allocates its present and its next WAL segment when it starts. */
  private static final long WAL_BYTES = 2 * 64_000_000;

  /** Kills etcd when its input closes, so that it never outlives a drill that is killed. */
  static final String UNTIL_INPUT_CLOSES =
      "exec 3<&0; (read -r _ <&3; kill -9 $$) >/dev/null 2>&1 & exec \"$@\"";

  private final ScratchDirectory folder;
  private final Process process;

  private StockEtcd(ScratchDirectory folder, Process process) {
    this.folder = folder;
    this.process = process;
  }

  /** Looks for etcd on the PATH, and where packages and installers put it. */
  public static Optional<Path> find() {
    return find("etcd");
  }

  static Optional<Path> find(String program) {
    String folders =
        System.getenv().getOrDefault("PATH", "")
            + ":/usr/local/bin:/usr/bin:/opt/bin:/usr/sbin:/sbin";
    return Arrays.stream(folders.split(":"))
        .map(name -> Path.of(name, program))
        .filter(file -> file.isAbsolute() && isProgram(file))
        .findFirst();
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }

  /** Returns the program's version. Fails with a hint unless it is an etcd that a drill can use. */
  public static String versionOf(Path program) throws IOException, InterruptedException {
    String output = "";
    if (isProgram(program)) {
      Process asked = RootPrograms.isolatedAsOwner(program, List.of("--version")).start();
      try (InputStream in = asked.getInputStream()) {
        if (asked.waitFor(1, TimeUnit.MINUTES)) {
          output = new String(in.readNBytes(in.available()), StandardCharsets.UTF_8);
        }
      } finally {
        asked.destroyForcibly();
      }
    }
    Matcher version =
        Pattern.compile("etcd Version: (3\\.([4-9]|[1-9][0-9])\\.\\S+)").matcher(output);
    if (!version.find()) {
      throw new InvalidConfigException(
          program + " is not an executable etcd of version 3.4 or newer",
          "name the etcd program that your members run, or drill without one");
    }
    return version.group(1);
  }

  static ProcessBuilder isolated(String... command) throws IOException {
    return RootPrograms.isolated(new ArrayList<>(List.of(command)));
  }

  static StockEtcd start(Path program, String member, Path dataDirectory) throws IOException {
    DiskReserve.requireRoom(dataDirectory, WAL_BYTES);
    // Not beside the data, since the path of a socket may have only about 100 bytes.
    ScratchDirectory folder = ScratchDirectory.create("etcd");
    try {
      Path home = RootFiles.createDirectories(folder.path().resolve(HOME));
      List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", UNTIL_INPUT_CLOSES, "sh"));
      String data = dataDirectory.toAbsolutePath().toString();
      Optional<String> user = RootPrograms.userOf(program);
      if (user.isPresent()) {
        FileOwners.Owner owner = FileOwners.lookUp(program, user.get(), Optional.empty());
        FileOwners.giveTree(home, owner);
        FileOwners.giveTree(dataDirectory, owner);
        // That user cannot enter the folders above the data, so it gets them as a descriptor.
        command.addAll(List.of("/bin/sh", "-c", "exec \"$@\" 4<\"$0\"", data));
        data = "/proc/self/fd/4/.";
      }
      command.addAll(RootPrograms.asOwner(program));
      command.addAll(
          List.of(
              "--name=" + member,
              "--data-dir=" + data,
              "--listen-client-urls=unix://" + CLIENT_SOCKET,
              "--advertise-client-urls=unix://" + CLIENT_SOCKET,
              "--listen-peer-urls=unix://peer:0",
              "--enable-grpc-gateway=false",
              "--quota-backend-bytes=-1",
              "--logger=zap",
              "--log-level=warn"));
      return new StockEtcd(
          folder,
          RootPrograms.isolated(command)
              .directory(home.toFile())
              .redirectOutput(folder.path().resolve("log").toFile())
              .start());
    } catch (IOException | RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  /** Waits until etcd has loaded its data, and returns a connection that the caller closes. */
  EtcdConnection connect(UnaryOperator<ClientOptions> login)
      throws IOException, InterruptedException {
    ClientOptions options =
        ClientOptions.of("unix://" + folder.path().resolve(HOME).resolve(CLIENT_SOCKET));
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
      EtcdConnection connection =
          EtcdConnection.open(
              login.apply(options).withTimeouts(Duration.ofSeconds(5), Duration.ofMinutes(2)));
      try {
        long unused = connection.revision();
        return connection;
      } catch (LodestoneException e) {
        connection.close();
        if (!UnavailableException.isAbsence(e) || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
    throw new LodestoneException(
        "it ended with exit code " + process.exitValue() + ": " + fatalLine(),
        "check that it is the release that your members run");
  }

  /** The first line that tells why etcd ended, or else the last one. */
  private String fatalLine() throws IOException {
    Predicate<String> fatal = Pattern.compile("panic|fatal").asPredicate();
    try (Stream<String> lines =
        Files.lines(folder.path().resolve("log"), StandardCharsets.ISO_8859_1)) {
      return Ascii.truncate(
          lines.reduce("", (first, next) -> fatal.test(first) ? first : next),
          MAX_LOG_CHARS,
          "...");
    }
  }

  @Override
  public void close() throws IOException {
    try (folder) {
      Processes.onExit(process.destroyForcibly()).join();
    }
  }
}
