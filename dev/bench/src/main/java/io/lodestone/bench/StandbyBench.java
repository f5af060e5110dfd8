package io.lodestone.bench;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.MemberNetworks;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Runs two sites as network namespaces that share only a bucket: stock etcd 3.5 with its agent, and
 * a standby. Takes a new base under load, cuts the first site off, and promotes the standby. Fails
 * if the standby lacks anything of the backup, or differs from the source.
 *
 * <p>Arguments: the folder to work in, MiB of values (default 1024), writes a second (2000), and
 * the seconds of load before and after the new base (20).
 */
public final class StandbyBench {
  private static final int VALUE_BYTES = 4096;
  private static final int KEYS_PER_TXN = 64;
  private static final long POLL_MILLIS = 50;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /**
   * People need longer to notice a loss. Before that, a promotion would wait for the source's
   * silence.
   */
  private static final Duration NOTICED_AFTER = Duration.ofSeconds(4);

  private final Path folder;
  private final String lodestone;
  private final MemberNetworks sites;
  private final S3Server s3;
  private final String bucket;
  private final String source;
  private final String standby;
  private Optional<Repository> repository = Optional.empty();

  private StandbyBench(Path folder, MemberNetworks sites, S3Server s3, FlakyTcpProxy door) {
    this.folder = folder;
    this.lodestone =
        Path.of(System.getProperty("lodestone.home", "."), "lodestone").toAbsolutePath().toString();
    this.sites = sites;
    this.s3 = s3;
    this.bucket = address("http://" + door.endpoint());
    this.source = sites.host(1) + ":2379";
    this.standby = sites.host(2) + ":2379";
  }

