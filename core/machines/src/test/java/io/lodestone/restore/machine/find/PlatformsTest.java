package io.lodestone.restore.machine.find;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.PlatformContract;
import io.lodestone.restore.machine.controlplane.StaticPod;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the contract on each layout. The layouts are imitated from their installers. */
public final class PlatformsTest {
  private static final String UNITS = "/etc/systemd/system/";
  private static final String PACKAGED = "/usr/lib/systemd/system/";
  private static final Set<Operation> REFUSED_BY_DISTRIBUTIONS =
      EnumSet.complementOf(EnumSet.of(Operation.RECOVER_FROM_OWN_DATA));

  public static void installKubespray(FolderMachine host) throws IOException {
    String settings =
        "ETCD_NAME=cp1%1$s\nETCD_DATA_DIR=/var/lib/etcd%1$s\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.1:%2$s\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.1:%3$s\n";
    host.write("/etc/etcd.env", settings.formatted("", 2379, 2380));
    host.write("/etc/etcd-events.env", settings.formatted("-events", 2383, 2382));
    for (String name : List.of("etcd", "etcd-events")) {
      host.unit(
          UNITS + name + ".service",
          "EnvironmentFile=/etc/" + name + ".env",
          "ExecStart=/usr/local/bin/etcd");
    }
  }

  public static void installWrapper(FolderMachine host) throws IOException {
    host.unit(UNITS + "etcd.service", "EnvironmentFile=/etc/etcd.env", "ExecStart=/opt/db/start");
    host.write("/etc/etcd.env", "ETCD_INITIAL_CLUSTER_STATE=new\n");
    host.program(
        "/opt/db/start",
        ". /opt/db/variables\n/opt/db/etcd --name \"$(hostname)\" >>/opt/db/log\n");
    host.write("/opt/db/variables", "export ETCD_DATA_DIR=data\n");
    host.write("/opt/db/log", "started\n");
    host.listProcess(
        "/bin/sh", Instant.now(), "/opt/db/etcd --name cp1", "ETCD_DATA_DIR=data OTHER=secret");
  }

  private static PlatformContract.Fixture rancher(FolderMachine host, String program, String unit)
      throws IOException {
    String server = "/var/lib/rancher/" + program + "/server";
    host.unit(PACKAGED + unit, "ExecStart=/usr/local/bin/" + program + " server");
    host.write(server + "/db/etcd/name", "cp1");
    host.write(server + "/token", "token");
    return new PlatformContract.Fixture(
        host.machine, server + "/db/etcd", List.of(server + "/token"), REFUSED_BY_DISTRIBUTIONS);
  }

  @Nested
  final class Kubespray extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      installKubespray(host);
      return new Fixture(host.machine, "/var/lib/etcd", List.of("/etc/etcd.env"), Set.of());
    }
  }

  @Nested
  final class Rpm extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.write("/etc/etcd/etcd.conf", "ETCD_NAME=\"cp1\"\nETCD_DATA_DIR=\"my data\"\n");
      host.unit(
          PACKAGED + "etcd.service",
          "User=etcd",
          "WorkingDirectory=/var/lib/etcd/",
          "EnvironmentFile=-/etc/etcd/etcd.conf",
          "ExecStart=/bin/bash -c \"GOMAXPROCS=$(nproc) /usr/bin/etcd --data-dir=\\\"${ETCD_DATA_DIR}\\\"\"");
      return new Fixture(
          host.machine, "/var/lib/etcd/my data", List.of(PACKAGED + "etcd.service"), Set.of());
    }
  }

  @Nested
  final class HandWrittenUnit extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.write(
          "/opt/db/settings",
          "name: 'cp1'\ndata-dir: /data\ncors:\npeer-transport-security:\n  key-file: peer.key\n");
      host.write("/opt/db/peer.key", "key");
      host.unit(
          PACKAGED + "db.service",
          "WorkingDirectory=/opt/db",
          "ExecStart=/opt/db/etcd --config-file settings");
      return new Fixture(host.machine, "/data", List.of("/opt/db/peer.key"), Set.of());
    }
  }

  @Nested
  final class WrapperScript extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      installWrapper(host);
      return new Fixture(
          host.machine, "/srv/data", List.of("/opt/db/start", "/opt/db/variables"), Set.of());
    }
  }

  /** A start waits ten seconds for the kubelet. */
  @Tag("slow")
  @Nested
  final class ExternalStaticPod extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.write(
          StaticPod.manifestOf("etcd"),
          """
          spec:
            containers:
            - name: etcd
              command: [etcd, --name=cp1, --data-dir=/var/lib/etcd]
              volumeMounts: [{mountPath: /var/lib/etcd, name: data}]
            volumes: [{name: data, hostPath: {path: /disk/etcd}}]
          """);
      String dropIn = PACKAGED + "kubelet.service.d/20-etcd.conf";
      host.write(dropIn, "[Service]\nExecStart=/usr/bin/kubelet --config=/opt/kubelet.yaml\n");
      host.write("/opt/kubelet.yaml", "staticPodPath: /etc/kubernetes/manifests\n");
      return new Fixture(
          host.machine,
          "/disk/etcd",
          List.of(dropIn, "/opt/kubelet.yaml"),
          Set.of(Operation.AUTO_REPAIR, Operation.INSTALL));
    }
  }

  @Nested
  final class K3s extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      return rancher(host, "k3s", "k3s.service");
    }
  }

  @Nested
  final class Rke2 extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.program("/usr/bin/rke2-killall.sh", "");
      return rancher(host, "rke2", "rke2-server.service");
    }
  }

  @Nested
  final class K0s extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.unit(
          UNITS + "k0scontroller.service", "ExecStart=/usr/bin/k0s controller --data-dir /k0s");
      host.write("/k0s/pki/ca.key", "key");
      return new Fixture(
          host.machine, "/k0s/etcd", List.of("/k0s/pki/ca.key"), REFUSED_BY_DISTRIBUTIONS);
    }
  }

  @Nested
  final class Store extends PlatformContract {
    @Override
    public Fixture install(FolderMachine host) throws IOException {
      host.unit(
          UNITS + "lodestone-store.service",
          "ExecStart=/usr/bin/lodestone store --config-file /etc/store.yaml");
      host.write("/etc/store.yaml", "name: cp1\ndata-dir: /store\n");
      return new Fixture(
          host.machine,
          "/store",
          List.of("/etc/store.yaml"),
          EnumSet.complementOf(EnumSet.of(Operation.MAP_HOSTS)));
    }
  }
}
