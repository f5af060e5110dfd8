package io.lodestone.testkit.production;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.etcdserverpb.MemberPromoteRequest;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * Three members of stock etcd with mutual TLS on both ports, authentication and automatic
 * compaction. Users log in by certificate: {@code root}, and {@code app}, which may use the keys of
 * {@link Applications}. Confined to one thread, except for its channels.
 *
 * <pre>{@code
 * try (ProductionCluster cluster = new ProductionCluster(EtcdRelease.of("3.5.16"), folder)) {
 *   cluster.grow();
 *   ... // back it up
 *   cluster.destroy();
 *   ... // restore it into cluster.dataRoot()
 *   cluster.start();
 * }
 * }</pre>
 */
public final class ProductionCluster implements AutoCloseable {
  public static final String ROOT_PASSWORD = "root-password";
  private static final int MEMBERS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final EtcdRelease release;
  private final Path dataRoot;
  private final Path caFile;
  private final Identity server;
  private final Identity root;
  private final Identity app;
  private final List<EtcdMember> members = new ArrayList<>();
  private final List<List<String>> memberFlags = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  /**
   * Chooses ports, and issues certificates from a CA of its own. Starts nothing.
   *
   * @param flags for every member; they override the fixture's
   */
  public ProductionCluster(EtcdRelease release, Path folder, String... flags)
      throws IOException, GeneralSecurityException, OperatorCreationException {
    this.release = release;
    this.dataRoot = folder.resolve("data");
    CertificateAuthority ca =
        CertificateAuthority.named("etcd-ca", Files.createDirectories(folder.resolve("pki")));
    this.caFile = ca.caFile();
    this.server = ca.issuePkcs8("member");
    this.root = ca.issuePkcs8("root");
    this.app = ca.issuePkcs8("app");
    List<Integer> ports = FreePorts.take(2 * MEMBERS);
    for (int i = 0; i < MEMBERS; i++) {
      members.add(nextMember(ports.get(2 * i), ports.get(2 * i + 1), List.of(flags)));
    }
  }

  /** As with kubeadm, a member's flags list only itself and the members before it. */
  private EtcdMember nextMember(int clientPort, int peerPort, List<String> overrides) {
    String name = "m" + (members.size() + 1);
    String peerUrl = "https://127.0.0.1:" + peerPort;
    boolean founder = members.isEmpty();
    List<String> flags = new ArrayList<>();
    flags.add("--initial-advertise-peer-urls=" + peerUrl);
    flags.add(
        "--initial-cluster=" + (founder ? "" : initialCluster() + ",") + name + "=" + peerUrl);
    flags.add("--initial-cluster-state=" + (founder ? "new" : "existing"));
    flags.add("--auto-compaction-retention=10s");
    for (String port : List.of("--", "--peer-")) {
      flags.add(port + "cert-file=" + server.certificate());
      flags.add(port + "key-file=" + server.key());
      flags.add(port + "trusted-ca-file=" + caFile);
      flags.add(port + "client-cert-auth");
    }
    flags.addAll(overrides);
    memberFlags.add(flags);
    return new EtcdMember(release, name, clientPort, peerPort, dataRoot.resolve(name), flags);
  }

  /** Starts the founder, adds and promotes two learners in turn, and enables authentication. */
  public void grow() throws IOException, InterruptedException {
    Files.createDirectories(dataRoot);
    member(0).start();
    awaitReady(member(0));
    for (EtcdMember learner : members.subList(1, MEMBERS)) {
      join(learner);
    }
    etcdctl("user", "add", "root:" + ROOT_PASSWORD);
    etcdctl("user", "add", "app", "--no-password");
    for (String name : List.of("root", "app")) {
      etcdctl("role", "add", name);
      etcdctl("user", "grant-role", name, name);
    }
    etcdctl("role", "grant-permission", "app", "--prefix", "readwrite", Applications.PREFIX);
    etcdctl("auth", "enable");
  }

  private void join(EtcdMember learner) throws IOException, InterruptedException {
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs(learner.peerUrl()).setIsLearner(true).build();
    long id =
        untilAccepted(member(0), channel -> membership(channel).memberAdd(add)).getMember().getID();
    learner.start();
    MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
    untilAccepted(member(0), channel -> membership(channel).memberPromote(promote));
    awaitReady(learner);
  }

  private static ClusterGrpc.ClusterBlockingStub membership(Channel channel) {
    return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
  }

