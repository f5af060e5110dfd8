package io.lodestone.e2e.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.Lodestone;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A machine with a real systemd and sshd, in namespaces. Confined to one thread. */
public final class SystemdMachine implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path folder;
  private final String name;
  private Optional<Process> script = Optional.empty();
  private long init;

  /** It has stock etcd 3.5 and this program in {@code /usr/local/bin}. */
  public SystemdMachine(Path folder, String name) throws IOException {
    this.folder = folder;
    this.name = name;
    Files.createDirectories(path("/var/lib"));
    Path bin = Files.createDirectories(path("/usr/local/bin"));
    Files.copy(
        EtcdRelease.of("3.5").etcd(), bin.resolve("etcd"), StandardCopyOption.COPY_ATTRIBUTES);
    // The JDK fails to read its limits if the host has cgroups v1, which the machine does not see.
    List<String> java =
        JavaProgram.command(Lodestone.class, List.of("-Xmx256m", "-XX:-UseContainerSupport"));

    program(
        "lodestone",
        "export AWS_EC2_METADATA_DISABLED=true; exec "
            + java.stream()
                .map(ShellWords::quote)
                .collect(Collectors.joining(" "))
                .replace(" io.lodestone.cli.", " $JAVA_OPTS io.lodestone.cli.")
            + " \"$@\"");
  }

  public static boolean isPossible() throws InterruptedException {
    if (!Files.isExecutable(Path.of("/lib/systemd/systemd")) || ssh("sbin", "sshd").isEmpty()) {
      return false;
    }
    try {
      return ProgramRunner.run(
              List.of(
                  "unshare",
                  "--mount",
                  "--cgroup",
                  "findmnt",
                  "--types",
                  "cgroup2",
                  "--options",
                  "rw"))
          .contains("cgroup2");
    } catch (IOException e) {
      return false; // not root, or a container that may not
    }
  }

  public static Optional<Path> ssh(String bin, String program) {
    return ProgramFolders.find("ssh", "usr/" + bin, program);
  }

  /** Makes a key for ssh, which serves both the machines and their client. */
  public static Path newKey(Path folder) throws IOException, InterruptedException {
    Path key = folder.resolve("key");
    ProgramRunner.run(
        List.of(
            ssh("bin", "ssh-keygen").orElseThrow().toString(),
            "-q",
            "-t",
            "ed25519",
            "-N",
            "",
            "-f",
            key.toString()));
    return key;
  }

  /** The end of ssh's configuration, with which every host is a machine on loopback. */
  public static String sshSettings(Path key) {
    return "Host *\nHostName 127.0.0.1\nBatchMode yes\nStrictHostKeyChecking no\nLogLevel ERROR\n"
        + "UserKnownHostsFile /dev/null\nConnectionAttempts 60\nIdentityFile "
        + key
        + "\n";
  }

  public String name() {
    return name;
  }

  /** Where a file of the machine is. Those of {@code /etc} are read when it boots. */
  public Path path(String absolute) {
    return folder.resolve("root" + absolute);
  }

  public void write(String absolute, String text) throws IOException {
    Files.createDirectories(path(absolute).getParent());
    Files.writeString(path(absolute), text);
  }

  public void program(String program, String shell) throws IOException {
    write("/usr/local/bin/" + program, "#!/bin/sh\n" + shell + "\n");
    Files.setPosixFilePermissions(
        path("/usr/local/bin/" + program), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  public void unit(String unit, String service) throws IOException {
    write(
        "/etc/systemd/system/" + unit + ".service",
        "[Service]\nStandardOutput=append:/var/lib/" + unit + ".log\n" + service);
  }

  /** Adds the unit {@code ssh}, which lets root in with this key, on loopback. */
  public void serveSsh(int port, Path key) throws IOException {
    Path sshd = ssh("sbin", "sshd").orElseThrow();
    write(
        "/etc/ssh/sshd_config",
        "ListenAddress 127.0.0.1:%s\nHostKey %s\nAuthorizedKeysFile %s.pub\nStrictModes no\nPasswordAuthentication no\nKbdInteractiveAuthentication no\n"
            .formatted(port, key, key));
    unit(
        "ssh",
        "ExecStart=/bin/sh -c 'LD_LIBRARY_PATH=$(echo %s/lib/*-gnu) exec %s -D -e'\nRestart=always\nStartLimitInterval=0\n"
            .formatted(sshd.getParent().getParent(), sshd)
            .replace("$", "$$"));
  }

  public void boot(String... options) throws IOException {
    Path log = folder.resolve("machine.log");
    List<String> command =
        new ArrayList<>(
            List.of("bash", "src/test/resources/systemd-machine", folder.toString(), name));
    command.addAll(List.of(options));
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    script = Optional.of(process);
    await()
        .atMost(TIMEOUT)
        .failFast(() -> assertThat(log).isEmptyFile())
        .ignoreException(IOException.class)
        .until(
            () -> {
              init =
                  process
                      .children()
                      .flatMap(ProcessHandle::children)
                      .filter(child -> child.info().command().orElse("").endsWith("/systemd"))
                      .mapToLong(ProcessHandle::pid)
                      .findFirst()
                      .orElse(0);
              return init != 0 && run("systemctl is-system-running").contains("running");
            });
  }

  /** The words that run a line of the shell on the machine. */
  public List<String> within(String line) {
    return List.of("nsenter", "--target=" + init, "--all", "sh", "-c", line);
  }

  /** Fails unless the line succeeds. */
  @CanIgnoreReturnValue
  public String run(String line) throws IOException, InterruptedException {
    return ProgramRunner.run(within(line));
  }

  /** Fails unless this recovery ends with nothing left to do but to start an agent. */
  @CanIgnoreReturnValue
  public String recoverWithoutAgent(String line) throws IOException, InterruptedException {
    return requireOnlyAgentMissing(run(line + "; test $? = 3"));
  }

  /** Returns the output of a recovery, if its one shortfall is that no agent runs. */
  @CanIgnoreReturnValue
  public static String requireOnlyAgentMissing(String output) {
    assertThat(output.lines().filter(line -> line.startsWith("error: ")))
        .as(output)
        .singleElement()
        .asString()
        .contains("NOT BACKED UP");
    return output;
  }

  @Override
  public void close() throws IOException {
    if (script.isPresent()) {
      script.get().getOutputStream().close();
      script.get().onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
  }
}
