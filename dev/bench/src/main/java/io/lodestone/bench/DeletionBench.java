package io.lodestone.bench;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Times the search for a deleted namespace in an encrypted bucket, with a million objects of 1 KiB
 * and a day of ten changes a second. Argument: a new folder.
 */
@NullMarked
public final class DeletionBench {
  private static final int NAMESPACES = 10_000;
  private static final int OBJECTS = 99;
  private static final int CHANGES_A_SECOND = 10;
  private static final int SECONDS = 86_400;
  private static final int ROUNDS = 3;

  /** When the namespaces {@code team-0} and {@code team-1} are deleted. */
  private static final int[] DELETED_AT_SECOND = {60, SECONDS - 300};

  private final BucketSetup setup;
  private final Instant start = Instant.now().minusSeconds(SECONDS);
  private final Random random = new Random(1);
  private final long[] before = new long[DELETED_AT_SECOND.length];
  private long revision = 1;

  private DeletionBench(BucketSetup setup) {
    this.setup = setup;
  }

  public static void main(String[] arguments) throws Exception {
    try (BucketSetup setup = new BucketSetup(Path.of(arguments[0]).toAbsolutePath())) {
      new DeletionBench(setup).run();
    }
  }

  private void run() throws Exception {
    setup.init(setup.address("first", setup.bucket.endpoint()));
    setup.editSettings("/first", "/day");
    try (Repository first = setup.open("first");
        Repository repository = setup.open("day");
        RepositoryWriter writer =
            Writers.open(
                repository,
                first.lineages().get(0).clusterId(),
                WriterIdentity.here("bench"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT)) {
      writeBase(writer, first.lineages().get(0).clusterId());
      writeDay(writer);
    }
    System.out.println(
        "| namespace | finding it | listing its objects too | that at a known revision |");
    measure("deleted five minutes ago", 1);
    measure("deleted a day ago", 0);
  }

  private void writeBase(RepositoryWriter writer, long clusterId) throws Exception {
    long last = revision + (long) NAMESPACES * (OBJECTS + 1);
    writer.accept(new BaseStart(new StreamOrigin(clusterId, 1, "3.5.30"), start, Reason.INITIAL));
    writer.accept(new Compaction(last, last));
    for (int namespace = 0; namespace < NAMESPACES; namespace++) {
      for (int object = 0; object <= OBJECTS; object++) {
        writer.accept(put(namespace, object, 1, ""));
      }
    }
    writer.accept(new Complete(revision, start));
    writer.commit();
  }

  /** Writes entries as an agent has merged them: of an hour, then of 5 minutes and 30 seconds. */
  private void writeDay(RepositoryWriter writer) throws Exception {
    for (int second = 1; second <= SECONDS; second++) {
      Instant now = start.plusSeconds(second);
      int deleted = Arrays.binarySearch(DELETED_AT_SECOND, second);
      if (deleted >= 0) {
        before[deleted] = revision;
        deleteNamespace(writer, deleted, now);
      }
      for (int i = 0; i < CHANGES_A_SECOND; i++) {
        int namespace =
            DELETED_AT_SECOND.length + random.nextInt(NAMESPACES - DELETED_AT_SECOND.length);
        writer.accept(put(namespace, 1 + random.nextInt(OBJECTS), 2, ""));
        writer.accept(new Complete(revision, now));
      }
      Duration age = Duration.ofSeconds(SECONDS - second);
      if (second % (age.toHours() >= 2 ? 3600 : age.toMinutes() >= 10 ? 300 : 30) == 0) {
        writer.commit();
      }
    }
  }

  private void deleteNamespace(RepositoryWriter writer, int namespace, Instant now)
      throws Exception {
    writer.accept(put(namespace, 0, 2, ",\"deletionTimestamp\":\"" + now + "\""));
    writer.accept(new Complete(revision, now));
    for (int object = OBJECTS; object >= 0; object--) {
      writer.accept(RevisionRecord.delete(new Revision(++revision, 0), key(namespace, object)));
      writer.accept(new Complete(revision, now));
    }
  }

  /** Object 0 is the namespace. Half of each value is random hexadecimal digits. */
  private RevisionRecord put(int namespace, int object, long version, String mark) {
    byte[] noise = new byte[256];
    random.nextBytes(noise);
    String value =
        "{\"apiVersion\":\"v1\",\"kind\":\""
            + (object == 0 ? "Namespace" : "ConfigMap")
            + "\",\"metadata\":{\"creationTimestamp\":\"2026-01-01T00:00:00Z\""
            + mark
            + "},\"data\":{\"a\":\""
            + HexFormat.of().formatHex(noise)
            + "setting ".repeat(50)
            + "\"}}";
    KeyValue.Builder row =
        KeyValue.newBuilder()
            .setKey(key(namespace, object))
            .setValue(ByteString.copyFromUtf8(value))
            .setCreateRevision(2 + (long) namespace * (OBJECTS + 1) + object)
            .setModRevision(++revision)
            .setVersion(version);
    return RevisionRecord.put(new Revision(revision, 0), row.build());
  }

  private static ByteString key(int namespace, int object) {
    return ByteString.copyFromUtf8(
        object == 0
            ? "/registry/namespaces/team-" + namespace
            : "/registry/configmaps/team-" + namespace + "/settings-" + object);
  }

  private void measure(String title, int namespace) throws Exception {
    String name = "ns/team-" + namespace;
    String point = "--at=before the last deletion";
    System.out.printf(
        "| %s | %s | %s | %s |%n",
        title,
        time("backup", "get", name, "--keys-only", point),
        time("backup", "get", name, "--keys-only", point, "--all"),
        time("backup", "get", name, "--keys-only", "--at=" + before[namespace], "--all"));
  }

  /** The median time of a whole process, and its highest memory. */
  private String time(String... command) throws Exception {
    double[] seconds = new double[ROUNDS];
    long bytes = 0;
    for (int round = 0; round < ROUNDS; round++) {
      MeasuredProcess process = setup.run(command);
      seconds[round] = process.seconds();
      bytes = Math.max(bytes, process.peakBytes());
    }
    return String.format(
        Locale.ROOT, "%.1f s, %d MiB", Quantiles.median().compute(seconds), bytes >> 20);
  }
}
