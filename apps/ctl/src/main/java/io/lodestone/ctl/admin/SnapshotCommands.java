package io.lodestone.ctl.admin;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.ConnectionSettings;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import io.lodestone.ctl.syntax.GoStrings;
import io.lodestone.etcdfile.db.DatabaseStatus;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.DataDirectories;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.MemberUrls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Implements the commands of {@code snapshot}. */
public final class SnapshotCommands {
  private static final CtlFlag DATA_DIR =
      CtlFlag.text("data-dir", "the data directory to write; default: NAME.etcd");
  private static final CtlFlag WAL_DIR =
      CtlFlag.text("wal-dir", "where to write the Raft log, if not into the data directory");
  private static final CtlFlag NAME =
      CtlFlag.text("name", "this member's name").withDefault("default");
  private static final CtlFlag CLUSTER =
      CtlFlag.text("initial-cluster", "NAME=URL of each member of the new cluster")
          .withDefault("default=http://localhost:2380");
  private static final CtlFlag TOKEN =
      CtlFlag.text("initial-cluster-token", "makes the new cluster's ID differ from others")
          .withDefault("etcd-cluster");
  private static final CtlFlag PEER_URLS =
      CtlFlag.text("initial-advertise-peer-urls", "this member's URLs in the new cluster")
          .withDefault("http://localhost:2380");
  private static final CtlFlag SKIP_HASH =
      CtlFlag.toggle(
          "skip-hash-check",
          "do not verify the file; for a db that was copied from a data directory");
  private static final CtlFlag BUMP =
      CtlFlag.number("bump-revision", "continue so many revisions higher");
  private static final CtlFlag MARK_COMPACTED =
      CtlFlag.toggle("mark-compacted", "mark the history as compacted; goes with --bump-revision");

  public static final CommandNode GROUP =
      CommandNode.group(
          "snapshot",
          "Saves, describes and restores snapshot files.",
          CommandNode.command(
              "save FILE", "Downloads a snapshot from one member.", SnapshotCommands::save),
          CommandNode.command(
                  "restore FILE",
                  "Writes the data directory of one member of a new etcd cluster.",
                  SnapshotCommands::restore,
                  DATA_DIR,
                  WAL_DIR,
                  NAME,
                  CLUSTER,
                  TOKEN,
                  PEER_URLS,
                  SKIP_HASH,
                  BUMP,
                  MARK_COMPACTED,
                  CtlFlag.number("initial-memory-map-size", "without effect: no file is mapped"))
              .reaching(CommandNode.Reach.NOTHING),
          CommandNode.command(
                  "status FILE",
                  "Prints a snapshot's hash, revision, number of entries and size.",
                  SnapshotCommands::status)
              .reaching(CommandNode.Reach.NOTHING));

  private SnapshotCommands() {}

  private static void save(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    ConnectionSettings settings = call.settings();
    if (settings.endpoints().size() != 1) {
      throw new CtlFailure(
          CtlFailure.INTERRUPTED,
          "snapshot must be requested to one selected node, not multiple ["
              + String.join(" ", settings.endpoints())
              + "]");
    }
    FutureTask<Path> download = new FutureTask<>(() -> download(call, settings));
    Thread thread = Threads.named("ctl-snapshot", download);
    thread.start();
    try {
      Duration timeout =
          call.flags().has(GlobalFlags.COMMAND_TIMEOUT)
              ? CtlCluster.atLeastWarmUp(call.timeout())
              : CtlCluster.FOREVER;
      DurableFiles.syncDirectory(
          DurableFiles.parent(download.get(timeout.toNanos(), TimeUnit.NANOSECONDS)));
    } catch (TimeoutException e) {
      throw RpcFailure.timedOut().endingWith(CtlFailure.INTERRUPTED);
    } catch (ExecutionException e) {
      String message =
          e.getCause() instanceof IOException ofFile
              ? FailureReport.describe(ofFile)
              : RpcFailure.of(e.getCause()).getMessage();
      throw new CtlFailure(CtlFailure.INTERRUPTED, message, e);
    } finally {
      thread.interrupt();
      Uninterruptibles.joinUninterruptibly(thread);
    }
    call.println("Snapshot saved at ", call.operands().get(0));
  }

