package io.lodestone.e2e.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.ManualPage;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Debian machines without Java, on a network with no way out. The machine hub has a bucket and
 * balances the API servers; cp1 to cp9 have the addresses 192.0.2.11 to 19, and etcd1 to etcd9 have
 * 21 to 29. The root file system and the disks of a fresh cluster are cached. A transcript and the
 * machines' logs go to {@code target/kubeadm-lab}. Confined to one thread.
 */
public final class KubeadmLab implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofMinutes(5);
  public static final List<String> FOUNDERS = List.of("cp1", "cp2", "cp3");

  /** What the operator's shell has. Commands that arrive over ssh, and units, have none of it. */
  static final List<String> ENVIRONMENT =
      List.of(
          "AWS_ENDPOINT_URL=http://192.0.2.10:9000",
          "AWS_REGION=us-east-1",
          "AWS_ACCESS_KEY_ID=operator",
          "AWS_SECRET_ACCESS_KEY=lab-secret",
          "KUBECONFIG=/etc/kubernetes/admin.conf");

  private static final Path FILES = Path.of("src/test/resources/kubeadm-lab").toAbsolutePath();
  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache/lodestone/kubeadm-lab");

  private final EtcdRelease etcd;
  private final Path logs;
  private final Path image;
  private final ScratchDirectory disks;
  private final Process network;
  private final Map<String, LabMachine> machines = new TreeMap<>();

  /** Creates the network, with no machine on it yet. */
  public KubeadmLab(EtcdRelease etcd, String name) throws IOException, InterruptedException {
    this.etcd = etcd;
    this.logs = Path.of("target", "kubeadm-lab", name);
    DurableFiles.deleteTree(logs);
    Files.createDirectories(logs);
    this.disks = ScratchDirectory.create(Files.createDirectories(CACHE), "disks");
    this.image = CACHE.resolve("image-" + hashOf("build-image"));
    if (Files.notExists(image)) {
      Path partial = disks.path().resolve("image");
      ProgramRunner.run(
          List.of("bash", FILES.resolve("build-image").toString(), partial.toString()));
      Files.move(partial, image);
    }
    this.network =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-ec",
                "ip link add switch up type bridge; echo ready; exec cat")
            .redirectErrorStream(true)
            .start();
    assertThat(network.inputReader(UTF_8).readLine()).isEqualTo("ready");
  }

  public static boolean isPossible() throws IOException {
    return System.getProperty("user.name").equals("root")
        && System.getProperty("os.arch").equals("amd64")
        && canGiveControllers(Path.of("/sys/fs/cgroup"))
        && Files.isExecutable(Path.of("/usr/sbin/debootstrap"))
        && folderOf("kubernetes", "kubeadm").isPresent()
        && folderOf("minio", "minio").isPresent()
        && debianPackage().isPresent();
  }

  /**
   * Whether a new cgroup gets the controllers that a kubelet needs. With version 2, the lab relies
   * on those that the top cgroup hands down already, since it changes no cgroup of the host.
   */
  private static boolean canGiveControllers(Path cgroups) throws IOException {
    Path handedDown = cgroups.resolve("cgroup.subtree_control");
    if (Files.notExists(handedDown)) {
      return Files.isWritable(cgroups.resolve("memory/tasks"));
    }
    return Files.isWritable(cgroups)
        && List.of(Files.readString(handedDown).strip().split(" "))
            .containsAll(List.of("cpu", "memory", "pids"));
  }

  /** Returns where Docker's packages are unpacked. An installed Docker does not count. */
  public static Optional<Path> dockerFolder() {
    return ProgramFolders.find("docker", "usr/sbin", "dockerd")
        .filter(program -> program.endsWith("docker/usr/sbin/dockerd"))
        .map(program -> program.resolve("../../..").normalize());
  }

  private static Optional<Path> folderOf(String peer, String program) {
    return ProgramFolders.find(peer, "bin", program).map(Path::getParent);
  }

  /** The one that {@code -Dlodestone.deb} names, or else the one that scripts/package has built. */
  private static Optional<Path> debianPackage() throws IOException {
    Path built = ManualPage.PROJECT.resolve("target");
    try (Stream<Path> files = Files.isDirectory(built) ? Files.list(built) : Stream.empty()) {
      return Optional.ofNullable(System.getProperty("lodestone.deb"))
          .map(Path::of)
          .or(
              () ->
                  files
                      .filter(file -> file.toString().endsWith(".deb"))
                      .max(Comparator.comparing(file -> file.toFile().lastModified())))
          .map(Path::toAbsolutePath);
    }
  }

  private static String hashOf(String... files) throws IOException {
    Hasher hash = Hashing.sha256().newHasher();
    for (String file : files) {
      hash.putBytes(Files.readAllBytes(FILES.resolve(file)));
    }
    return hash.hash().toString().substring(0, 8);
  }

  public LabMachine machine(String name) throws IOException {
    Path disk = disks.path().resolve(name);
    List<String> boot =
        List.of(
            "nsenter",
            "--net",
            "--target=" + network.pid(),
            "bash",
            FILES.resolve("machine").toString(),
            image.toString(),
            disk.toString(),
            name,
            name.equals("hub") ? "10" : name.replace("cp", "1").replace("etcd", "2"),
            "files=" + FILES,
            "etcd=" + etcd.bin(),
            "kubernetes=" + folderOf("kubernetes", "kubeadm").orElseThrow(),
            "minio=" + folderOf("minio", "minio").orElseThrow(),
            "docker=" + dockerFolder().orElse(FILES),
            "package=" + debianPackage().orElseThrow().getParent());
    return machines.computeIfAbsent(
        name, any -> new LabMachine(disk, boot, logs.resolve("transcript.txt")));
  }

  public void startHub() throws IOException, InterruptedException {
    replace("hub").run("/usr/lib/lab/files/install-hub");
    startBucket();
  }

  /** Starts the hub's unit {@code minio}, with the objects that it had before. */
  public void startBucket() throws IOException, InterruptedException {
    machine("hub").run("/usr/lib/lab/files/start-bucket");
    machine("hub").awaitSuccess("busybox wget -qO- http://192.0.2.10:9000/minio/health/cluster");
  }

  /** Boots the three control planes of a cluster that has no Lodestone yet. */
  public void startCluster() throws IOException, InterruptedException {
    // The month is part of the name, since kubeadm's certificates expire.
    Path cached =
        CACHE.resolve(
            String.join(
                "-",
                "cluster",
                machine("hub").query("/usr/lib/lab/kubernetes/kubeadm version -o short"),
                etcd.version(),
                YearMonth.now(ZoneOffset.UTC).toString(),
                hashOf(
                    "build-image",
                    "install-node",
                    "containerd.toml",
                    "kubelet.service",
                    "kubeadm.yaml",
                    "create-cluster")));
    if (Files.notExists(cached)) {
      createCluster(cached);
    }
    ProgramRunner.run(List.of("cp", "--archive", cached + "/.", disks.path().toString()));
    for (String name : FOUNDERS) {
      machine(name).boot();
    }
  }

  private void createCluster(Path cached) throws IOException, InterruptedException {
    replaceNodes(FOUNDERS);
    machine("cp1").run("/usr/lib/lab/files/create-cluster </dev/null");
    Path partial = Files.createDirectory(disks.path().resolve("cluster"));
    for (String name : FOUNDERS) {
      machine(name).powerOff();
      Files.move(disks.path().resolve(name), partial.resolve(name));
    }
    Files.move(partial, cached);
  }

  /** Cuts the power of these machines, and deletes their disks. */
  public void destroy(List<String> names) throws IOException {
    for (String name : names) {
      machine(name).powerOff();
    }
    for (String name : names) {
      DurableFiles.deleteTree(disks.path().resolve(name));
    }
  }

  /** Boots a machine with only Debian, in place of any of that name. */
  @CanIgnoreReturnValue
  public LabMachine replace(String name) throws IOException {
    destroy(List.of(name));
    machine(name).boot();
    return machine(name);
  }

  /** The same, with Kubernetes' packages and images. */
  public void replaceNodes(List<String> names) throws IOException, InterruptedException {
    destroy(names);
    for (String name : names) {
      replace(name)
          .run("/usr/lib/lab/files/install-node " + name.replace("cp", "") + " >/dev/null");
    }
  }

  /** Boots a fresh machine that has another's Lodestone. Hard links save the time of a copy. */
  public LabMachine replaceWithLodestoneOf(LabMachine model, String name)
      throws IOException, InterruptedException {
    destroy(List.of(name));
    LabMachine machine = machine(name);
    String opt = machine.file("/opt").toString();
    ProgramRunner.run(List.of("install", "--directory", opt));
    ProgramRunner.run(
        List.of("cp", "--archive", "--link", model.file("/opt/lodestone").toString(), opt));
    machine.boot();
    machine.run("ln -s /opt/lodestone/lodestone /usr/bin");
    return machine;
  }

  /** Boots a machine with Debian's etcd package, which starts an empty cluster of one. */
  @CanIgnoreReturnValue
  public LabMachine addEtcdMachine(String name, boolean withLabRelease)
      throws IOException, InterruptedException {
    LabMachine machine = replace(name);
    machine.run(
        "dpkg --install /opt/etcd-server.deb >/dev/null; ln -s /usr/lib/lab/etcd/etcdctl /usr/bin");
    if (withLabRelease) {
      machine.run("ln -sf /usr/lib/lab/etcd/etcd /usr/bin/etcd");
    }
    return machine;
  }

  public void installLodestone(LabMachine machine) throws IOException, InterruptedException {
    machine.run(
        "! command -v java && dpkg --install /usr/lib/lab/package/"
            + debianPackage().orElseThrow().getFileName()
            + " >/dev/null");
  }

  /**
   * Installs the package of an earlier release that {@code -Dlodestone.previousDeb} names, which
   * reboots the machine. Without that property, installs this build.
   */
  public void installPreviousLodestone(LabMachine machine)
      throws IOException, InterruptedException {
    String previous = System.getProperty("lodestone.previousDeb");
    if (previous == null) {
      installLodestone(machine);
      return;
    }
    machine.powerOff();
    Files.copy(Path.of(previous), machine.file("/previous.deb"));
    machine.boot();
    machine.run("dpkg --install /previous.deb >/dev/null; lodestone --version");
  }

  @Override
  public void close() throws IOException {
    try (disks;
        Closer closer = Closer.create()) {
      closer.register(network.getOutputStream());
      machines.values().forEach(machine -> closer.<Closeable>register(machine::powerOff));
      for (LabMachine machine : machines.values().stream().filter(LabMachine::isOn).toList()) {
        Files.writeString(
            logs.resolve(machine + ".log"),
            machine.query(
                "journalctl --no-pager; find /var/log -path '*/pods/*.log' -exec tail -vn 60 {} + || :"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
