package io.lodestone.restore.recover;

import com.google.common.base.Joiner;
import com.google.common.base.Verify;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.Remedy;
import io.lodestone.api.etcdserverpb.HashRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.repair.RepairListener;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Stock etcd whose members each have a machine in a folder, and run the repair before they start.
 */
public final class RepairedCluster implements AutoCloseable {
  public final EtcdCluster etcd;
  public final List<String> notes = new ArrayList<>();
  public final List<String> failures = new ArrayList<>();
  public final Path repository;
  private final Path folder;
  private final EtcdCluster.Plan plan;
  private final List<String> flags;

  /** The keyset with which a repair reads. The backup is written without one. */
  ContentCipher keys = ContentCipher.NONE;

  /** Is called with the name of each step. */
  public Consumer<String> atStep = step -> {};

  /**
   * Starts the cluster. Its machines see their own folder as {@code /}, but {@code folder/data}
   * where it is.
   */
  public RepairedCluster(String version, Path folder, Path repository, int size, String... flags)
      throws Exception {
    this.folder = folder;
    this.repository = Files.createDirectories(repository);
    this.flags = List.of(flags);
    Path data = folder.resolve("data");
    plan =
        EtcdCluster.of(EtcdRelease.of(version), data)
            .members(size)
            .flags("--snapshot-count=20")
            .flags(flags);
    if (size == 1) {
      plan.flags("--election-timeout=100", "--heartbeat-interval=10");
    }
    etcd = plan.start();
    for (int member = 0; member < size; member++) {
      Path link = machine(member).resolve(data.toString());
      Files.createDirectories(link.getParent());
      Files.createSymbolicLink(link, data);
      configure(member, "");
    }
  }

  public void configure(int member, String moreFlags) throws IOException {
    EtcdMember own = etcd.member(member);
    Path unit =
        Files.createDirectories(machine(member).resolve("/etc/systemd/system"))
            .resolve("etcd.service");
    Files.writeString(
        unit,
        String.join(
            " ",
            "[Service]\nExecStart=/usr/bin/etcd",
            "--name=" + own.name(),
            "--data-dir=" + own.dataDir(),
            "--initial-advertise-peer-urls=" + own.peerUrl(),
            "--advertise-client-urls=http://" + own.endpoint(),
            "--initial-cluster=" + Joiner.on(',').withKeyValueSeparator('=').join(plan.peerUrls()),
            "--initial-cluster-token=" + plan.token(),
            String.join(" ", flags),
            moreFlags),
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
  }

  public Machine machine(int member) {
    return new Machine(folder.resolve("host" + member), "host" + member, Optional.empty());
  }

  public Path data(int member) {
    return etcd.member(member).dataDir();
  }

  @CanIgnoreReturnValue
  public StartupRepair.Result repair(int member) throws IOException, InterruptedException {
    return StartupRepair.ofUnit(machine(member), Optional.empty())
        .run(
            () -> RecoverySource.repository(repository.toString(), keys, Optional.empty()),
            new RepairListener() {
              @Override
              public void repaired(RepairNote note) {
                atStep.accept("REPORT");
                notes.add(note.text());
              }

              @Override
              public void startFailing(RepairNote note, List<? extends Remedy> remedies) {
                failures.add(note.text());
              }

              @Override
              public void step(RecoveryListener.Step step, String host) {
                atStep.accept(step.name());
              }

              @Override
              public void rejoinStep(RejoinStep step) {
                atStep.accept(step.name());
              }
            });
  }

  /** Repairs a stopped member if needed, starts it, and waits until it serves. */
  @CanIgnoreReturnValue
  public StartupRepair.Result start(int member) throws IOException, InterruptedException {
    StartupRepair.Result result = repair(member);
    etcd.member(member).start();
    etcd.awaitReady(member);
    return result;
  }

  /** Kills a member once its database has every write, which a hash makes it commit. */
  public void stop(int member) {
    var unused =
        MaintenanceGrpc.newBlockingStub(etcd.channel(member))
            .hash(HashRequest.getDefaultInstance());
    etcd.member(member).kill();
  }

  public void wipe(int member) throws IOException {
    etcd.member(member).kill();
    DurableFiles.deleteTree(data(member));
  }

  public void put(int member, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      var unused =
          KVGrpc.newBlockingStub(etcd.channel(member))
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8(prefix + i))
                      .setValue(ByteString.copyFromUtf8("v".repeat(700)))
                      .build());
    }
  }

  /** Counts all keys. */
  public RangeResponse read(int member) {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    return KVGrpc.newBlockingStub(etcd.channel(member))
        .range(RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setCountOnly(true).build());
  }

  public void backUp() throws Exception {
    backUp(Instant.now());
  }

  public void backUp(Instant at) throws Exception {
    Path file = repository.resolveSibling("snapshot.db");
    long id = read(0).getHeader().getClusterId();
    try (EtcdConnection member = EtcdConnection.open(ClientOptions.of(etcd.member(0).endpoint()))) {
      member.downloadSnapshot(member.endpoints().get(0), file);
    }
    try (Repository opened = Repository.openOrCreate(ObjectStores.open(repository.toString()));
        RepositoryWriter writer =
            Writers.open(
                opened,
                id,
                new WriterIdentity("test", "host0", 1),
                TakeoverTimeout.FORCED,
                new WriterSettings(
                    1 << 20, 1 << 16, 1, 1, Duration.ofDays(1), Clock.fixed(at, ZoneOffset.UTC)));
        EtcdDatabase database = EtcdDatabase.open(file)) {
      StreamItem.Reason reason =
          writer.resumeFrom().end().isEmpty()
              ? StreamItem.Reason.INITIAL
              : StreamItem.Reason.REQUESTED;
      ItemReader<StreamItem> items =
          database.base(
              new StreamItem.BaseStart(
                  new StreamOrigin(id, 1, etcd.release().version()), at, reason),
              database.sideState());
      for (var item = items.next(); item.isPresent(); item = items.next()) {
        writer.accept(item.get());
      }
      long unused = writer.commit();
    }
    Files.delete(file);
  }

  public Path database(int member) {
    return data(member).resolve("member/snap/db");
  }

  public Path log(int member) {
    return data(member).resolve("member/wal/" + NewClusterLog.WAL_FILE);
  }

  public static void zero(Path file, long offset, int length) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.SYNC)) {
      channel.write(ByteBuffer.allocate(length), offset);
    }
  }

  /** Zeroes each page of the file's first MiB that has this text. */
  public static void zeroPagesWith(Path file, String text) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String bytes = new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1);
      Verify.verify(bytes.contains(text));
      for (int at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
        zero(file, at / 4096 * 4096L, 4096);
      }
    }
  }

  /** Returns the {@code member} folders below a data directory that are not in use. */
  public List<Path> copies(int member) throws IOException {
    try (Stream<Path> files = Files.walk(data(member))) {
      return files
          .filter(file -> file.endsWith("member") && !file.getParent().equals(data(member)))
          .toList();
    }
  }

  @Override
  public void close() {
    etcd.close();
  }
}
