package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.production.Applications;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Three machines whose stock etcd has mutual TLS, authentication and a tight quota. On each, an
 * agent from {@code init} logs in with root's password, and backs up to a real S3 server.
 */
@NullMarked
final class BackedUpCluster implements AutoCloseable {
  static final long QUOTA_BYTES = 16 << 20;
  static final String FIRST_PASSWORD = "first-password";

  private final Path folder;
  private final List<Integer> ports = FreePorts.take(9);
  private final List<SystemdMachine> machines = new ArrayList<>();
  private final Closer running = Closer.create();
  private final CertificateAuthority ca;
  private final S3Server s3;
  private final FlakyTcpProxy lineToBucket;

  /** Starts only the bucket. */
  BackedUpCluster(Path folder) throws Exception {
    this.folder = folder;
    this.ca = CertificateAuthority.named("etcd", Files.createDirectory(folder.resolve("ca")));
    this.s3 = S3Server.start(Files.createDirectory(folder.resolve("s3")));
    running.<Closeable>register(s3::close);
    this.lineToBucket = FlakyTcpProxy.to(s3.endpoint().replace("http://", ""));
    running.<Closeable>register(lineToBucket::close);
  }

  /** Returns when the agents run. The user {@code app} may use the applications' keys. */
  void start() throws Exception {
    Path key = SystemdMachine.newKey(folder);
    StringBuilder sshConfig = new StringBuilder();
    CertificateAuthority.Identity root = ca.issueEc("root");
    for (int i = 0; i < 3; i++) {
      sshConfig.append("Host host%s\nPort %s\n".formatted(i, ports.get(6 + i)));
      boot(i, key, root);
    }
    Files.writeString(folder.resolve("ssh_config"), sshConfig + SystemdMachine.sshSettings(key));
    first().run("systemctl start etcd");
    etcdctl("user add root:" + FIRST_PASSWORD);
    etcdctl("role add root");
    etcdctl("user grant-role root root");
    etcdctl("user add app --no-password");
    etcdctl("role add app");
    etcdctl("role grant-permission app --prefix readwrite " + Applications.PREFIX);
    etcdctl("user grant-role app app");
    etcdctl("auth enable");
    first().run("echo %s >/run/password".formatted(FIRST_PASSWORD));
    first()
        .run(
            "AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s launcher init 's3://%s/prod?endpoint=http://%s&region=us-east-1' --user root --password-file /run/password --etcd-binary=none %s"
                .formatted(
                    s3.accessKey(),
                    s3.secretKey(),
                    s3.bucket(),
                    lineToBucket.endpoint().replace("http://", ""),
                    hostOptions("host1,host2")));
  }

  private void boot(int index, Path sshKey, CertificateAuthority.Identity root) throws Exception {
    SystemdMachine machine = new SystemdMachine(folder.resolve("host" + index), "host" + index);
    machines.add(machine);
    running.<Closeable>register(machine::close);
    CertificateAuthority.Identity own = ca.issueEc(machine.name());
    machine.write("/etc/etcd/ca.crt", Files.readString(ca.caFile()));
    machine.write("/etc/etcd/member.crt", Files.readString(own.certificate()));
    machine.write("/etc/etcd/member.key", Files.readString(own.key()));
    machine.unit(
        "etcd",
        "Type=notify\nUser=etcd\nExecStart=/usr/local/bin/etcd --data-dir /var/lib/etcd --name "
            + machine.name()
            + " --listen-client-urls %1$s --advertise-client-urls %1$s".formatted(url(index))
            + " --listen-peer-urls %1$s --initial-advertise-peer-urls %1$s"
                .formatted(url(3 + index))
            + " --initial-cluster host0=%s,host1=%s,host2=%s".formatted(url(3), url(4), url(5))
            + " --bcrypt-cost 4 --quota-backend-bytes "
            + QUOTA_BYTES
            + tlsFlags("")
            + tlsFlags("peer-")
            + "\n");
    machine.program(
        "etcdctl",
        "exec %s --command-timeout=60s --dial-timeout=60s --endpoints %s --cacert %s --cert %s --key %s \"$@\""
            .formatted(
                EtcdRelease.of("3.5").etcdctl(),
                url(index),
                ca.caFile(),
                root.certificate(),
                root.key()));
    machine.program(
        "launcher",
        "JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dlodestone.launcher=/usr/local/bin/launcher' exec lodestone \"$@\"");
    machine.write(
        "/etc/systemd/system/lodestone-agent.service.d/test.conf",
        "[Service]\nStandardOutput=append:/var/lib/agent.log\n");
    machine.serveSsh(ports.get(6 + index), sshKey);
    machine.boot();
    machine.run("install -d -o etcd -m 700 /var/lib/etcd && systemctl start --no-block etcd ssh");
  }

