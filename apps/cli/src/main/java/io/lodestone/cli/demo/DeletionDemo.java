package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plays the first two acts of {@link Demo}. An agent backs up a store on a schedule while clients
 * write to it. Then somebody deletes all keys. A restore into a new store brings back the last
 * revision before the deletion. If stock etcd is installed, the same revision is also restored into
 * a member's data directory, from which etcd starts.
 */
final class DeletionDemo {
  private static final ByteString ALL = KeyRange.all().start();
  private static final String SETTINGS_FILE = "agent.yaml";
  private static final String SETTINGS =
      """
      clusters:
        shop:
          source: {endpoints: %s}
          repository: '%s'
          accept: [lost-encryption]    # in production: give the repository a keyset
          keep: any point for 48 h, daily for 30 d
          schedules: {base: every 2s}    # in production: daily at 02:30
      """;

  /** Enough for their deletion to count as a mass deletion. */
  private static final int MIN_ORDERS = 40;

  private final DemoStage stage;
  private final DemoRepository repository;

  /**
   * The state to compare with: the revision before the accident, and the keyspace at that revision.
   */
  private record Before(long revision, KeyspaceState state) {}

  DeletionDemo(DemoStage stage, DemoRepository repository) {
    this.stage = stage;
    this.repository = repository;
  }

  /**
   * Plays the act, and adds a row to the report for each restore. Returns whether all hashes agree.
   */
  boolean play(Optional<EtcdRelease> stock, Report report)
      throws IOException, InterruptedException {
    Before before = everythingIsDeleted(report);
    boolean equal = intoAStore(before, report);
    return stock.isEmpty() ? equal : intoEtcd(stock.get(), before, report) && equal;
  }

  /** Writes to a store that is backed up, and then deletes all its keys. */
  private Before everythingIsDeleted(Report report) throws IOException, InterruptedException {
    try (ServedStore store = ServedStore.start(stage.resolve("shop"));
        OrderWriter client = OrderWriter.start(store::channel);
        ChildProcess agent = startAgent(store);
        ObjectStore backups = repository.open()) {
      stage.awaitCaptured(MIN_ORDERS + 1, backups, agent);
      Repository opened = Repository.open(backups);
      Lineage lineage = opened.lineages().get(0);
      stage.await(
          "a scheduled base",
          agent,
          () -> RepositoryDescriber.describe(opened, lineage).bases().size() > 1);
      stage.print(
          "  The agent has stored a first snapshot and a scheduled one, and follows every write");
      client.finish();

      stage.print("\n2. Restore after a disaster");
      long deleted = deleteEverything(store.channel());
      KeyspaceState state = KeyspaceState.of(store.channel(), deleted - 1);
      stage.print("  Someone deletes all %s keys, at revision %s".formatted(state.keys(), deleted));
      Duration captured = stage.awaitCaptured(deleted, backups, agent);
      report
          .fact("repository", repository.kind())
          .fact("keys", state.keys())
          .fact("deletedAtRevision", deleted)
          .fact("capturedAfterSeconds", captured.toMillis() / 1000.0);
      return new Before(deleted - 1, state);
    }
  }

  private ChildProcess startAgent(ServedStore store) throws IOException {
    stage.write(
        SETTINGS_FILE,
        SETTINGS.formatted(store.endpoint(), repository.address().replace("'", "''")));
    return stage.start(
        repository.environment(), List.of("backup", "agent", "--config", SETTINGS_FILE));
  }

  private static long deleteEverything(Channel store) {
    return KVGrpc.newBlockingStub(store)
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
        .getHeader()
        .getRevision();
  }

  private boolean intoAStore(Before before, Report report)
      throws IOException, InterruptedException {
    Path target = stage.resolve("restored");
    JsonNode restored =
        restore(
            List.of(
                "restore",
                "--config",
                SETTINGS_FILE,
                "--store-dir",
                target.toString(),
                DemoStage.KEEP_HISTORY));
    try (ServedStore store = ServedStore.start(target)) {
      return compare("lodestone store", before, store.channel(), restored, report);
    }
  }

  private boolean intoEtcd(EtcdRelease release, Before before, Report report)
      throws IOException, InterruptedException {
    stage.print(
        "  The same backup also gives a data directory for stock etcd " + release.version());
    Path target = stage.resolve("etcd");
    EtcdCluster.Plan plan = EtcdCluster.of(release, target);
    JsonNode restored = restore(DemoStage.restoreOf(repository.address(), plan, target));
    try (EtcdCluster etcd = plan.start()) {
      return compare("etcd " + release.version(), before, etcd.channel(0), restored, report);
    }
  }

  private boolean compare(
      String target, Before before, Channel member, JsonNode restored, Report report) {
    KeyspaceState after = KeyspaceState.of(member, before.revision());
    boolean equal =
        after.equals(before.state()) && restored.path("revision").asLong() == before.revision();
    stage.print(after.comparedWith(before.state()));
    report.row(
        "accident",
        "into",
        target,
        "revision",
        before.revision(),
        "keys",
        after.keys(),
        "restoreSeconds",
        restored.path("seconds").asDouble(),
        "hashKvBefore",
        before.state().hashText(),
        "hashKvAfter",
        after.hashText(),
        "equal",
        equal);
    return equal;
  }

  private JsonNode restore(List<String> arguments) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("--at", "before the last mass deletion"));
    return stage.run(repository.environment(), all);
  }
}
