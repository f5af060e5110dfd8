package io.lodestone.bench;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Times commands on two equal repositories in a versioned MinIO bucket. One also has the delete
 * markers that compaction would have left. Arguments: a new folder, and the number of merged
 * entries.
 */
@NullMarked
public final class DeleteMarkersBench {
  private static final int ROUNDS = 3;
  private static final int ENTRIES_PER_SPAN = 3_600;

  /** With an entry a second and a compaction every ten minutes. */
  private static final int ENTRIES_PER_DELETED_SPAN = 40;

  private static final String CLEAN = "clean";
  private static final String MARKED = "marked";

  private final BucketSetup setup;
  private final S3Client s3;
  private final int entries;

  private DeleteMarkersBench(BucketSetup setup, S3Client s3, int entries) {
    this.setup = setup;
    this.s3 = s3;
    this.entries = entries;
  }

  public static void main(String[] arguments) throws Exception {
    try (BucketSetup setup = new BucketSetup(Path.of(arguments[0]).toAbsolutePath());
        S3Client s3 =
            S3Client.builder()
                .endpointOverride(URI.create(setup.bucket.endpoint()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .httpClientBuilder(Apache5HttpClient.builder().socketTimeout(Duration.ofMinutes(5)))
                .credentialsProvider(
                    () ->
                        AwsBasicCredentials.create(
                            setup.bucket.accessKey(), setup.bucket.secretKey()))
                .build()) {
      new DeleteMarkersBench(setup, s3, Integer.parseInt(arguments[1])).run();
    }
  }

  private void run() throws Exception {
    s3.putBucketVersioning(
        r -> r.bucket(setup.bucket.bucket()).versioningConfiguration(c -> c.status("Enabled")));
    new Load(setup.etcd.channel(0)).fill(2_000, 1_024, 128);
    setup.init(setup.address(CLEAN, setup.bucket.endpoint()));
    LineageObjectNames names;
    try (Repository repository = setup.open(CLEAN);
        ObjectStore clean = setup.store(CLEAN);
        ObjectStore marked = setup.store(MARKED)) {
      EntryLog log = new EntryLog(clean, ContentCipher.NONE, repository.lineages().get(0));
      names = log.names();
      long first = appendSpans(log);
      // A claim moves the heartbeat past the spans, where an agent's would be.
      Writers.open(
              repository,
              repository.lineages().get(0).clusterId(),
              WriterIdentity.here("bench"),
              TakeoverTimeout.FORCED,
              WriterSettings.DEFAULT)
          .close();
      for (StoredObject object : ImmutableList.copyOf(clean.list("", ""))) {
        marked.overwrite(object.name(), clean.readTagged(object.name()).orElseThrow().bytes());
      }
      addMarkers(names, first);
    }
    Path kept = Files.writeString(setup.folder.resolve("kept"), "a rehearsal needs kept files");
    for (String name : List.of(CLEAN, MARKED)) {
      double unused = time(name, "", "backup", "snapshot", "--keep-files", kept.toString());
    }
    String asOf = "&as-of=" + Instant.now();
    System.out.println("| seconds | no markers | with markers | ratio |");
    compare("", "status");
    compare(asOf, "status");
    compare("", "recover", "--rehearse");
    compare(asOf, "recover", "--rehearse");
    print(
        "one listing of log/ from its start",
        timeListing(CLEAN, names),
        timeListing(MARKED, names));
  }

  /** Appends the hourly spans of an idle cluster, and returns the first entry that they replace. */
  private long appendSpans(EntryLog log) throws IOException {
    OpenedObject<EntryHeader> entry = log.read(log.lastSeq().orElseThrow());
    EntryHeader last = entry.header();
    LogState state = last.state();
    CompressedFrames frames;
    try (FrameWriter writer = new FrameWriter(CompressedFrames.TARGET_BYTES, 1)) {
      writer.add(new Complete(state.revision(), state.at()));
      frames = writer.take();
    }
    long end = last.seq() + entries;
    for (long seq = last.seq() + 1; seq <= end; seq += ENTRIES_PER_SPAN) {
      SpanName name = new SpanName(seq, Math.min(end, seq + ENTRIES_PER_SPAN - 1), 3);
      EntryHeader header =
          new EntryHeader(
              EntryHeader.Kind.SEGMENT,
              last.lineage(),
              last.epoch(),
              name.lastSeq(),
              entry.hash(),
              state,
              FrameStatistics.of(frames),
              List.of(),
              last.leases(),
              Optional.of(new EntryHeader.First(state.revision(), state.at())),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.of(new Span(seq, name.level(), entry.hash(), "0", Optional.empty())),
              Optional.empty());
      log.store()
          .overwrite(
              log.names().span(name), SealedObject.entry(log.cipher(), header, frames).bytes());
    }

    return last.seq() + 1;
  }

  /**
   * Stores and deletes one object, and copies MinIO's file for it to the other names. That file has
   * the version and the marker, but not the name. Requests for each would take many minutes.
   */
  private void addMarkers(LineageObjectNames names, long first) throws IOException {
    List<String> deleted = new ArrayList<>();
    for (long seq = first; seq < first + entries; seq++) {
      deleted.add(names.entry(seq));
      if (seq % ENTRIES_PER_DELETED_SPAN == 0) {
        deleted.add(names.span(new SpanName(seq, seq + 1, 1)));
      }
    }
    try (ObjectStore store = setup.store(MARKED)) {
      store.overwrite(deleted.get(0), ByteString.copyFromUtf8("an entry"));
      store.delete(deleted.get(0));
    }
    Path data = setup.folder.resolve(Path.of("minio", "buckets", setup.bucket.bucket(), MARKED));
    byte[] versions = Files.readAllBytes(data.resolve(deleted.get(0)).resolve("xl.meta"));
    for (String name : Iterables.skip(deleted, 1)) {
      Files.write(Files.createDirectory(data.resolve(name)).resolve("xl.meta"), versions);
    }
    String last = MARKED + "/" + Iterables.getLast(deleted);
    if (s3.listObjectVersions(r -> r.bucket(setup.bucket.bucket()).prefix(last))
        .deleteMarkers()
        .isEmpty()) {
      throw new IOException("MinIO does not list the copied delete marker " + last);
    }
    System.out.println(deleted.size() + " delete markers, " + entries + " of them in log/");
  }

  private void compare(String options, String... command) throws Exception {
    double[] clean = new double[ROUNDS];
    double[] marked = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      clean[round] = time(CLEAN, options, command);
      marked[round] = time(MARKED, options, command);
    }
    print(
        String.join(" ", command) + (options.isEmpty() ? "" : ", as of a time"),
        Quantiles.median().compute(clean),
        Quantiles.median().compute(marked));
  }

  private double time(String name, String options, String... command) throws Exception {
    setup.editSettings("s3://[^\\s'\"]+", setup.address(name, setup.bucket.endpoint()) + options);
    return setup.run(command).seconds();
  }

  private double timeListing(String name, LineageObjectNames names) {
    long start = System.nanoTime();
    s3.listObjectsV2(r -> r.bucket(setup.bucket.bucket()).prefix(name + "/" + names.entries()));
    return (System.nanoTime() - start) / 1e9;
  }

  private static void print(String what, double clean, double marked) {
    System.out.printf(
        Locale.ROOT, "| %s | %.2f | %.2f | %.2f |%n", what, clean, marked, marked / clean);
  }
}
