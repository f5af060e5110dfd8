package io.lodestone.cli.soak;

import static org.awaitility.Awaitility.await;

import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.cli.SourceMembers;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.FlakyHttpProxy;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of three with all that operators keep around it, as processes: two agents, a replica, a
 * standby, and a repository on a small disk or in an object store. Everything between them can
 * fail. Confined to one thread.
 */
final class OperatedCluster implements AutoCloseable {
  static final int MEMBERS = 3;

  /** What agents keep: more than a day of this kind lasts. */
  private static final String RETENTION = "any point for 1 h";

  private static final int DISK_MIB = 512;

  private static final double USUAL_FAULTS = OperatedBucket.BAD_LINK ? 0.02 : 0;

  private final Path folder;
  private final Path hosts;
  private final SourceMembers members;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<FlakyTcpProxy> links = new ArrayList<>();
  private final List<OperatedProcess> agents = new ArrayList<>();
  private final OperatedProcess replica;
  private final ManagedChannel replicaChannel;
  private final String standbyEndpoint = "127.0.0.1:" + FreePorts.take();
  private final ManagedChannel standbyChannel = channel(standbyEndpoint);
  private Optional<OperatedProcess> standby = Optional.empty();
  private final Optional<SmallDisk> disk;
  private final Optional<OperatedBucket> bucket;
  private final FlakyHttpProxy s3Proxy;
  private final FlakyTcpProxy s3Line;

  private OperatedCluster(Path folder, SourceMembers members, boolean inObjectStore, long seed)
      throws Exception {
    this.folder = folder;
    this.members = members;
    this.hosts = folder.resolve("hosts");
    giveNames();
    for (String endpoint : members.endpoints()) {
      channels.add(channel(endpoint));
      links.add(FlakyTcpProxy.to(endpoint));
    }
    s3Proxy = new FlakyHttpProxy(seed);
    s3Line = FlakyTcpProxy.to("127.0.0.1:" + s3Proxy.port());
    if (OperatedBucket.BAD_LINK) {
      s3Line.setRoundTrip(Duration.ofMillis(40));
      s3Line.limitBandwidth(20_000_000);
      s3Proxy.trouble(USUAL_FAULTS);
    }
    if (inObjectStore) {
      disk = Optional.empty();
      bucket = Optional.of(OperatedBucket.start(Files.createDirectory(folder.resolve("s3"))));
      Repository.openOrCreate(store()).close(); // as init does
    } else {
      disk = Optional.of(SmallDisk.make(Files.createDirectory(folder.resolve("disk")), DISK_MIB));
      bucket = Optional.empty();
    }
    for (String name : List.of("one", "two")) {
      writeSettings(name, RETENTION);
      agents.add(
          new OperatedProcess(
              folder,
              name,
              javaOptions(76),
              List.of("backup", "agent", "--config", settings(name).toString())));
    }
    // A replica that has no copy yet ends if its source does not answer.
    for (int member = 0; member < MEMBERS; member++) {
      awaitAnswer(member);
    }
    String url = "127.0.0.1:" + FreePorts.take();
    replicaChannel = channel(url);
    replica =
        new OperatedProcess(
            folder,
            "replica",
            javaOptions(288),
            List.of(
                "replica",
                "--endpoints",
                String.join(",", endpointsByName()),
                "--data-dir",
                folder.resolve("copy-of-all").toString(),
                "--listen-client-urls",
                "http://" + url,
                "--command-timeout",
                "30"));
  }

  /**
   * Starts everything, and may return before it answers.
   *
   * @param kind of the members, as {@link SourceMembers#start} has it
   * @param inObjectStore keeps backups in an {@link OperatedBucket}; otherwise as files
   */
  static OperatedCluster start(Path folder, String kind, boolean inObjectStore, long seed)
      throws Exception {
    SourceMembers members = SourceMembers.start(kind, folder.resolve("members"), "127.0.0.1");
    try {
      return new OperatedCluster(folder, members, inObjectStore, seed);
    } catch (IOException | RuntimeException e) {
      members.close();
      throw e;
    }
  }

