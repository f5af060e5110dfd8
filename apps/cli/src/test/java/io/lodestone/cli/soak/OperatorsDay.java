package io.lodestone.cli.soak;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What happens to a cluster and its surroundings, by a seed: an event begins, and most last until
 * some others have begun. Confined to one thread.
 */
final class OperatorsDay {
  private static final int LONGEST_PASS_MILLIS = 2500;
  private static final int MOST_EVENTS_MEANWHILE = 4;
  private static final double TROUBLE = 0.15;

  private final OperatedCluster cluster;
  private final OperatorsPromises promises;
  private final OperatorsRequests requests;
  private final OperatorsDamage damage;
  private final Workloads workload;
  private final Random random;

  /** Keys in one revision. */
  private final int many;

  /** What has begun, by what it happened to. */
  private final Map<Object, Lasting> lasting = new HashMap<>();

  private int number;

  /** Brings back what was taken. */
  private interface End {
    void run() throws Exception;
  }

  private record Lasting(int until, End end) {}

  /** The clients, which end with the cluster and begin again. */
  interface Workloads {
    void stop();

    void start();
  }

  OperatorsDay(
      OperatedCluster cluster,
      OperatorsPromises promises,
      OperatorsDamage damage,
      Workloads workload,
      Random random,
      int many) {
    this.damage = damage;
    this.workload = workload;
    this.cluster = cluster;
    this.promises = promises;
    this.requests = new OperatorsRequests(cluster.channels(), random);
    this.random = random;
    this.many = many;
  }

  /** Lets so many events happen, then ends those that last. */
  void pass(int events) throws Exception {
    List<OperatorsEvent> next = new ArrayList<>();
    for (int i = 0; i < events; i++) {
      if (next.isEmpty()) {
        next.addAll(List.of(OperatorsEvent.values()));
        Collections.shuffle(next, random);
      }
      number++;
      endThoseUntil(number);
      OperatorsEvent event = next.remove(next.size() - 1);
      System.out.printf("%s  %s%n", Instant.now(), event);
      begin(event);
      TimeUnit.MILLISECONDS.sleep(random.nextInt(LONGEST_PASS_MILLIS));
      promises.sample();
    }
    endThoseUntil(Integer.MAX_VALUE);
  }

  private void endThoseUntil(int event) throws Exception {
    for (Object what : List.copyOf(lasting.keySet())) {
      if (lasting.get(what).until() <= event) {
        end(what);
      }
    }
  }

  private void end(Object what) throws Exception {
    Lasting over = lasting.remove(what);
    if (over != null) {
      over.end().run();
    }
  }

  private void last(Object what, End end) {
    lasting.put(what, new Lasting(number + 1 + random.nextInt(MOST_EVENTS_MEANWHILE), end));
  }

