package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills migrations shortly after a random phase has begun, and now and then a member or the links
 * to one side with them. The next run must complete each. {@code -Dlodestone.migrate.kills=50} is
 * the long form.
 */
@Tag("slow")
final class RandomKillsTest {
  private static final Logger LOG = LoggerFactory.getLogger(RandomKillsTest.class);
  private static final int KILLS = Integer.getInteger("lodestone.migrate.kills", 2);
  private static final int KILLS_OF_A_MOVE = Math.min(KILLS, 5);
  private static final long SEED = Long.getLong("lodestone.migrate.seed", 1);
  private static final int TIMEOUT_SECONDS = 180;
  private static final int STUCK_SECONDS = 90;

  @TempDir Path folder;

  private final Random random = new Random(SEED);

  /**
   * Source and destination endpoints, new members, directory, start command or data directories,
   * phase, delay.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Map<String, String> peerUrls = Splitter.on(',').withKeyValueSeparator('=').split(arguments[2]);
    MigrationBuilder builder =
        Migration.builder(
                Secured.withPassword(Splitter.on(',').splitToList(arguments[0])),
                Secured.withPassword(Splitter.on(',').splitToList(arguments[1])))
            .directory(Path.of(arguments[3]))
            .leaseGrace(Duration.ZERO)
            .accept(Move.ACCEPTED)
            .cutoverWhenSteady();
    NewEtcdDirectories seed = Move.seed(peerUrls, Path.of(arguments[4]));
    if (arguments[4].startsWith("sh ")) {
      builder.byMembers(seed.cluster().members()).hooks(JoiningMembers.hooks(arguments[4]));
    } else {
      builder.toSeed(seed).byLog().hashTiming(HashTiming.AFTER_CUTOVER);
    }
    builder.listener(new Killer(arguments[5], Long.parseLong(arguments[6]))).build().run();
    System.exit(0);
  }

  private record Killer(String phase, long delayMillis) implements MigrationListener {
    @Override
    public void entered(Phase next) {
      if (next.name().equals(phase)) {
        CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
            .execute(() -> Runtime.getRuntime().halt(HaltingMigration.HALTED));
      }
    }

    @Override
    public void progress(MigrationStatus status) {}
  }

  private ChildProcess start(List<String> settings, String phase, int mostMillis)
      throws IOException {
    int delay = random.nextInt(1 + random.nextInt(mostMillis));
    LOG.warn("seed {}: a run is killed {} ms into {}", SEED, delay, phase);
    String[] arguments =
        Stream.concat(settings.stream(), Stream.of(phase, Integer.toString(delay)))
            .toArray(String[]::new);
    return ChildProcess.start(
        JavaProgram.command(RandomKillsTest.class, List.of("-Xmx128m"), arguments),
        SecuredEtcd.environment(),
        Path.of(settings.get(3) + ".log"));
  }

  private List<Phase> some(Phase... phases) {
    return random
        .ints(KILLS_OF_A_MOVE, 0, phases.length)
        .sorted()
        .mapToObj(i -> phases[i])
        .toList();
  }

  private static boolean isOver(Path directory) throws IOException {
    return MigrationState.of(new MigrationDirectory(directory).entriesIfBegun())
        .outcome()
        .isPresent();
  }

  private void complete(List<String> settings) throws Exception {
    if (!isOver(Path.of(settings.get(3)))) {
      try (ChildProcess last = start(settings, HaltingMigration.NEVER, 1)) {
        assertThat(last.waitFor(TIMEOUT_SECONDS)).as(() -> HaltingMigration.output(last)).isZero();
      }
    }
  }

  private void restartOneOf(EtcdCluster cluster) throws IOException {
    EtcdMember member = cluster.member(random.nextInt(cluster.members().size()));
    member.kill();
    member.start();
  }

  @Test
  void byLog() throws Exception {
    for (int kills = 0, round = 0; kills < KILLS; round++) {
      Path place = folder.resolve("move-" + round);
      EtcdCluster source = SecuredEtcd.of(EtcdRelease.of("3.5"), place.resolve("source")).start();
      try (Move move =
              new Move(
                      source,
                      EtcdRelease.of(round % 3 == 2 ? "3.4" : "3.5"),
                      round % 2 == 0 ? 3 : 1,
                      place)
                  .linked();
          Acknowledged writer = Acknowledged.start(move.old)) {
        kills += shipAndKill(move);
        writer.stop();
        Move.awaitAnswer(move.fresh());
        move.destination().awaitReady();
        writer.assertAllAt(move.fresh());
        move.assertEqualAtEveryRevision();
        assertThat(Move.put(move.fresh(), "first", "there")).isEqualTo(move.old.revision() + 1);
      }
    }
  }

  private int shipAndKill(Move move) throws Exception {
    List<String> settings =
        List.of(
            move.linksToSource().get(0).endpoint(),
            move.linksToDestination().stream()
                .map(FlakyTcpProxy::endpoint)
                .collect(Collectors.joining(",")),
            Joiner.on(',').withKeyValueSeparator('=').join(move.plan().peerUrls()),
            move.directory.toString(),
            move.plan().dataDir("m1").getParent().toString());
    try (ChildProcess first = start(settings, Phase.CATCH_UP.name(), 300)) {
      move.launchDestination();
      first.waitFor(TIMEOUT_SECONDS);
    }
    int kills = 0;
    for (Phase phase :
        some(
            Phase.STEADY,
            Phase.FENCE,
            Phase.ALIGN,
            Phase.HANDOVER,
            Phase.HANDOVER,
            Phase.CUTOVER)) {
      if (isOver(move.directory)) {
        break;
      }
      try (ChildProcess run = start(settings, phase.name(), phase == Phase.STEADY ? 1000 : 60)) {
        disturb(move, run);
        assertThat(run.endsWithin(Duration.ofSeconds(STUCK_SECONDS)))
            .as(() -> HaltingMigration.output(run))
            .isTrue();
        kills += run.waitFor(TIMEOUT_SECONDS) == HaltingMigration.HALTED ? 1 : 0;
      }
      if (random.nextBoolean()) {
        restartOneOf(random.nextInt(4) == 0 ? move.source : move.destination());
        move.source.awaitReady();
      }
      MigrationReport report = move.report();
      assertThat(
              report.lastFailure().isPresent()
                  && report.state().fenced()
                  && !report.state().opened())
          .as("a run has failed, and left the source fenced")
          .isFalse();
    }
    complete(settings);
    return kills;
  }

  /** Sometimes cuts a run off from one side for a moment. */
  private void disturb(Move move, ChildProcess run) throws InterruptedException {
    if (random.nextInt(3) == 0 && !run.endsWithin(Duration.ofMillis(random.nextInt(4000)))) {
      List<FlakyTcpProxy> links =
          random.nextBoolean() ? move.linksToSource() : move.linksToDestination();
      links.forEach(FlakyTcpProxy::cut);
      boolean unused = run.endsWithin(Duration.ofMillis(random.nextInt(1500)));
      links.forEach(FlakyTcpProxy::heal);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "lodestone.migrate.kills", matches = ".*")
  void byMembers() throws Exception {
    for (int kills = 0, round = 0; kills < KILLS; round++) {
      Path place = folder.resolve("move-" + round);
      try (EtcdCluster source =
              SecuredEtcd.of(EtcdRelease.of("3.5"), place.resolve("old")).members(3).start();
          JoiningMembers joining =
              new JoiningMembers(EtcdRelease.of("3.5"), 3, place.resolve("new"));
          EtcdConnection all =
              Move.connect(
                  Stream.concat(source.endpoints().stream(), joining.endpoints().stream())
                      .toList());
          EtcdConnection fresh = Move.connect(joining.endpoints());
          Acknowledged writer = Acknowledged.start(all)) {
        kills += replaceAndKill(source, joining, place.resolve("migration"));
        writer.stop();
        writer.assertAllAt(fresh);
        assertThat(fresh.memberList())
            .hasSize(3)
            .allMatch(member -> member.getName().startsWith("new") && !member.getIsLearner());
      }
    }
  }

  private int replaceAndKill(EtcdCluster source, JoiningMembers joining, Path directory)
      throws Exception {
    List<String> settings =
        List.of(
            String.join(",", source.endpoints()),
            String.join(",", joining.endpoints()),
            joining.specs().stream()
                .map(spec -> spec.name() + "=" + spec.peerUrls().get(0))
                .collect(Collectors.joining(",")),
            directory.toString(),
            joining.startCommand());
    int kills = 0;
    List<Phase> phases = new ArrayList<>(some(Phase.SEED, Phase.CATCH_UP, Phase.CONSISTENCY_CHECK));
    phases.addAll(
        List.of(Phase.SEED, Phase.CONSISTENCY_CHECK, Phase.CUTOVER, Phase.REMOVE_MEMBERS));
    for (Phase phase : phases) {
      if (isOver(directory)) {
        break;
      }
      try (ChildProcess run = start(settings, phase.name(), 800)) {
        kills += run.waitFor(TIMEOUT_SECONDS) == HaltingMigration.HALTED ? 1 : 0;
      }
      if (random.nextInt(3) == 0) {
        restartOneOf(source);
      }
    }
    complete(settings);
    return kills;
  }
}
