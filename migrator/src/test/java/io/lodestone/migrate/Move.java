package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A stock source, the plan of a stock destination, and a migration between them, which may run on a
 * thread of its own. The destination has mutual TLS and root's password if the source has TLS.
 */
public final class Move implements AutoCloseable {
  /** Each hash reads a whole database. */
  private static final long HASHED_REVISIONS = 400;

  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Most tests move leases through the API, or go on watching the side that was left. */
  static final Consent ACCEPTED =
      Consent.to(Harm.Kind.TWO_LOCK_HOLDERS, Harm.Kind.CLIENTS_LEFT_BEHIND);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String TOKEN = "moved";

  final EtcdCluster source;
  final EtcdConnection old;
  final Path directory;
  private final UnaryOperator<ClientOptions> login;
  private final EtcdCluster.Plan plan;
  private final Map<Phase, Boolean> entered = new ConcurrentHashMap<>();
  private Consumer<Phase> onPhase = phase -> {};
  private boolean ownsSource = true;
  private boolean wayBack;
  private final List<KeptLease> leaving = new CopyOnWriteArrayList<>();
  private boolean running;
  private boolean late;
  private UnaryOperator<MigrationBuilder> tuning = UnaryOperator.identity();
  private FenceKind fence = FenceKind.ALARM;
  private MigrationOptions.Hooks hooks = MigrationOptions.Hooks.NONE;
  private final List<FlakyTcpProxy> toSource = new ArrayList<>();
  private final List<FlakyTcpProxy> toDestination = new ArrayList<>();
  private Optional<EtcdCluster> destination = Optional.empty();
  private CompletableFuture<Void> newest = new CompletableFuture<>();
  private Optional<EtcdConnection> fresh = Optional.empty();

  Move(EtcdCluster source, EtcdRelease to, int members, Path folder, String... flags) {
    this(source, to, members, folder, UnaryOperator.identity(), flags);
  }

  /**
   * @param login replaces the login of the migration
   */
  Move(
      EtcdCluster source,
      EtcdRelease to,
      int members,
      Path folder,
      UnaryOperator<ClientOptions> login,
      String... flags) {
    this.source = source;
    this.login = login;
    this.old = open(source.endpoints());
    this.directory = folder.resolve("migration");
    this.plan =
        planLikeSource(to, folder.resolve("destination"))
            .members(members)
            .token(TOKEN)
            .flags("--experimental-enable-lease-checkpoint")
            .flags(flags);
  }

  private EtcdCluster.Plan planLikeSource(EtcdRelease release, Path folder) {
    return source.hasClientTls()
        ? SecuredEtcd.withoutUsers(release, folder)
        : EtcdCluster.of(release, folder);
  }

  private static ClientOptions plain(List<String> endpoints) {
    return ClientOptions.of(endpoints.toArray(String[]::new));
  }

  private EtcdConnection open(List<String> endpoints) {
    return source.hasClientTls()
        ? connect(endpoints)
        : EtcdConnection.open(login.apply(plain(endpoints)));
  }

  /** How the migration reaches these members. */
  private ClientOptions access(List<String> endpoints) {
    return login.apply(source.hasClientTls() ? Secured.withPassword(endpoints) : plain(endpoints));
  }

  /** Connects to members of {@link SecuredEtcd}, for the test's own calls. */
  public static EtcdConnection connect(List<String> endpoints) {
    return EtcdConnection.open(Secured.withRootCertificate(endpoints));
  }

  /** The source is the caller's to close. */
  void leaveSourceOpen() {
    ownsSource = false;
  }

  /** Called on the migration's thread at the beginning of each phase. */
  Move onPhase(Consumer<Phase> action) {
    onPhase = action;
    return this;
  }

  /** Stops this client of the source at the cutover, since the migration would wait for it. */
  void leavingAtCutover(KeptLease client) {
    leaving.add(client);
  }

  Move fencedBy(FenceKind kind) {
    fence = kind;
    return this;
  }

  /** The destination runs already, and is empty but for root. */
  Move intoRunning() throws IOException, InterruptedException {
    if (source.hasClientTls()) {
      plan.rootPassword(SecuredEtcd.PASSWORD);
    }
    return intoRunningWithoutUsers();
  }

