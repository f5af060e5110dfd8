package io.lodestone.bench;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryWriter;
import io.lodestone.repository.TakeoverTimeout;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Times commands on a log of 600 entries, with the bucket at 0 and at 40 ms. Argument: a new
 * folder.
 */
@NullMarked
public final class DistantReadsBench {
  private static final int ENTRIES = 600;
  private static final int ROUNDS = 3;
  private static final Duration FAR = Duration.ofMillis(40);

  private final BucketSetup setup;
  private final Instant start = Instant.now().minusSeconds(ENTRIES);

  private DistantReadsBench(BucketSetup setup) {
    this.setup = setup;
  }

  public static void main(String[] arguments) throws Exception {
    try (BucketSetup setup = new BucketSetup(Path.of(arguments[0]).toAbsolutePath())) {
      new DistantReadsBench(setup).run();
    }
  }

  private void run() throws Exception {
    new Load(setup.etcd.channel(0)).fill(2_000, 1_024, 128);
    setup.init(setup.distant("first"));
    setup.editSettings("/first", "/near");
    writeLog("near");
    writeLog("far");
    System.out.println("| command | at 0 ms | at 40 ms | ratio |");
    compare("status");
    compare("backup", "describe");
    compare("backup", "get", Load.key(1));
    compare("backup", "get", "changing", "--at", start.plusSeconds(ENTRIES / 3).toString());
    compare("restore", "--data-dir", setup.folder.resolve("restored").toString());
    double near = time(Duration.ZERO, "backup", "compact");
    setup.editSettings("/near", "/far");
    print("backup compact", near, time(FAR, "backup", "compact"));
  }

  /**
   * Writes what an agent would have stored in the last ten minutes: the base, then five puts a
   * second.
   */
  private void writeLog(String name) throws Exception {
    try (Repository first = setup.open("first");
        Repository repository = setup.open(name)) {
      Lineage lineage = first.lineages().get(0);
      repository.upgradeFormat();
      try (RepositoryWriter writer =
              repository.openWriter(
                  lineage.clusterId(),
                  WriterIdentity.here("bench"),
                  TakeoverTimeout.FORCED,
                  WriterSettings.DEFAULT);
          RevisionStream base = first.source(lineage).openAtBase(Reason.INITIAL)) {
        for (StreamItem item = base.next(); !(item instanceof End); item = base.next()) {
          writer.accept(
              item instanceof Complete mark ? new Complete(mark.revision(), start) : item);
        }
        writePuts(writer, writer.commit());
      }
    }
  }

  private void writePuts(RepositoryWriter writer, long base) throws Exception {
    Random random = new Random(1);
    byte[] value = new byte[400];
    for (long put = 1; put <= 5 * ENTRIES; put++) {
      random.nextBytes(value);
      KeyValue.Builder row =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("changing"))
              .setValue(ByteString.copyFrom(value));
      writer.accept(
          RevisionRecord.put(
              new Revision(base + put, 0),
              row.setCreateRevision(base + 1).setModRevision(base + put).setVersion(put).build()));
      writer.accept(new Complete(base + put, start.plusMillis(200 * put)));
      if (put % 5 == 0) {
        writer.commit();
      }
    }
  }

  private void compare(String... command) throws Exception {
    double[] near = new double[ROUNDS];
    double[] far = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      near[round] = time(Duration.ZERO, command);
      far[round] = time(FAR, command);
    }
    print(
        String.join(" ", command),
        Quantiles.median().compute(near),
        Quantiles.median().compute(far));
  }

  private double time(Duration roundTrip, String... command) throws Exception {
    Bench.delete(setup.folder.resolve("restored"));
    setup.line.setRoundTrip(roundTrip);
    return setup.run(command).seconds();
  }

  private static void print(String command, double near, double far) {
    System.out.printf(
        Locale.ROOT, "| %s | %.1f s | %.1f s | %.2f |%n", command, near, far, far / near);
  }
}
