package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.ShellWords;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A machine whose systemd runs etcd with TLS gets its backups by one command. */
@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
final class InitCommandTest {
  @TempDir Path folder;

  private final List<Integer> ports = FreePorts.take(2);

  @Test
  void oneCommandGivesAProvedEncryptedScheduledBackupWithAnAlert() throws Exception {
    try (S3Server s3 = S3Server.start(Files.createDirectory(folder.resolve("s3")));
        SystemdMachine machine = new SystemdMachine(folder.resolve("host"), "host")) {
      String etcdctl = installEtcd(machine);
      machine.program("tell", "cat >>/var/lib/told");
      machine.boot();
      machine.run("systemctl start etcd && " + etcdctl + " put /greeting hello");
      String repository =
          "s3://%s/prod?endpoint=%s&region=us-east-1&path-style=true"
              .formatted(s3.bucket(), s3.endpoint());

      String said =
          machine.run(
              "AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s"
                      .formatted(s3.accessKey(), s3.secretKey())
                  + " NO_PROXY='127.0.0.1,a\"$b' VAULT_TOKEN=unrelated"
                  + " JAVA_OPTS=-Dlodestone.launcher=/usr/local/bin/lodestone lodestone init "
                  + ShellWords.quote(repository)
                  + " --service --notify-command /usr/local/bin/tell 2>&1");

      assertThat(said)
          .contains("found etcd, set up by systemd", "restored it in a drill", "started lodestone")
          .doesNotContain(s3.secretKey());
      assertThat(machine.run("cat /var/lib/told")).contains("\"event\":\"test\"");
      assertThat(machine.run("cat /etc/lodestone/agent.yaml"))
          .contains(
              "keyset: /etc/lodestone/default.keyset.json",
              "- auto",
              "- /etc/lodestone/agent.yaml",
              "drill: daily")
          .doesNotContain(s3.secretKey());
      assertThat(machine.run("systemctl is-enabled lodestone-agent")).contains("enabled");

      assertThat(machine.run("cat /proc/$(systemctl show -P MainPID lodestone-agent)/environ"))
          .contains("NO_PROXY=127.0.0.1,a\"$b")
          .doesNotContain("unrelated");

      Instant before = Instant.now();
      await().atMost(SystemdMachine.TIMEOUT).until(() -> isBackedUpAfter(machine, before));
      machine.run(etcdctl + " put /greeting changed");
      assertThat(machine.run("lodestone backup get /greeting --at " + before)).contains("hello");

      assertThat(machine.run("LODESTONE_CLUSTER=default lodestone ctl get /greeting"))
          .contains("changed");

      machine.run("lodestone recover --yes --replace-running --at " + before);

      assertThat(machine.run(etcdctl + " get /greeting")).contains("hello");
      Instant recovered = Instant.now();
      await("the agent backs the recovered cluster up")
          .atMost(SystemdMachine.TIMEOUT)
          .until(() -> isBackedUpAfter(machine, recovered));
    }
  }

  @Test
  void addsClusterToRunningAgentAndKeepsItsPasswordOutOfFirstBackup() throws Exception {
    try (SystemdMachine machine = new SystemdMachine(folder.resolve("host"), "host");
        EtcdCluster small =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("small"))
                .rootPassword("s3cret")
                .start()) {
      String unused = installEtcd(machine);
      machine.boot();
      String init =
          "JAVA_OPTS=-Dlodestone.launcher=/usr/local/bin/lodestone lodestone init --etcd-binary none ";
      machine.run("systemctl start etcd && " + init + "/var/lib/first --service");
      String agent = machine.run("systemctl show -P MainPID lodestone-agent");

      String said =
          machine.run(
              init
                  + "/var/lib/second --cluster small --user root:s3cret --endpoints "
                  + small.endpoints().get(0)
                  + " 2>&1");

      assertThat(said).contains("created a key", "reloaded lodestone-agent");
      assertThat(machine.run("systemctl show -P MainPID lodestone-agent")).isEqualTo(agent);
      assertThat(machine.run("cat /etc/lodestone/agent.yaml").split("\"small\":", -1))
          .hasSize(2)
          .satisfies(entries -> assertThat(entries[0]).doesNotContain("small.password"));
      assertThat(machine.run("lodestone status"))
          .contains("default: can be restored", "recovery: ready", "small: can be restored");
    }
  }

  @Test
  void backsUpMemberWithAutoTlsOnceVerificationIsOff() throws Exception {
    try (SystemdMachine machine = new SystemdMachine(folder.resolve("host"), "host")) {
      machine.unit(
          "etcd",
          """
          Type=notify
          ExecStart=/usr/local/bin/etcd --data-dir /var/lib/etcd --auto-tls \\
            --listen-client-urls %1$s --advertise-client-urls %1$s \\
            --listen-peer-urls http://127.0.0.1:%2$s
          """
              .formatted("https://127.0.0.1:" + ports.get(0), ports.get(1)));
      machine.boot();
      machine.run("systemctl start etcd");
      String init = "lodestone init /var/lib/backups --etcd-binary none";

      assertThat(machine.run(init + " 2>&1 || true")).contains("--insecure-skip-tls-verify");
      assertThat(machine.run(init + " --insecure-skip-tls-verify 2>&1"))
          .contains("restored it in a drill");
    }
  }

  private static boolean isBackedUpAfter(SystemdMachine machine, Instant time) throws Exception {
    JsonNode end =
        JsonMappers.plain()
            .readTree(machine.run("lodestone status -o json || true"))
            .at("/clusters/0/restorableTo");
    return end.isTextual() && Instant.parse(end.asText()).isAfter(time);
  }

  /** Returns the words of an etcdctl that reaches it. */
  private String installEtcd(SystemdMachine machine) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("ca", folder);
    CertificateAuthority.Identity member = authority.issueEc("member");
    String url = "https://127.0.0.1:" + ports.get(0);
    machine.unit(
        "etcd",
        """
        Type=notify
        ExecStart=/usr/local/bin/etcd --data-dir /var/lib/etcd --client-cert-auth \\
          --listen-client-urls %1$s --advertise-client-urls %1$s \\
          --listen-peer-urls http://127.0.0.1:%2$s \\
          --trusted-ca-file %3$s --cert-file %4$s --key-file %5$s
        """
            .formatted(url, ports.get(1), authority.caFile(), member.certificate(), member.key()));
    return "%s --endpoints %s --cacert %s --cert %s --key %s"
        .formatted(
            EtcdRelease.of("3.5").etcdctl(),
            url,
            authority.caFile(),
            member.certificate(),
            member.key());
  }
}