  /** Replaces the file only by a complete snapshot that is on disk. */
  private static Path download(Invocation call, ConnectionSettings settings)
      throws IOException, InterruptedException {
    Path file = call.file(call.text(0));
    Path part = call.file(call.text(0) + ".part");
    EtcdConnection member = call.cluster(settings).connectedForStream(call.optionalTimeout());
    try {
      Files.deleteIfExists(part);
      member.downloadSnapshot(member.endpoints().get(0), part);
      try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      return Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static void status(Invocation call) throws IOException {
    call.requireOperands(1);
    try (EtcdDatabase database = EtcdDatabase.open(call.file(call.text(0)))) {
      DatabaseStatus status = DatabaseStatus.of(database);
      List<String> row =
          List.of(
              Long.toHexString(status.hash()),
              Long.toString(status.revision()),
              Long.toString(status.totalKeys()),
              TextTable.size(status.sizeBytes()));
      call.print(
          new CtlReply()
              .table(
                  new TextTable(
                      List.of("hash", "revision", "total keys", "total size"), List.of(row)))
              .json(
                  GoJson.object(
                      "hash",
                      status.hash(),
                      "revision",
                      status.revision(),
                      "totalKey",
                      status.totalKeys(),
                      "totalSize",
                      status.sizeBytes()))
              .fields(
                  out -> {
                    out.field("Hash", status.hash());
                    out.field("Revision", status.revision());
                    out.field("Keys", status.totalKeys());
                    out.field("Size", status.sizeBytes());
                  }));
    }
  }

  private static void restore(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    CtlFlags flags = call.flags();
    if (flags.number(BUMP) < 0) {
      throw CtlFailure.failed(BUMP + " is negative");
    }
    if (flags.isOn(MARK_COMPACTED) != (flags.number(BUMP) > 0)) {
      throw CtlFailure.badArguments(BUMP + " and " + MARK_COMPACTED + " go together");
    }
    ClusterSpec cluster = newCluster(flags);
    String name = flags.text(NAME);
    Path dataDir = call.file(flags.nonEmpty(DATA_DIR).orElse(name + ".etcd"));
    DataDirectories member = RestoreTarget.dataDirectory(dataDir, name, cluster).withExactIds();
    DataDirectories target =
        flags
            .nonEmpty(WAL_DIR)
            .map(call::file)
            .filter(folder -> !folder.normalize().equals(dataDir.resolve("member/wal").normalize()))
            .map(member::withWalDirectory)
            .orElse(member);
    Path file = call.file(call.text(0));
    RestoreSource source =
        flags.isOn(SKIP_HASH)
            ? RestoreSource.snapshotFileWithoutHashCheck(file)
            : RestoreSource.snapshotFile(file);
    Restore.from(source)
        .into(target)
        .withBump(RevisionBump.of(flags.number(BUMP)))
        .withPrivateParents()
        .run();
  }

  private static ClusterSpec newCluster(CtlFlags flags) {
    Map<String, List<String>> members = MemberUrls.cluster(flags.text(CLUSTER));
    List<String> own = members.get(flags.text(NAME));
    if (own == null) {
      throw CtlFailure.failed(CLUSTER + " has no member " + GoStrings.quote(flags.text(NAME)));
    }
    if (!resolved(own).equals(resolved(flags.items(PEER_URLS)))) {
      throw CtlFailure.failed(
          PEER_URLS
              + " is "
              + flags.text(PEER_URLS)
              + ", but "
              + CLUSTER
              + " has "
              + String.join(",", own)
              + " for this member");
    }
    return new ClusterSpec(
        flags.text(TOKEN),
        members.entrySet().stream()
            .map(member -> new MemberSpec(member.getKey(), member.getValue()))
            .toList());
  }

  /** Makes URLs comparable: a name and its address count as equal, as for etcd. */
  private static Set<String> resolved(List<String> urls) {
    return MemberUrls.parse(urls, PEER_URLS.name()).stream()
        .map(
            url -> {
              InetSocketAddress named = MemberUrls.address(url);
              InetSocketAddress address =
                  new InetSocketAddress(named.getHostString(), named.getPort());
              return url.getScheme()
                  + "://"
                  + (address.isUnresolved()
                      ? address.getHostString()
                      : address.getAddress().getHostAddress())
                  + ":"
                  + address.getPort();
            })
        .collect(Collectors.toSet());
  }
}