  Move intoRunningWithoutUsers() throws IOException, InterruptedException {
    running = true;
    destination = Optional.of(plan.start());
    awaitAnswer(fresh());
    return this;
  }

  /** Waits until {@code cluster} answers. */
  static void awaitAnswer(EtcdConnection cluster) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(() -> cluster.revision() > 0);
  }

  /** The migration, and nobody else, reaches both sides over links that can fail. */
  Move linked() throws IOException {
    for (String member : source.endpoints()) {
      toSource.add(FlakyTcpProxy.to(member));
    }
    for (String member : plan.endpoints()) {
      toDestination.add(FlakyTcpProxy.to(member));
    }
    return this;
  }

  /** One to each member. */
  List<FlakyTcpProxy> linksToSource() {
    return List.copyOf(toSource);
  }

  /** One to each member. */
  List<FlakyTcpProxy> linksToDestination() {
    return List.copyOf(toDestination);
  }

  private static List<String> over(List<FlakyTcpProxy> links, List<String> members) {
    return links.isEmpty() ? members : links.stream().map(FlakyTcpProxy::endpoint).toList();
  }

  Move keepingTheWayBack() {
    wayBack = true;
    return this;
  }

  /** Its data are written after the fence. */
  Move seededLate() {
    late = true;
    return this;
  }

  /** Changes each migration's options further. */
  Move tuned(UnaryOperator<MigrationBuilder> change) {
    tuning = change;
    return this;
  }

  boolean isSeededLate() {
    return late;
  }

  Move with(MigrationOptions.Hooks commands) {
    hooks = commands;
    return this;
  }

  EtcdCluster.Plan plan() {
    return plan;
  }

  NewEtcdDirectories seed() {
    return seed(plan.peerUrls(), plan.dataDir("m1").getParent());
  }

  static NewEtcdDirectories seed(Map<String, String> peerUrls, Path folder) {
    List<MemberSpec> members = new ArrayList<>();
    Map<String, Path> directories = new HashMap<>();
    peerUrls.forEach(
        (name, url) -> {
          members.add(new MemberSpec(name, List.of(url)));
          directories.put(name, folder.resolve(name));
        });
    return new NewEtcdDirectories(new ClusterSpec(TOKEN, members), directories);
  }

  static MigrationOptions options(
      List<String> from,
      List<String> to,
      Path directory,
      Optional<DestinationSeed> seed,
      boolean cutover) {
    return options(from, to, directory, seed, false, cutover);
  }

  static MigrationOptions options(
      List<String> from,
      List<String> to,
      Path directory,
      Optional<DestinationSeed> seed,
      boolean late,
      boolean cutover) {
    return builder(Secured.withPassword(from), Secured.withPassword(to), seed, late, cutover)
        .directory(directory)
        .options();
  }

  private static MigrationBuilder builder(
      ClientOptions from,
      ClientOptions to,
      Optional<DestinationSeed> seed,
      boolean late,
      boolean cutover) {
    MigrationBuilder builder =
        Migration.builder(from, to)
            .timeout(TIMEOUT)
            .pollInterval(POLL_INTERVAL)
            .leaseGrace(Duration.ZERO)
            .accept(ACCEPTED);
    seed.ifPresentOrElse(builder::toSeed, builder::toRunning);
    if (late) {
      builder.lateSeed();
    }
    return cutover ? builder.cutoverWhenSteady() : builder;
  }

  Migration migration(boolean cutover) {
    MigrationBuilder builder =
        builder(
                access(over(toSource, source.endpoints())),
                access(over(toDestination, plan.endpoints())),
                running ? Optional.empty() : Optional.of(seed()),
                late,
                cutover)
            .directory(directory)
            .fence(fence)
            .hooks(hooks);
    return tuning
        .apply(wayBack ? builder.keepRollback() : builder)
        .listener(new Listener())
        .build();
  }

  private final class Listener implements MigrationListener {
    @Override
    public void entered(Phase phase) {
      entered.put(phase, true);
      onPhase.accept(phase);
      if (phase == Phase.CUTOVER) {
        leaving.forEach(KeptLease::stop);
      }
    }

    @Override
    public void progress(MigrationStatus status) {}
  }

  /** Runs a migration on a thread of its own; fails as the run does. */
  CompletableFuture<Void> start(Migration migration) {
    entered.clear();
    newest =
        CompletableFuture.runAsync(
            () -> {
              try {
                migration.run();
              } catch (IOException | InterruptedException e) {
                throw new CompletionException(e);
              }
            },
            task -> new Thread(task, "migration").start());
    return newest;
  }

  /** Waits for a phase to begin; fails if the run ends before. */
  void awaitPhase(CompletableFuture<Void> run, Phase phase) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              if (run.isCompletedExceptionally()) {
                run.join();
              }
              return entered.containsKey(phase);
            });
  }

  /** Starts the destination as soon as its data are there; fails if the run ends before. */
  EtcdCluster startDestination() throws IOException, InterruptedException {
    launchDestination();
    destination().awaitReady();
    return destination();
  }

  /** The same, but returns before the members answer, which they may do only with a leader. */
  void launchDestination() throws IOException {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              if (newest.isCompletedExceptionally()) {
                newest.join();
              }
              return seed().targets().stream().allMatch(Files::exists);
            });
    destination = Optional.of(plan.startWithoutWaiting());
  }

  /** Stops the destination and starts it again, with further flags. */
  void restartDestination(String... flags) throws IOException, InterruptedException {
    destination().close();
    plan.flags(flags);
    destination = Optional.of(plan.start());
  }

  EtcdCluster destination() {
    return destination.orElseThrow();
  }

  EtcdConnection fresh() {
    if (fresh.isEmpty()) {
      fresh = Optional.of(open(plan.endpoints()));
    }
    return fresh.get();
  }

  MigrationReport report() throws IOException {
    return MigrationReport.of(new MigrationDirectory(directory).entries());
  }

  public static long put(EtcdConnection cluster, String key, String value) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    return cluster.write(KVGrpc.getPutMethod(), put).getHeader().getRevision();
  }

  public static String get(EtcdConnection cluster, String key) {
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return cluster.read(KVGrpc.getRangeMethod(), get).getKvs(0).getValue().toStringUtf8();
  }

  /** The source takes writes, and nobody would think that it was ever fenced. */
  void assertSourceTakesWrites() {
    long before = old.revision();
    assertThat(put(old, "after", "abort")).isGreaterThan(before);
    assertThat(old.alarms()).isEmpty();
  }

  /**
   * All members of both sides hash alike at every revision above the compacted one; of very many
   * revisions, at the last and at some hundreds before.
   */
  void assertEqualAtEveryRevision() {
    Endpoint first = old.endpoints().get(0);
    long head = old.revision();
    long oldest = Math.max(1, old.hashKv(first, 0).getCompactRevision() + 1);
    long step = 1 + (head - oldest) / HASHED_REVISIONS;
    for (long revision = head; revision >= oldest; revision -= step) {
      HashKVResponse expected = old.hashKv(first, revision);
      for (EtcdConnection side : List.of(old, fresh())) {
        for (Endpoint member : side.endpoints()) {
          HashKVResponse found = side.hashKv(member, revision);
          assertThat(found.getHash())
              .as("HashKV of %s at %d, of %d to %d", member, revision, oldest, head)
              .isEqualTo(expected.getHash());
          assertThat(found.getCompactRevision()).isEqualTo(expected.getCompactRevision());
        }
      }
    }
  }

  static void assertNeedsLogin(EtcdCluster cluster) {
    try (EtcdConnection stranger = EtcdConnection.open(Secured.anonymous(cluster.endpoints()))) {
      assertThatThrownBy(() -> put(stranger, "by", "stranger"))
          .hasMessageContaining("permission denied");
    }
  }

  static LodestoneException failure(CompletableFuture<Void> run) {
    Throwable failure = run.handle((done, why) -> why).join();
    assertThat(failure).isNotNull();
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    assertThat(cause).isInstanceOf(LodestoneException.class);
    return (LodestoneException) cause;
  }

  @Override
  public void close() throws IOException {
    for (FlakyTcpProxy link : toSource) {
      link.close();
    }
    for (FlakyTcpProxy link : toDestination) {
      link.close();
    }
    old.close();
    fresh.ifPresent(EtcdConnection::close);
    destination.ifPresent(EtcdCluster::close);
    if (ownsSource) {
      source.close();
    }
  }
}
