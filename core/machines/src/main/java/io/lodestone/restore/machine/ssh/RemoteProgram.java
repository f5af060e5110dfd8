package io.lodestone.restore.machine.ssh;

import static io.lodestone.restore.machine.ssh.ProgramCopies.HOME;

import com.google.common.hash.Hashing;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.ShellWords;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.root.RootPrograms;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lodestone on another machine. Immutable.
 *
 * @param ssh the words that run a shell line there
 * @param program the shell words that run Lodestone there as root, such as {@code sudo -n
 *     lodestone}
 */
public record RemoteProgram(String host, List<String> ssh, String program) {
  private static final int SSH_FAILED = 255;
  private static final int SUDO_REFUSED = 77;

  /** The PATH of ssh or sudo may lack the folder of the link, and a read-only /usr has no link. */
  private static final String FIND = "PATH=$PATH:/usr/local/bin:/opt/bin:" + HOME + "; command -v";

  /** Runs its arguments as root. It is one line without backslashes, for any login shell. */
  private static final String AS_ROOT =
      String.join(
          "; ",
          "program=$(" + FIND + " \"$1\") || program=$1",
          "shift",
          "[ \"$(id -u)\" = 0 ] && exec \"$program\" \"$@\"",
          "sudo -n -l >/dev/null || exit " + SUDO_REFUSED,
          "exec sudo -n \"$program\" \"$@\"");

  /** Two shell commands that filter their standard input. */
  private record Compression(String pack, String unpack) {}

  /** These are fast levels, since somebody waits for the copy. */
  private static final List<Compression> COMPRESSIONS =
      List.of(
          new Compression("zstd -q -T0 --long", "zstd -qd"), new Compression("gzip -1", "gzip -d"));

  /**
   * Unpacks with the filter $3 into $2, and makes $1 a link to it unless that is taken. The copy
   * gets its name only once it has run.
   */
  private static final String UNPACK =
      """
      umask 022
      mkdir -p /opt
      partial=$(mktemp -d /opt/.lodestone.XXXXXX)
      trap 'rm -rf "$partial"' EXIT
      $3 | tar -xof - -C "$partial"
      LODESTONE_CLASS_CACHE=if-made "$partial/lodestone" --version >/dev/null
      chmod 755 "$partial"
      sync -f "$partial"
      [ -e "$1" ] || ln -sfn "${2##*/}" "$1"
      command -v lodestone >/dev/null || [ ! -w /usr/bin ] || ln -sf "$1/lodestone" /usr/bin/lodestone
      mv -T "$partial" "$2"
      """;

  /** Finds the program in the usual places, and uses sudo unless the login is root. */
  public static RemoteProgram on(String host, List<String> ssh) {
    return new RemoteProgram(host, ssh, "sh -c " + ShellWords.quote(AS_ROOT) + " sh lodestone");
  }

  /** Fails if the exit code of a remote command shows that ssh or sudo has refused it. */
  static void requireLogin(String host, int exitCode) {
    if (exitCode == SSH_FAILED) {
      throw new UnreachableHostsException(host);
    }
    if (exitCode == SUDO_REFUSED) {
      throw new LodestoneException(
          "the login on " + host + " is not root, and cannot use sudo without a password",
          "log in as root, or give that user NOPASSWD in /etc/sudoers.d there");
    }
  }

  /**
   * Returns whether the machine has a Lodestone in the usual places that is not one of our copies.
   */
  public boolean isInstalled() throws IOException, InterruptedException {
    String test =
        "found=$(%s lodestone) && case $(readlink -f \"$found\") in %s*) ;; *) echo installed; esac"
            .formatted(FIND, ProgramCopies.PREFIX);
    return output(shell("sh -c " + ShellWords.quote(test))).contains("installed");
  }

  /** Returns the command that runs it with arguments that the remote shell splits. */
  public List<String> command(String arguments) {
    return shell(program + " " + arguments);
  }

  /**
   * Returns the same with an ssh that ignores SIGHUP. Unlike one in a session of its own, it can
   * still prompt on the terminal. Its input ends when this process does.
   */
  public RemoteProgram ignoringHangup() {
    Stream<String> wrapper = Stream.of("/bin/sh", "-c", "trap '' HUP; exec \"$@\"", "sh");
    return new RemoteProgram(host, Stream.concat(wrapper, ssh.stream()).toList(), program);
  }

  private List<String> shell(String line) {
    return Stream.concat(ssh.stream(), Stream.of(line)).toList();
  }