  private String address(String endpoint) {
    return "s3://" + s3.bucket() + "/prod?region=us-east-1&path-style=true&endpoint=" + endpoint;
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]).toAbsolutePath().normalize();
    int megabytes = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1024;
    int rate = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 2000;
    int seconds = arguments.length > 3 ? Integer.parseInt(arguments[3]) : 20;
    Files.createDirectories(folder.getParent());
    Files.createDirectory(folder);
    try (MemberNetworks sites = new MemberNetworks(2);
        S3Server s3 = S3Server.start(Files.createDirectory(folder.resolve("s3")));
        FlakyTcpProxy door =
            FlakyTcpProxy.at(sites.gateway(), URI.create(s3.endpoint()).getAuthority())) {
      sites.mute(1, 2);
      new StandbyBench(folder, sites, s3, door).run(megabytes, rate, Duration.ofSeconds(seconds));
    }
  }

  private ChildProcess start(int site, String name, String program, String arguments)
      throws IOException {
    List<String> command = new ArrayList<>(sites.within(site));
    command.add(program);
    command.addAll(List.of(arguments.split(" ")));
    Map<String, String> keys =
        Map.of("AWS_ACCESS_KEY_ID", s3.accessKey(), "AWS_SECRET_ACCESS_KEY", s3.secretKey());
    return ChildProcess.start(command, keys, folder.resolve(name + ".log"));
  }

  private void run(int megabytes, int rate, Duration load) throws Exception {
    String urls =
        " --listen-client-urls http://" + source + " --advertise-client-urls http://" + source;
    String backup =
        " --endpoints "
            + source
            + " --repository "
            + bucket
            + " --spool-dir "
            + folder.resolve("spool");
    try (ChildProcess etcd =
            start(
                1,
                "etcd",
                EtcdRelease.of("3.5").etcd().toString(),
                "--quota-backend-bytes 8589934592 --data-dir " + folder.resolve("etcd") + urls);
        EtcdConnection lost = EtcdConnection.open(ClientOptions.of(source));
        EtcdConnection second = EtcdConnection.open(ClientOptions.of(standby))) {
      await(etcd, () -> lost.revision() > 0);
      new Load(lost.channelWithoutLogin())
          .fill((int) (((long) megabytes << 20) / VALUE_BYTES), VALUE_BYTES, KEYS_PER_TXN);
      try (ChildProcess agent =
          start(1, "agent", lodestone, "backup run --no-encryption" + backup)) {
        await(agent, () -> durable() > 0);
        try (ChildProcess copy =
            start(
                2,
                "standby",
                lodestone,
                "replica --follow --from-repository "
                    + bucket
                    + " --data-dir "
                    + folder.resolve("standby")
                    + " --listen-client-urls http://"
                    + standby)) {
          await(copy, () -> applied(second) > 0);
          loseTheSite(
              lost,
              second,
              rate,
              load,
              copy,
              () -> start(1, "base", lodestone, "backup snapshot" + backup));
          reportPeak("the same with the promotion and HashKV, MiB", copy);
        }
        agent.kill();
      } finally {
        repository.ifPresent(Repository::close);
      }
    }
  }

  private void loseTheSite(
      EtcdConnection lost,
      EtcdConnection second,
      int rate,
      Duration load,
      ChildProcess copy,
      Callable<ChildProcess> newBase)
      throws Exception {
    try (PacedWriter writer = new PacedWriter(lost.channelWithoutLogin(), rate)) {
      report("behind the agent at most, s", longestLag(second, until(load)));
      try (ChildProcess base = newBase.call()) {
        report("the same during a new base, s", longestLag(second, () -> !base.isAlive()));
        require(base.waitFor(1) == 0, base.output());
      }
      report(
          "the same until the agent has caught up, s",
          longestLag(second, () -> writer.lastRevision() - durable() < 2L * rate));
      report("the same after it, s", longestLag(second, until(load)));
      reportPeak("peak memory of the standby, MiB", copy);
      sites.cut(1);
      TimeUnit.MILLISECONDS.sleep(NOTICED_AFTER.toMillis());
      long common = durable();
      HashKVResponse ours = second.hashKv(second.endpoints().get(0), common);
      report("from the command to the first acknowledged write, s", promote(second));
      require(
          new ReplicaControl(second).status().orElseThrow().promotionRevision() == common,
          "the standby lacks revisions of the backup");
      report("writes a second", writer.rate());
      report("acknowledged writes lost", (double) (writer.lastRevision() - common));
      report("the same in seconds", writer.secondsAfter(common));
      requireEqual(ours, common);
    }
  }

  private void requireEqual(HashKVResponse ours, long revision) throws Exception {
    String etcdctl = EtcdRelease.of("3.5").etcdctl().toString();
    try (ChildProcess theirs =
        start(
            1,
            "hash",
            etcdctl,
            "--endpoints " + source + " --command-timeout 60s endpoint hashkv --rev " + revision)) {
      require(
          theirs.waitFor(TIMEOUT.toSeconds()) == 0
              && theirs.output().contains(" " + Integer.toUnsignedString(ours.getHash())),
          "HashKV differs: " + theirs.output());
    }
    System.out.println("HashKV is equal at revision " + revision);
  }

  private static Callable<Boolean> until(Duration time) {
    long began = System.nanoTime();
    return () -> System.nanoTime() - began > time.toNanos();
  }

  /** The longest time from seeing a revision in the bucket to seeing it at the standby. */
  private double longestLag(EtcdConnection second, Callable<Boolean> done) throws Exception {
    long longest = 0;
    do {
      long durable = durable();
      long began = System.nanoTime();
      while (applied(second) < durable) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
      longest = Math.max(longest, System.nanoTime() - began);
      TimeUnit.MILLISECONDS.sleep(2 * POLL_MILLIS);
    } while (!done.call());
    return longest / 1e9;
  }

  /** Writes through a connection that was open before. */
  private double promote(EtcdConnection second) throws Exception {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(second.channelWithoutLogin());
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("first")).build();
    long began = System.nanoTime();
    try (ChildProcess command =
        start(
            2,
            "promote",
            lodestone,
            "replica promote --replica " + standby + " --endpoints " + source)) {
      while (true) {
        try {
          var unused = kv.put(put);
          double seconds = (System.nanoTime() - began) / 1e9;
          require(command.waitFor(TIMEOUT.toSeconds()) == 0, command.output());
          return seconds;
        } catch (StatusRuntimeException refused) {
          require(command.isAlive() || command.waitFor(1) == 0, command.output());
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS / 2);
        }
      }
    }
  }

  private static long applied(EtcdConnection server) {
    return server.appliedRevision(server.endpoints().get(0));
  }

  private long durable() throws IOException {
    if (repository.isEmpty()) {
      repository =
          Optional.of(
              Repository.open(
                  ObjectStores.open(
                      address(s3.endpoint()),
                      new ObjectStoreCredentials(s3.accessKey(), s3.secretKey()))));
    }
    List<Lineage> lineages = repository.get().lineages();
    return lineages.isEmpty()
        ? 0
        : LogTail.read(repository.get().log(lineages.get(0))).map(LogTail::revision).orElse(0L);
  }

  private static void await(ChildProcess process, Callable<Boolean> ready) throws Exception {
    Callable<Boolean> late = until(TIMEOUT);
    while (!isTrue(ready)) {
      require(process.isAlive() && !late.call(), process.output());
      TimeUnit.MILLISECONDS.sleep(10 * POLL_MILLIS);
    }
  }

  private static boolean isTrue(Callable<Boolean> ready) throws Exception {
    try {
      return ready.call();
    } catch (LodestoneException e) {
      // It does not answer yet; the caller gives up in time.
      return false;
    }
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }

  private static void reportPeak(String what, ChildProcess process) {
    report(what, MeasuredProcess.highWaterMark(process.pid()) / 1048576.0);
  }

  private static void report(String what, double value) {
    System.out.printf(Locale.ROOT, "| %s | %.2f |%n", what, value);
  }
}