  /** Starts all members on the data in {@link #dataRoot}, and waits until each serves reads. */
  public void start() throws IOException, InterruptedException {
    for (EtcdMember member : members) {
      member.start();
    }
    for (EtcdMember member : members) {
      awaitReady(member);
    }
    channels.forEach(ManagedChannel::resetConnectBackoff);
  }

  /**
   * Starts one member with further flags, such as those for joining another cluster. Does not wait
   * for it.
   */
  public void startMember(int index, List<String> further) throws IOException {
    EtcdMember old = member(index);
    List<String> flags = new ArrayList<>(memberFlags.get(index));
    flags.addAll(further);
    Files.createDirectories(dataRoot);
    members.set(
        index,
        new EtcdMember(
            release,
            old.name(),
            URI.create(endpoints().get(index)).getPort(),
            URI.create(old.peerUrl()).getPort(),
            old.dataDir(),
            flags));
    member(index).start();
  }

  private void awaitReady(EtcdMember member) throws IOException, InterruptedException {
    untilAccepted(member, channel -> new AppClient(() -> channel).list("none"));
  }

  @CanIgnoreReturnValue
  private <T> T untilAccepted(EtcdMember member, Function<Channel, T> call)
      throws IOException, InterruptedException {
    ManagedChannel channel = connect(member.endpoint(), root);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try {
      while (true) {
        try {
          return call.apply(channel);
        } catch (StatusRuntimeException e) {
          if (!member.isAlive() || System.nanoTime() > deadline) {
            throw new IOException(member.name() + " refuses a request:\n" + member.log(), e);
          }
          channel.resetConnectBackoff();
          TimeUnit.MILLISECONDS.sleep(100);
        }
      }
    } finally {
      channel.shutdownNow();
    }
  }

  /** Kills all members, and deletes their data. */
  public void destroy() throws IOException {
    kill();
    MoreFiles.deleteRecursively(dataRoot, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private void kill() {
    members.stream().filter(EtcdMember::isAlive).forEach(EtcdMember::kill);
  }

  public EtcdMember member(int index) {
    return members.get(index);
  }

  /** The folder with the data directories {@code m1} to {@code m3}. */
  public Path dataRoot() {
    return dataRoot;
  }

  /** The members' client URLs. */
  public List<String> endpoints() {
    return members.stream().map(member -> "https://" + member.endpoint()).toList();
  }

  /** The members as {@code --initial-cluster} takes them. */
  public String initialCluster() {
    return members.stream()
        .map(member -> member.name() + "=" + member.peerUrl())
        .collect(Collectors.joining(","));
  }

  public Path caFile() {
    return caFile;
  }

  /** The certificate of the user root. The peer ports accept it too. */
  public Identity root() {
    return root;
  }

  /** The certificate of the user app. */
  public Identity app() {
    return app;
  }

  /**
   * Root's TLS flags, for etcdctl or Lodestone.
   *
   * @param prefix of each flag, such as {@code --} or {@code --to-}
   */
  public List<String> tlsFlags(String prefix) {
    return List.of(
        prefix + "cacert=" + caFile,
        prefix + "cert=" + root.certificate(),
        prefix + "key=" + root.key());
  }

  /** Connects to a member as the user app. The channel is closed with the cluster. */
  public Channel connectAsApp(int member) throws IOException {
    return connectUntilClosed(member, app);
  }

  /** The same as the user root. */
  public Channel connectAsRoot(int member) throws IOException {
    return connectUntilClosed(member, root);
  }

  private Channel connectUntilClosed(int member, Identity user) throws IOException {
    ManagedChannel channel = connect(member(member).endpoint(), user);
    channels.add(channel);
    return channel;
  }

  private ManagedChannel connect(String endpoint, Identity user) throws IOException {
    return Grpc.newChannelBuilder(
            endpoint,
            TlsChannelCredentials.newBuilder()
                .trustManager(caFile.toFile())
                .keyManager(user.certificate().toFile(), user.key().toFile())
                .build())
        .build();
  }

  /** Runs etcdctl as root, and returns its output. Fails if etcdctl fails. */
  @CanIgnoreReturnValue
  public String etcdctl(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(release.etcdctl().toString(), "--endpoints=" + String.join(",", endpoints())));
    command.addAll(tlsFlags("--"));
    command.addAll(List.of(arguments));
    return ProgramRunner.run(command);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    kill();
  }
}
