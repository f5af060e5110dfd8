package io.lodestone.relocation.host;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.certificates.Issuer;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The static pod of this machine's API server, as a client of etcd. Immutable. */
public final class ApiServerPod {
  public static final String SERVERS = "etcd-servers";
  static final String CA = "etcd-cafile";
  static final String CERTIFICATE = "etcd-certfile";
  static final String KEY = "etcd-keyfile";

  private static final StaticPod POD = new StaticPod("kube-apiserver", List.of(), true);
  private static final String CLIENT = "external-etcd-client";

  /** kubeadm renews these two certificates only while it runs etcd itself. */
  private static final String KUBEADM_CLIENT = "apiserver-etcd-client.crt";

  private static final String HEALTHCHECK_CLIENT = "healthcheck-client.crt";
  private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(4);

  /**
   * How long requests get to end once the port is closed. Watches would keep the server for 30 s.
   */
  private static final Duration DRAIN = Duration.ofSeconds(5);

  private static final long POLL_MILLIS = 500;

  private final Machine machine;
  private final Path manifest;

  /** How many of its etcd members must serve a read before the server is restarted. */
  enum Answering {
    ALL,
    ANY
  }

  ApiServerPod(Machine machine) {
    this.machine = machine;
    this.manifest = machine.resolve(StaticPod.manifestOf(POD.program()));
  }

  boolean exists() {
    return Files.exists(manifest);
  }

