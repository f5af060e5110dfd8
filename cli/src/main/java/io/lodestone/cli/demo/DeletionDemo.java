package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Plays the first act of {@link Demo}. An agent backs up a lodestone store while clients write to
 * it. Then somebody deletes all keys. A restore into a new store brings back the last revision
 * before the deletion. If stock etcd is installed, the same revision is also restored into a
 * member's data directory, from which etcd starts.
 */
final class DeletionDemo {
  private static final ByteString ALL = KeyRange.all().start();
  private static final Duration UNDER_WRITES = Duration.ofSeconds(3);

  private final DemoStage stage;
  private final Path folder;
  private final String repository;

  /**
   * The state to compare with: the revision before the accident, and the keyspace at that revision.
   */
  private record Before(long revision, KeyspaceState state) {}

  DeletionDemo(DemoStage stage) throws IOException {
    this.stage = stage;
    this.folder = stage.folder("accident");
    this.repository = "file:" + folder.resolve("backups");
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
    stage.print("Starting a store, clients that write to it, and an agent that backs it up");
    try (ServedStore store = ServedStore.start(folder.resolve("store"));
        ChildProcess agent =
            stage.start(
                Map.of(),
                List.of(
                    "backup",
                    "run",
                    "--endpoints",
                    store.endpoint(),
                    "--repository",
                    repository))) {
      try (Workload writers =
          Workload.start(1, 2, false, List.of(store.channel(), store.channel()))) {
        TimeUnit.MILLISECONDS.sleep(UNDER_WRITES.toMillis());
        stage.print("  " + writers.writes() + " writes so far");
      }
      long deleted = deleteEverything(store.channel());
      KeyspaceState state = KeyspaceState.of(store.channel(), deleted - 1);
      stage.print(
          String.format(
              Locale.ROOT,
              "\nThe accident: someone deletes all %d keys at revision %d",
              state.keys(),
              deleted));
      double captured;
      try (ObjectStore backups = ObjectStores.open(repository)) {
        captured = stage.awaitCaptured(deleted, backups, agent).toMillis() / 1000.0;
      }
      stage.print(
          String.format(Locale.ROOT, "  the backup has the deletion %.1f s later", captured));
      report
          .fact("keys", state.keys())
          .fact("deletedAtRevision", deleted)
          .fact("capturedAfterSeconds", captured);
      return new Before(deleted - 1, state);
    }
  }

  private static long deleteEverything(Channel store) {
    return KVGrpc.newBlockingStub(store)
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
        .getHeader()
        .getRevision();
  }

  private boolean intoAStore(Before before, Report report)
      throws IOException, InterruptedException {
    stage.print("\nRestoring the revision before it into a store");
    Path target = folder.resolve("again");
    JsonNode restored =
        restore(
            before,
            List.of("restore", "--repository", repository, "--store-dir", target.toString()));
    try (ServedStore store = ServedStore.start(target)) {
      return compare("lodestone store", before, store.channel(), restored, report);
    }
  }

  private boolean intoEtcd(EtcdRelease release, Before before, Report report)
      throws IOException, InterruptedException {
    stage.print(
        "\nRestoring the same revision into a data directory for stock etcd " + release.version());
    Path target = folder.resolve("etcd");
    EtcdCluster.Plan plan = EtcdCluster.of(release, target);
    JsonNode restored = restore(before, DemoStage.restoreOf(repository, plan, target));
    try (EtcdCluster etcd = plan.start()) {
      return compare("etcd " + release.version(), before, etcd.channel(0), restored, report);
    }
  }

  private boolean compare(
      String target, Before before, Channel member, JsonNode restored, Report report) {
    KeyspaceState after = KeyspaceState.of(member, before.revision());
    boolean equal = after.equals(before.state());
    stage.print(
        String.format(
            Locale.ROOT,
            "  %d keys are back; HashKV was %s and is %s",
            after.keys(),
            before.state().hashText(),
            after.hashText()));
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

  private JsonNode restore(Before before, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("--to-revision", Long.toString(before.revision())));
    return stage.run(Map.of(), all);
  }
}