  private static String tlsFlags(String prefix) {
    return " --%1$sclient-cert-auth --%1$strusted-ca-file /etc/etcd/ca.crt --%1$scert-file /etc/etcd/member.crt --%1$skey-file /etc/etcd/member.key"
        .formatted(prefix);
  }

  private String url(int port) {
    return "https://127.0.0.1:" + ports.get(port);
  }

  List<SystemdMachine> machines() {
    return List.copyOf(machines);
  }

  /** The machine at which the operator types. */
  SystemdMachine first() {
    return machines.get(0);
  }

  /** The options with which a command reaches these machines over ssh. */
  String hostOptions(String hosts) {
    return "--hosts %s --remote-command launcher --ssh '%s -F %s'"
        .formatted(
            hosts, SystemdMachine.ssh("bin", "ssh").orElseThrow(), folder.resolve("ssh_config"));
  }

  /** Runs etcdctl as root. */
  @CanIgnoreReturnValue
  String etcdctl(String arguments) throws IOException, InterruptedException {
    return first().run("etcdctl " + arguments);
  }

  /** Connects to all members with this user's certificate, until the cluster is closed. */
  EtcdConnection connectAs(String user) throws Exception {
    CertificateAuthority.Identity identity = ca.issueEc(user);
    EtcdConnection connection =
        EtcdConnection.open(
            ClientOptions.of(url(0), url(1), url(2))
                .withTls(
                    TlsOptions.trusting(ca.caFile())
                        .withClientCertificate(identity.certificate(), identity.key()))
                .withTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(30)));
    running.<Closeable>register(connection::close);
    return connection;
  }

  /** A channel of the user {@code app}, which leads to any member that answers. */
  Channel applicationChannel() throws Exception {
    EtcdConnection connection = connectAs("app");
    return new Channel() {
      @Override
      public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return connection.channelWithoutLogin().newCall(method, options);
      }

      @Override
      public String authority() {
        return connection.channelWithoutLogin().authority();
      }
    };
  }

  void slowDownBucket() {
    lineToBucket.setRoundTrip(Duration.ofMillis(100));
  }

  /** Changes the password in etcd, and then in the agents' settings. */
  void changeRootPassword(String password) throws IOException, InterruptedException {
    first().run("echo %s | etcdctl user passwd root --interactive=false".formatted(password));
    for (SystemdMachine machine : machines) {
      machine.run(
          "cd /etc/lodestone && echo %s >$(sed -n 's/.*password-file: //p' agent.yaml) && systemctl restart lodestone-agent"
              .formatted(password));
    }
  }

  /** Counts the bases in the backup. */
  int bases() throws IOException, InterruptedException {
    return first().run("launcher backup list --output json").split("\"reason\"", -1).length - 1;
  }

  /** Writes a key, and waits until it can be read from the backup. */
  void awaitBackup() throws IOException, InterruptedException {
    String mark = "mark-" + System.nanoTime();
    etcdctl("put /mark " + mark);
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () ->
                assertThat(first().run("launcher backup get /mark 2>&1 || :"))
                    .as(this::agentLogs)
                    .contains(mark));
  }

  private String agentLogs() {
    StringBuilder logs = new StringBuilder();
    for (SystemdMachine machine : machines) {
      try {
        List<String> lines = Files.readAllLines(machine.path("/var/lib/agent.log"));
        logs.append("\nthe agent on ").append(machine.name()).append(":\n");
        logs.append(String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size())));
      } catch (IOException e) {
        logs.append("\n").append(e);
      }
    }
    return logs.toString();
  }

  @Override
  public void close() throws IOException {
    running.close();
  }
}