  /** Whether one of its {@code etcd-servers} leads to one of these URLs. */
  boolean uses(List<String> urls) throws IOException {
    for (String own : new EtcdSettings(server().flags()).list(SERVERS)) {
      for (String url : urls) {
        if (Addresses.reaches(
            URI.create(own.contains("://") ? own : "//" + own), URI.create(url))) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Makes the certificate of backup agents in pods last as long as its CA, if the CA's key is here.
   */
  void extendHealthcheckCertificate() throws IOException {
    Path ca = file(etcdFlags(), CA);
    Path certificate = ca.resolveSibling(HEALTHCHECK_CLIENT);
    if (Files.exists(certificate)) {
      Issuer issuer = Issuer.on(machine, List.of(ca));
      String present = TextFile.read(certificate);
      if (issuer.canIssueLike(present)) {
        RootFiles.write(certificate, issuer.extend(present), RootFiles.PUBLIC);
      }
    }
  }

  /**
   * Whether its client certificate is kubeadm's, or the one that {@link #moveTo} issued instead.
   */
  boolean hasKubeadmLogin() throws IOException {
    Path certificate = file(etcdFlags(), CERTIFICATE);
    return certificate.endsWith(KUBEADM_CLIENT) || certificate.endsWith(CLIENT + ".crt");
  }

  private ApiServer server() {
    return new ApiServer(POD, EtcdSettings.flags(POD.command(machine)).values());
  }

  /** Fails unless the manifest has these flags in a form that can be replaced. */
  Map<String, String> etcdFlags() throws IOException {
    Map<String, String> all = server().flags();
    String text = exists() ? TextFile.read(manifest) : "";
    Map<String, String> flags = new TreeMap<>();
    for (String flag : List.of(SERVERS, CA, CERTIFICATE, KEY)) {
      String value = all.get(flag);
      if (value == null || !text.contains(argument(flag, value))) {
        throw new LodestoneException(
            manifest + " has no argument --" + flag + "=...",
            "regenerate it: kubeadm init phase control-plane apiserver");
      }
      flags.put(flag, value);
    }
    return flags;
  }

  private static String argument(String flag, String value) {
    return "--" + flag + "=" + value;
  }

  private Path file(Map<String, String> flags, String flag) {
    return machine.resolve(Objects.requireNonNull(flags.get(flag)));
  }

  /**
   * kubeadm does not renew the client certificate for an external etcd, so this issues a lasting
   * one.
   */
  void moveTo(List<String> endpoints, Answering needed) throws IOException, InterruptedException {
    Map<String, String> flags = etcdFlags();
    Path present = file(flags, CERTIFICATE);
    String model = TextFile.read(present);
    Issuer issuer = Issuer.on(machine, List.of(file(flags, CA)));
    if (present.endsWith(KUBEADM_CLIENT) && issuer.canIssueLike(model)) {
      Issuer.Identity client = issuer.issue(new Issuer.Request(model, Optional.empty(), List.of()));
      flags.put(CERTIFICATE, ownFile(flags, ".crt"));
      flags.put(KEY, ownFile(flags, ".key"));
      RootFiles.write(file(flags, CERTIFICATE), client.certificate(), RootFiles.PUBLIC);
      RootFiles.write(file(flags, KEY), client.key(), RootFiles.PRIVATE);
    }
    flags.put(SERVERS, String.join(",", endpoints));
    restartWith(flags, needed);
  }

  /** The pod has a mount for the folder of its certificate. */
  private static String ownFile(Map<String, String> flags, String suffix) {
    return Path.of(Objects.requireNonNull(flags.get(CERTIFICATE)))
        .resolveSibling(CLIENT + suffix)
        .toString();
  }

  void restore(Map<String, String> flags) throws IOException, InterruptedException {
    restartWith(flags, Answering.ANY);
    for (String file : List.of(ownFile(flags, ".crt"), ownFile(flags, ".key"))) {
      if (!flags.containsValue(file)) {
        RootFiles.deleteDurably(machine.resolve(file));
      }
    }
  }

  private void restartWith(Map<String, String> flags, Answering needed)
      throws IOException, InterruptedException {
    if (!etcdFlags().equals(flags)) {
      requireEtcd(flags, needed);
      List<ProcessHandle> old = POD.ownProcesses(machine);
      rewrite(flags);
      endOnceDrained(old);
    }
    awaitReady(RESTART_TIMEOUT);
  }

  private void requireEtcd(Map<String, String> flags, Answering needed) {
    TlsOptions tls =
        new TlsOptions(
            Optional.of(file(flags, CA)),
            Optional.of(file(flags, CERTIFICATE)),
            Optional.of(file(flags, KEY)),
            Optional.empty(),
            false);
    try (EtcdConnection etcd =
        EtcdConnection.open(
            ClientOptions.of(Objects.requireNonNull(flags.get(SERVERS)).split(",", -1))
                .withTls(tls))) {
      requireAnswers(etcd, needed);
    }
  }

  static void requireAnswers(EtcdConnection etcd, Answering needed) {
    int failures = 0;
    for (Endpoint member : etcd.endpoints()) {
      try {
        long unused = etcd.revision(member);
      } catch (LodestoneException e) {
        if (needed == Answering.ALL || ++failures == etcd.endpoints().size()) {
          throw e;
        }
      }
    }
  }

  /** Leaves the rest of the manifest as it is, with its comments. */
  void rewrite(Map<String, String> flags) throws IOException {
    String text = TextFile.read(manifest);
    for (Map.Entry<String, String> old : etcdFlags().entrySet()) {
      text =
          text.replace(
              argument(old.getKey(), old.getValue()),
              argument(old.getKey(), flags.getOrDefault(old.getKey(), old.getValue())));
    }
    RootFiles.write(
        manifest, text, PosixFilePermissions.toString(Files.getPosixFilePermissions(manifest)));
  }

  /** Ends only a server that the kubelet has told to stop, and that has closed its port. */
  private void endOnceDrained(List<ProcessHandle> old) throws IOException, InterruptedException {
    ApiServer server = server();
    Stopwatch waited = Stopwatch.createStarted();
    Stopwatch closed = Stopwatch.createStarted();
    while (old.stream().anyMatch(ProcessHandle::isAlive)
        && waited.elapsed().compareTo(RESTART_TIMEOUT) < 0) {
      if (server.isListening()) {
        closed.reset().start();
      } else if (closed.elapsed().compareTo(DRAIN) > 0) {
        old.forEach(ProcessHandle::destroyForcibly);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Waits until a process with the manifest's present flags is ready. */
  void awaitReady(Duration timeout) throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    for (Optional<String> reason = whyNotReady(); reason.isPresent(); reason = whyNotReady()) {
      if (waited.elapsed().compareTo(timeout) > 0) {
        throw new LodestoneException(
            "the API server on "
                + machine.hostName()
                + " is not ready ("
                + reason.get()
                + "). Its log ends with:\n"
                + POD.recentLog(machine),
            "check the kubelet there, and that no copy of the manifest lies in "
                + DurableFiles.parent(manifest));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private Optional<String> whyNotReady() throws IOException, InterruptedException {
    return POD.ownProcesses(machine).isEmpty()
        ? Optional.of("no process has the flags of its manifest")
        : server().probe();
  }
}
