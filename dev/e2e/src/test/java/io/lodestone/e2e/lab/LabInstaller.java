package io.lodestone.e2e.lab;

import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The ways in which people install etcd, each imitated by a script of the {@link KubeadmLab}. */
@NullMarked
public enum LabInstaller {
  KUBESPRAY("kubespray"),
  AUTOBASE("autobase"),
  PIGSTY("pigsty"),
  HAND_WRITTEN("hand-written"),
  HARDENED("hardened"),
  EXTERNAL_ETCD("external-etcd");

  /** A name that all members' certificates have, and that is no machine's. */
  public static final String SHARED_NAME = "etcd.kube-system.svc";

  private static final List<String> HOSTS =
      List.of(
          "cp1", "cp2", "cp3", "192.0.2.11", "192.0.2.12", "192.0.2.13", "127.0.0.1", SHARED_NAME);

  public final String layout;

  LabInstaller(String layout) {
    this.layout = layout;
  }

  public boolean usesStaticPods() {
    return this == EXTERNAL_ETCD;
  }

  /**
   * Whether root has a password. Patroni talks to etcd's HTTP gateway, which then refuses a client
   * certificate with a common name, so autobase's cluster stays without one.
   */
  public boolean hasRootPassword() {
    return this != AUTOBASE;
  }

  public String dataDirectory() {
    return this == PIGSTY ? "/data/etcd" : "/var/lib/etcd";
  }

  /** Gives a fresh machine what packages would, but no unit or settings for etcd. */
  public void installPrograms(LabMachine machine) throws IOException, InterruptedException {
    if (usesStaticPods()) {
      machine.run("/usr/lib/lab/files/install-node " + numberOf(machine) + " >/dev/null");
    } else if (this == PIGSTY) {
      machine.run("install /usr/lib/lab/etcd/etcd /usr/bin; useradd --system etcd");
    } else {
      installEtcd(machine);
    }
  }

  public static void installEtcd(LabMachine machine) throws IOException, InterruptedException {
    machine.run("install /usr/lib/lab/etcd/etcd /usr/local/bin");
  }

  /** Starts a cluster with mutual TLS on cp1 to cp3, and does not wait for its quorum. */
  public void createCluster(KubeadmLab lab, CertificateAuthority ca) throws Exception {
    Map<String, Path> files = new HashMap<>(Map.of("ca.crt", ca.caFile(), "ca.key", ca.writeKey()));
    for (String name : commonNames()) {
      CertificateAuthority.Identity identity = ca.issueForHosts(name, HOSTS);
      files.put(name + ".crt", identity.certificate());
      files.put(name + ".key", identity.key());
    }
    for (String name : KubeadmLab.FOUNDERS) {
      LabMachine machine = lab.machine(name);
      installPrograms(machine);
      for (Map.Entry<String, Path> file : files.entrySet()) {
        machine.write("/run/pki/" + file.getKey(), Files.readString(file.getValue()));
      }
      machine.write("/run/pki/password", LabEtcdctl.ROOT_PASSWORD + "\n");
      machine.run(
          "cd /run/pki; /usr/lib/lab/files/install-%s %s >/dev/null; rm -r /run/pki"
              .formatted(layout, numberOf(machine)));
    }
  }

  private List<String> commonNames() {
    return switch (this) {
      case KUBESPRAY -> KubeadmLab.FOUNDERS.stream().map(host -> "etcd-member-" + host).toList();
      case PIGSTY -> List.of("etcd-1", "etcd-2", "etcd-3");
      case AUTOBASE, HAND_WRITTEN -> List.of("server");
      case HARDENED -> List.of("server", "peer");
      case EXTERNAL_ETCD -> List.of();
    };
  }

  private static String numberOf(LabMachine machine) {
    return machine.toString().replace("cp", "");
  }
}