  private void begin(OperatorsEvent event) throws Exception {
    OperatedProcess agent = cluster.agent(random.nextInt(2));
    switch (event) {
      case AGENT_KILLED -> kill(agent);
      case AGENT_PAUSED -> pause(agent);
      case AGENT_CLOCK_WRONG -> {
        agent.setClock(Duration.ofSeconds(random.nextInt(-100_000, 100_000)));
        last(agent.name() + "'s clock", () -> agent.setClock(Duration.ZERO));
      }
      case SETTINGS_WRONG -> {
        end(agent);
        agent.awaitStart();
        cluster.writeSettings(agent.name(), "any point for ever and a day");
        agent.reload();
        last(
            agent,
            () -> {
              cluster.mendSettings(agent.name());
              agent.reload();
            });
      }
      case REPLICA_KILLED -> {
        kill(cluster.replica());
        kill(cluster.standby().orElseThrow());
      }
      case REPLICA_PAUSED -> {
        pause(cluster.replica());
        pause(cluster.standby().orElseThrow());
      }
      case MEMBER_KILLED -> {
        end(cluster.members());
        int member = random.nextInt(OperatedCluster.MEMBERS);
        cluster.members().kill(member);
        last(
            cluster.members(),
            () -> {
              cluster.members().start(member);
              cluster.awaitAnswer(member);
            });
      }
      case MEMBERS_CUT_OFF -> spoil(FlakyTcpProxy::cut);
      case MEMBERS_SILENT -> spoil(FlakyTcpProxy::silence);
      case NAMES_GONE -> {
        cluster.takeNames();
        last("names", cluster::giveNames);
      }
      case REPOSITORY_LOST -> {
        end("repository");
        cluster.loseRepository();
        last("repository", cluster::giveRepositoryBack);
      }
      case REPOSITORY_TROUBLED -> {
        cluster.troubleRepository(TROUBLE);
        last("requests", () -> cluster.troubleRepository(0));
      }
      case LOG_COMPACTED ->
          inRepository(
              (all, log) ->
                  LogCompactor.compact(all, log, CompactionLevels.DEFAULT, WriterSettings.DEFAULT));
      case BACKUPS_EXPIRED ->
          inRepository(
              (all, log) -> Expiry.run(all, log, OperatorsPromises.KEPT, Clock.systemUTC()));
      case REVISION_MARKED -> inRepository((all, log) -> promises.mark(all, log));
      case SOURCE_COMPACTED -> requests.compact(promises.compactable());
      case PREFIX_DELETED -> requests.deletePrefix("flood/" + number + "/", many);
      case LEASE_REVOKED -> requests.revokeLease("leased/" + number + "/", many);
      case LARGE_VALUES_PUT -> requests.putLargeValues();
      case ALL_LISTED -> requests.listAll();
      case USER_ADDED -> requests.addUser("user-" + number);
      case OBJECT_FLIPPED -> harm(() -> damage.harmOne(event));
      case OBJECT_CUT, OBJECT_DELETED -> lose(() -> damage.harmOne(event));
      case BUCKET_EMPTIED -> lose(damage::emptyBucket);
      case CLUSTER_BACK_EMPTY -> {
        endThoseUntil(Integer.MAX_VALUE);
        workload.stop();
        promises.assertLossOfDataIsReported(
            cluster::comeBackEmpty, () -> requests.put("back/" + number));
        workload.start();
      }
      case SECRETS_ROTATED -> cluster.rotateSecrets("rotated-secret-" + number);
    }
  }

  /** A full disk has no room for a changed object. */
  private void harm(OperatorsPromises.Harm harm) throws Exception {
    end("repository");
    harm.run();
  }

  /** In the midst of whatever lasts, or while all is well, when the agents have to report it. */
  private void lose(OperatorsPromises.Harm harm) throws Exception {
    if (random.nextBoolean()) {
      harm(harm);
    } else {
      endThoseUntil(Integer.MAX_VALUE);
      promises.check();
      promises.assertLossIsReported(harm);
    }
  }

  private void kill(OperatedProcess process) throws Exception {
    end(process);
    process.kill();
    last(process, process::start);
  }

  private void pause(OperatedProcess process) throws Exception {
    end(process);
    process.pause();
    last(process, process::resume);
  }

  /** All ways to the members, or one. */
  private void spoil(Consumer<FlakyTcpProxy> fault) throws Exception {
    end("links");
    List<FlakyTcpProxy> all = cluster.links();
    List<FlakyTcpProxy> some =
        random.nextBoolean() ? all : List.of(all.get(random.nextInt(all.size())));
    some.forEach(fault);
    last("links", () -> some.forEach(FlakyTcpProxy::heal));
  }

  /** What operators do by hand, beside the agents. */
  private interface Work {
    void in(Repository repository, Lineage log) throws Exception;
  }

  private void inRepository(Work work) throws Exception {
    try (Repository repository = cluster.repository()) {
      work.in(repository, new LineageResolver(repository, Clock.systemUTC()).current());
    } catch (IOException | LodestoneException e) {
      if (!lasting.containsKey("repository")
          && !(e instanceof LodestoneException && damage.times() > 0)) {
        throw e;
      }
      System.out.printf(
          "refused, since the repository has no room or is damaged: %s%n", e.getMessage());
    }
  }
}
