package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job is asked to transfer more parts at a time than its heap can hold. */
@Tag("slow")
final class SmallHeapTest {
  private static final int MEBIBYTES = 100;
  private static final long CLUSTER = 7;
  private static final WriterIdentity WRITER = new WriterIdentity("test", "here", 1);

  @TempDir private Path folder;

  @Test
  void aBaseIsWrittenCopiedAndReadWithTheMostParallelTransfers() throws Exception {
    List<String> job =
        JavaProgram.command(Job.class, List.of("-Xmx76m", "-Xmn12m"), folder.toString());

    assertThat(ProgramRunner.run(job)).contains("read " + MEBIBYTES + " values");
  }

  /** Runs in a process of its own, with the heap of an agent. */
  static final class Job {
    private Job() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
      Path folder = Path.of(arguments[0]);
      CountDownLatch written = new CountDownLatch(1);
      try (Repository original =
              Repository.openOrCreate(slow(folder.resolve("original"), written));
          Repository copy = Repository.openOrCreate(new FileObjectStore(folder.resolve("copy")))) {
        Lineage lineage = writeBase(original, written);
        var unused =
            LineageCopier.copy(
                original,
                copy,
                lineage,
                new RepositoryCopySettings(
                    WRITER,
                    RepositoryCopySettings.MAX_PARALLEL,
                    WriterSettings.DEFAULT,
                    bytes -> {}));
        System.out.println(
            "read "
                + values(
                    new RepositorySource(copy, lineage)
                        .readingAhead(RepositoryCopySettings.MAX_PARALLEL))
                + " values");
      }
    }

    /** Takes its time for each part, as long as the writer can still add more. */
    private static ObjectStore slow(Path root, CountDownLatch written) {
      return new ForwardingStore(new FileObjectStore(root)) {
        @Override
        public boolean create(String name, ByteString bytes) throws IOException {
          if (name.contains("/parts/")) {
            var unused = Uninterruptibles.awaitUninterruptibly(written, Duration.ofSeconds(1));
          }
          return super.create(name, bytes);
        }
      };
    }

    private static Lineage writeBase(Repository repository, CountDownLatch written)
        throws IOException, InterruptedException {
      WriterSettings settings = WriterSettings.DEFAULT.withUploads(WriterSettings.MAX_UPLOADS);
      byte[] noise = new byte[1 << 20];
      new Random(61).nextBytes(noise);
      KeyValue row =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setValue(ByteString.copyFrom(noise))
              .build();
      try (RepositoryWriter writer =
          Writers.open(repository, CLUSTER, WRITER, TakeoverTimeout.FORCED, settings)) {
        writer.accept(
            new BaseStart(new StreamOrigin(CLUSTER, 1, "3.5.30"), Instant.EPOCH, Reason.INITIAL));
        writer.accept(new Compaction(-1, -1));
        for (int revision = 2; revision < 2 + MEBIBYTES; revision++) {
          writer.accept(
              RevisionRecord.put(
                  new Revision(revision, 0), row.toBuilder().setModRevision(revision).build()));
        }
        written.countDown();
        writer.accept(new Complete(1 + MEBIBYTES, Instant.EPOCH));
        long unused = writer.commit();
        return writer.lineage();
      }
    }

    private static int values(RepositorySource source) throws IOException, InterruptedException {
      int values = 0;
      try (RevisionStream stream = source.openAtBase(Reason.INITIAL)) {
        for (StreamItem item = stream.next(); !(item instanceof Complete); item = stream.next()) {
          values += item instanceof RevisionRecord ? 1 : 0;
        }
      }
      return values;
    }
  }
}