  /**
   * Returns a program of this process's build, and first copies it there if there is none. Another
   * build stays as it is.
   *
   * @param version what this build prints for {@code --version}
   */
  public RemoteProgram withBuild(String version, Consumer<String> steps)
      throws IOException, InterruptedException {
    // Builds that are not of a clean commit can print the same version, so their jars are compared.
    boolean exact = !version.matches(".*(-modified|unknown).*");
    List<String> jars =
        exact ? List.of() : output(List.of("sh", "-c", checksumsIn(ownFolder().toString())));
    String beside =
        ProgramCopies.PREFIX
            + Hashing.sha256()
                .hashString(version + jars, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 8);
    if (exact && prints(version)) {
      return this;
    }
    for (String folder : List.of(beside, HOME)) {
      if (exact
          ? in(folder).prints(version)
          : output(shell(checksumsIn(folder))).containsAll(jars)) {
        return in(folder);
      }
    }
    steps.accept(host + ": copying " + version);
    copyTo(beside);
    return in(beside);
  }

  /** Returns the words before the program's name, such as sudo. */
  private String asRoot() {
    return program.strip().replaceFirst("\\S+$", "");
  }

  private RemoteProgram in(String folder) {
    return new RemoteProgram(
        host, ssh, asRoot() + "env LODESTONE_CLASS_CACHE=if-made " + folder + "/lodestone");
  }

  private boolean prints(String version) throws IOException, InterruptedException {
    return output(command("--version 2>/dev/null")).contains(version);
  }

  private static String checksumsIn(String folder) {
    return "cd " + ShellWords.quote(folder + "/lib") + " 2>/dev/null && cksum *.jar";
  }

  private List<String> output(List<String> command) throws IOException, InterruptedException {
    Process process = reporting(command).start();
    process.getOutputStream().close();
    List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
    requireLogin(host, process.waitFor());
    return lines;
  }

  /** Returns where this program is installed; empty in a checkout, which cannot be copied. */
  public static Optional<Path> installedFolder() {
    return StablePaths.ownLauncher()
        .map(DurableFiles::parent)
        .filter(folder -> Files.isDirectory(folder.resolve("lib/jvm")));
  }

  private static Path ownFolder() {
    return installedFolder()
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "only an installed Lodestone can copy itself",
                    "run this from the package or the Linux archive"));
  }

  /** Returns the best compression that works on both machines. */
  private Compression commonCompression() throws IOException, InterruptedException {
    for (Compression compression : COMPRESSIONS) {
      String trial =
          "{ echo works | %s | %s; } 2>/dev/null"
              .formatted(compression.pack(), compression.unpack());
      if (output(List.of("sh", "-c", trial)).contains("works")
          && output(shell(asRoot() + "sh -c " + ShellWords.quote(trial))).contains("works")) {
        return compression;
      }
    }
    return new Compression("cat", "cat");
  }

  private void copyTo(String beside) throws IOException, InterruptedException {
    Path own = ownFolder();
    // People keep keys and snapshots in the folder of an unpacked archive, and those must not
    // travel.
    List<String> tar = new ArrayList<>(List.of("tar", "-cf", "-", "-C", own.toString()));
    try (DirectoryStream<Path> parts =
        Files.newDirectoryStream(
            own, "{lodestone,build.properties,lib,runtime,native,classes-*.jsa,docs}")) {
      parts.forEach(part -> tar.add(part.getFileName().toString()));
    }
    Compression compression = commonCompression();
    List<Process> pipe =
        ProcessBuilder.startPipeline(
            List.of(
                reporting(tar),
                reporting(List.of("sh", "-c", "exec " + compression.pack())),
                reporting(
                    shell(
                        asRoot()
                            + "sh -ec "
                            + ShellWords.quote(UNPACK)
                            + " sh "
                            + HOME
                            + " "
                            + beside
                            + " "
                            + ShellWords.quote(compression.unpack())))));
    try {
      pipe.get(2).getInputStream().transferTo(OutputStream.nullOutputStream());
      if (pipe.get(2).waitFor() != 0 || pipe.get(1).waitFor() != 0 || pipe.get(0).waitFor() != 0) {
        throw new LodestoneException(
            "cannot copy Lodestone to " + host + "; see the messages above",
            "install the package for its platform there");
      }
    } finally {
      pipe.forEach(Process::destroy);
    }
  }

  private static ProcessBuilder reporting(List<String> command) throws IOException {
    return RootPrograms.trusted(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }
}
