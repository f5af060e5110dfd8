package io.lodestone.e2e.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.json.JsonMappers;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A client on the lab's hub, which remembers its lease and revision. Confined to one thread. */
@NullMarked
public final class LabEtcdctl {
  public static final String ROOT_PASSWORD = "lab-root-password";

  private final LabMachine hub;
  private final int port;
  private List<String> hosts = KubeadmLab.FOUNDERS;
  private Optional<String> login = Optional.empty();
  private long revision;
  private long lease;
  private long formerLease;

  /** One client on the hub must call {@link #issueCertificate} first. */
  public LabEtcdctl(LabMachine hub, int port) {
    this.hub = hub;
    this.port = port;
  }

  /** Gives all clients on the hub a certificate of this CA. */
  public void issueCertificate(CertificateAuthority ca) throws Exception {
    CertificateAuthority.Identity app = ca.issuePkcs8("app");
    hub.write("ca.crt", Files.readString(ca.caFile()));
    hub.write("app.crt", Files.readString(app.certificate()));
    hub.write("app.key", Files.readString(app.key()));
  }

  public void moveTo(List<String> newHosts) {
    hosts = newHosts;
  }

  /** Waits for the cluster, and writes a key with a lease that outlasts the test. */
  public void register() throws IOException, InterruptedException {
    hub.awaitSuccess(command(hosts, "endpoint health"));
    lease = call(hosts, "lease grant 7200").required("ID").asLong();
    put("/registration", "alive --lease " + Long.toHexString(lease));
  }

  /**
   * Checks that the lease has ended, as it must when a running cluster is replaced, and takes a new
   * one.
   */
  public void registerAgain() throws IOException, InterruptedException {
    hub.awaitSuccess(command(hosts, "endpoint health"));
    assertThat(call(hosts, "lease timetolive " + Long.toHexString(lease)).required("ttl").asLong())
        .isEqualTo(-1);
    formerLease = lease;
    register();
  }

  /** Expects the lease from before {@link #registerAgain}, which an undo brings back. */
  public void returnToFormerLease() {
    lease = formerLease;
  }

  /** Turns authentication on, and logs in as root from now on. No certificate names a user. */
  public void enableAuthentication(String password) throws IOException, InterruptedException {
    String root = "root:" + password;
    for (String step :
        List.of("user add " + root, "role add root", "user grant-role root root", "auth enable")) {
      hub.run(command(hosts, step));
    }
    usePassword(password);
  }

  /** Logs in as root with this password from now on. */
  public void usePassword(String password) {
    login = Optional.of("root:" + password);
  }

  public void changePassword(String password) throws IOException, InterruptedException {
    hub.run("echo " + password + " | " + command(hosts, "user passwd root --interactive=false"));
    usePassword(password);
  }

  public void assertRefusesPassword(String password) throws IOException, InterruptedException {
    assertThat(hub.query("! " + commandWithoutLogin(hosts, "--user root:" + password + " get /")))
        .contains("authentication failed");
  }

  public void deletePrefix(String prefix) throws IOException, InterruptedException {
    hub.run(command(hosts, "del --prefix " + prefix));
  }

  /** Adds a user who may use only this prefix. The name is also the password. */
  public void addUser(String name, String prefix) throws IOException, InterruptedException {
    for (String step :
        List.of(
            "role add %1$s",
            "role grant-permission %1$s --prefix readwrite %2$s",
            "user add %1$s:%1$s",
            "user grant-role %1$s %1$s")) {
      hub.run(command(hosts, step.formatted(name, prefix)));
    }
  }

  /** Checks that a user of {@link #addUser} can write below the prefix, and nowhere else. */
  public void assertConfines(String name, String prefix) throws IOException, InterruptedException {
    String put = commandWithoutLogin(hosts, "--user " + name + ":" + name + " put ");
    assertThat(hub.query(put + prefix + "leader " + name)).endsWith("OK");
    assertThat(hub.query("! " + put + "/outside " + name)).contains("permission denied");
  }

  /** Returns the revision, which must be above all that this client has seen. */
  @CanIgnoreReturnValue
  public long put(String key, String value) throws IOException, InterruptedException {
    long before = revision;
    revision = call(hosts, "put " + key + " " + value).requiredAt("/header/revision").asLong();
    assertThat(revision).isGreaterThan(before);
    return revision;
  }

  /**
   * Checks that each host serves this value, the registration and a new write, and that a password
   * is still needed if there was one.
   */
  public void assertServes(String key, String value) throws IOException, InterruptedException {
    hub.awaitSuccess(command(hosts, "endpoint health"));
    long written = put("/probe", "written");
    for (String host : hosts) {
      assertThat(get(host, key).required("value").binaryValue()).asString().isEqualTo(value);
      assertThat(get(host, "/probe").required("mod_revision").asLong()).isEqualTo(written);
    }
    assertThat(call(hosts, "lease timetolive --keys " + Long.toHexString(lease)).required("keys"))
        .hasSize(1);
    if (login.isPresent()) {
      assertThat(hub.query("! " + commandWithoutLogin(hosts, "get " + key)))
          .contains("permission denied");
    }
  }

  /** Returns the members' ids. Fails if one is a learner. */
  public List<String> voters() throws IOException, InterruptedException {
    JsonNode members = call(hosts, "member list").required("members");
    assertThat(members.findValues("isLearner")).isEmpty();
    return members.findValuesAsText("ID");
  }

  private JsonNode get(String host, String key) throws IOException, InterruptedException {
    return call(List.of(host), "get " + key).requiredAt("/kvs/0");
  }

  private JsonNode call(List<String> at, String arguments)
      throws IOException, InterruptedException {
    // Warnings of retries come before the result.
    String output = hub.query(command(at, arguments + " --write-out json"));
    return JsonMappers.plain().readTree(output.substring(output.lastIndexOf('\n') + 1));
  }

  private String command(List<String> at, String arguments) {
    return commandWithoutLogin(
        at, login.map(user -> "--user " + user + " ").orElse("") + arguments);
  }

  private String commandWithoutLogin(List<String> at, String arguments) {
    return "/usr/lib/lab/etcd/etcdctl --cacert ca.crt --cert app.crt --key app.key --dial-timeout 20s --command-timeout 30s --endpoints "
        + at.stream().map(host -> "https://" + host + ":" + port).collect(Collectors.joining(","))
        + " "
        + arguments;
  }
}