  private static ManagedChannel channel(String endpoint) {
    return NettyChannelBuilder.forTarget(endpoint)
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /**
   * As much heap as {@code ./lodestone} gives at least. Names are looked up anew after a second,
   * instead of 30.
   */
  private List<String> javaOptions(int heapMib) {
    List<String> options = new ArrayList<>();
    options.addAll(List.of("-Xmx" + heapMib + "m", "-Xshare:auto", "-XX:+ExitOnOutOfMemoryError"));
    options.addAll(List.of("-Dsun.net.inetaddr.ttl=1", "-Dnetworkaddress.cache.ttl=1"));
    options.add("-Djdk.net.hosts.file=" + hosts);
    if (bucket.isPresent()) {
      options.addAll(List.of("-Dhttp.proxyHost=127.0.0.1", "-Dhttp.nonProxyHosts="));
      options.add("-Dhttp.proxyPort=" + HostAndPort.fromString(s3Line.endpoint()).getPort());
    }
    return options;
  }

  /** The names of all members lead to them. */
  void giveNames() throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      lines.add("127.0.0.1 " + name(i));
    }
    Files.write(hosts, lines);
  }

  /** The names lead nowhere any more, as those of pods that are being replaced. */
  void takeNames() throws IOException {
    Files.writeString(hosts, "127.0.0.1 nobody.test\n");
  }

  private static String name(int member) {
    return "m" + member + ".test";
  }

  private List<String> endpointsByName() {
    List<String> endpoints = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      endpoints.add(links.get(i).endpoint().replace("127.0.0.1", name(i)));
    }
    return endpoints;
  }

  private Path settings(String agent) {
    return folder.resolve(agent + ".yaml");
  }

  /** What the agent reads when it starts, and at SIGHUP. */
  void writeSettings(String agent, String retention) throws IOException {
    List<String> lines =
        List.of(
            "agent-id: " + agent,
            "spool-directory: " + folder.resolve("spool-" + agent),
            "clusters:",
            "  prod:",
            "    source: {command-timeout: 3s, endpoints: " + endpointsByName() + "}",
            "    repository: " + repositorySettings(),
            "    accept: [lost-encryption]",
            "    seal-interval: 200ms",
            "    idle-interval: 1s",
            "    copy-to: " + folder.resolve("copy"),
            "    keep: " + retention,
            "    schedules:",
            "      base: '0 * * * * ?'",
            "      synthesize: '10 0/2 * * * ?'",
            "      compact: '5/20 * * * * ?'",
            "      expire: '25 * * * * ?'",
            "      copy: '15/30 * * * * ?'",
            "      verify: '35 0/2 * * * ?'",
            "      drill: '50 0/2 * * * ?'");
    Files.write(settings(agent), lines);
  }

  /** Those that the agent had before. */
  void mendSettings(String agent) throws IOException {
    writeSettings(agent, RETENTION);
  }

  private String repositorySettings() throws IOException {
    if (bucket.isEmpty()) {
      return address();
    }
    Path access = Files.writeString(folder.resolve("access"), bucket.get().accessKey());
    Path secret = Files.writeString(folder.resolve("secret"), bucket.get().secretKey());
    return "{address: '"
        + address()
        + "', access-key-file: "
        + access
        + ", secret-key-file: "
        + secret
        + "}";
  }

  private String address() {
    return bucket
        .map(OperatedBucket::address)
        .orElseGet(() -> disk.orElseThrow().root().resolve("backups").toString());
  }

  /** Opened by a way of its own, without any trouble. */
  Repository repository() throws IOException {
    return Repository.open(store());
  }

  /** The objects of the repository, by the same way. */
  ObjectStore store() {
    return bucket.isPresent()
        ? ObjectStores.open(
            address(),
            new ObjectStoreCredentials(bucket.get().accessKey(), bucket.get().secretKey()))
        : ObjectStores.open(address());
  }

  /**
   * The object store takes only a new secret key from now on, which is put into the agents' file.
   */
  void rotateSecrets(String secret) throws IOException, InterruptedException {
    if (bucket.isPresent()) {
      bucket.get().rotateSecretKey(secret);
      Files.writeString(folder.resolve("secret"), bucket.get().secretKey());
    }
  }

  /**
   * All members lose their volumes and are started as before. The replica ends, and loses its copy.
   */
  void comeBackEmpty() throws IOException {
    replica.kill();
    DurableFiles.deleteTree(folder.resolve("copy-of-all"));
    for (int member = 0; member < MEMBERS; member++) {
      members.kill(member);
      DurableFiles.deleteTree(members.dataDirectory(member));
    }
    for (int member = 0; member < MEMBERS; member++) {
      members.start(member);
    }
  }

  void awaitAnswer(int member) {
    RangeRequest read = RangeRequest.newBuilder().setKey(KeyRange.all().start()).build();
    await("member " + member + " answers")
        .atMost(OperatorsPromises.TIMEOUT)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(
            () ->
                KVGrpc.newBlockingStub(channels.get(member))
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .range(read)
                    .hasHeader());
  }

  /** What the agents keep beside it. */
  Repository copy() throws IOException {
    return Repository.open(ObjectStores.open(folder.resolve("copy").toString()));
  }

  SourceMembers members() {
    return members;
  }

  /** To each member, without any trouble. */
  List<ManagedChannel> channels() {
    return channels;
  }

  /** Between members on one side, and agents and replica on the other. */
  List<FlakyTcpProxy> links() {
    return links;
  }

  OperatedProcess agent(int index) {
    return agents.get(index);
  }

  OperatedProcess replica() {
    return replica;
  }

  ManagedChannel replicaChannel() {
    return replicaChannel;
  }

  /** Starts the standby with an empty data directory, as a person does who gives its copy up. */
  void renewStandby(Lineage lineage) throws IOException {
    standby.ifPresent(OperatedProcess::kill);
    DurableFiles.deleteTree(folder.resolve("standby"));
    writeSettings("standby", RETENTION);
    List<String> arguments =
        List.of(
            "replica",
            "--follow",
            "--config",
            settings("standby").toString(),
            "--lineage",
            lineage.toString(),
            "--verify-interval",
            "20s",
            "--data-dir",
            folder.resolve("standby").toString(),
            "--listen-client-urls",
            "http://" + standbyEndpoint);
    standby = Optional.of(new OperatedProcess(folder, "standby", javaOptions(288), arguments));
  }

  /** Empty until there is a backup to follow. */
  Optional<OperatedProcess> standby() {
    return standby;
  }

  ManagedChannel standbyChannel() {
    return standbyChannel;
  }

  List<OperatedProcess> processes() {
    List<OperatedProcess> all = new ArrayList<>(agents);
    all.add(replica);
    standby.ifPresent(all::add);
    return all;
  }

  /** The agents cannot write to the repository any more: no way there, or no room. */
  void loseRepository() throws IOException {
    if (disk.isPresent()) {
      disk.get().fill();
    } else {
      s3Proxy.cut();
    }
  }

  /** What {@link #loseRepository} has taken is there again. */
  void giveRepositoryBack() throws IOException {
    if (disk.isPresent()) {
      disk.get().makeRoom();
    } else {
      s3Proxy.heal();
    }
  }

  /** This part of the requests to an object store fails. */
  void troubleRepository(double part) {
    s3Proxy.trouble(Math.max(part, USUAL_FAULTS));
  }

  @Override
  public void close() throws IOException {
    for (OperatedProcess process : processes()) {
      process.close();
    }
    channels.forEach(ManagedChannel::shutdownNow);
    replicaChannel.shutdownNow();
    standbyChannel.shutdownNow();
    members.close();
    for (FlakyTcpProxy link : links) {
      link.close();
    }
    s3Line.close();
    s3Proxy.close();
    if (bucket.isPresent()) {
      bucket.get().close();
    }
    if (disk.isPresent()) {
      disk.get().close();
    }
  }
}
