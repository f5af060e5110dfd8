package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStores;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes a backup as an agent would, from changes and times that a test chooses. */
final class WrittenLog implements AutoCloseable {
  static final Instant START = Instant.parse("2026-11-01T00:00:00Z");

  final Repository repository;
  private final RepositoryWriter writer;
  private final Map<String, KeyValue> keys = new HashMap<>();
  private final Map<String, Instant> marks = new HashMap<>();
  private final List<RevisionRecord> uncaptured = new ArrayList<>();
  private boolean agentRuns = true;
  private boolean ticks;
  private long revision = 1;
  private Instant now = START;

  WrittenLog(Path folder) throws IOException, InterruptedException {
    repository = Repository.openOrCreate(ObjectStores.open(folder.toString()));
    writer =
        Writers.open(
            repository,
            7,
            WriterIdentity.here("test"),
            TakeoverTimeout.WHEN_SILENT,
            WriterSettings.DEFAULT);
    base(Reason.INITIAL);
  }

  long revision() {
    return revision;
  }

  Instant now() {
    return now;
  }

  void put(String key, String value) throws IOException, InterruptedException {
    put(key, ByteString.copyFromUtf8(value), 0);
  }

  void put(String key, ByteString value, long lease) throws IOException, InterruptedException {
    revision++;
    KeyValue created =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setCreateRevision(revision)
            .build();
    KeyValue old = keys.getOrDefault(key, created);
    KeyValue.Builder row =
        old.toBuilder().setModRevision(revision).setVersion(old.getVersion() + 1);
    keys.put(key, row.setValue(value).setLease(lease).build());
    add(RevisionRecord.put(new Revision(revision, 0), keys.get(key)));
  }

  /** Writes a Kubernetes object, with or without a {@code deletionTimestamp}. */
  void putObject(String key, boolean marked) throws IOException, InterruptedException {
    String mark =
        marked ? ",\"deletionTimestamp\":\"" + marks.computeIfAbsent(key, any -> now) + "\"" : "";
    put(key, "{\"metadata\":{\"creationTimestamp\":\"" + START + "\"" + mark + "}}");
  }

  void delete(String key) throws IOException, InterruptedException {
    add(RevisionRecord.delete(new Revision(++revision, 0), keys.remove(key).getKey()));
  }

  private void add(RevisionRecord row) throws IOException, InterruptedException {
    uncaptured.add(row);
    if (agentRuns) {
      capture();
    }
  }

  private void capture() throws IOException, InterruptedException {
    for (RevisionRecord row : uncaptured) {
      writer.accept(row);
      writer.accept(new Complete(row.main(), now));
    }
    uncaptured.clear();
  }

  /** From now on, a control plane renews a Lease every two seconds. */
  void startControlPlane() throws IOException, InterruptedException {
    ticks = true;
    pass(4);
  }

  void pass(int seconds) throws IOException, InterruptedException {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      if (ticks && now.getEpochSecond() % 2 == 0) {
        renewLease();
      } else if (agentRuns) {
        writer.accept(new Complete(revision, now));
      }
    }
  }

  private void renewLease() throws IOException, InterruptedException {
    ByteString time = field(1, Field.newBuilder().addVarint(now.getEpochSecond()));
    ByteString lease =
        ByteString.copyFromUtf8("k8s\0").concat(nested(2, nested(2, nested(4, time))));
    put("/registry/leases/kube-system/kube-scheduler", lease, 0);
  }

  private static ByteString nested(int number, ByteString message) {
    return field(number, Field.newBuilder().addLengthDelimited(message));
  }

  private static ByteString field(int number, Field.Builder value) {
    return UnknownFieldSet.newBuilder().addField(number, value.build()).build().toByteString();
  }

  void stopAgent() {
    agentRuns = false;
  }

  /** Writes other keys without an idle moment, and stores an entry every ten seconds. */
  void stayBusy(int seconds, int writesPerSecond) throws IOException, InterruptedException {
    for (int second = 1; second <= seconds; second++) {
      now = now.plusSeconds(1);
      for (int i = 0; i < writesPerSecond; i++) {
        put("/other/" + i, "");
      }
      if (ticks) {
        renewLease();
      }
      if (second % 10 == 0) {
        writer.commit();
      }
    }
  }

  void resumeAgent() throws IOException, InterruptedException {
    agentRuns = true;
    capture();
  }

  /** Starts the agent if need be, and stores everything. */
  void catchUp() throws IOException, InterruptedException {
    resumeAgent();
    writer.accept(new Complete(revision, now));
    writer.commit();
  }

  /** Takes a base of the compacted cluster. What the agent has not captured is a gap. */
  void base(Reason reason) throws IOException, InterruptedException {
    agentRuns = true;
    uncaptured.clear();
    writer.commit();
    writer.accept(new BaseStart(new StreamOrigin(7, 1, "3.5.30"), now, reason));
    writer.accept(new Compaction(revision, revision));
    for (KeyValue row :
        keys.values().stream()
            .sorted(Comparator.comparingLong(KeyValue::getModRevision))
            .toList()) {
      writer.accept(RevisionRecord.put(new Revision(row.getModRevision(), 0), row));
    }
    writer.accept(new Complete(revision, now));
    writer.commit();
  }

  @Override
  public void close() throws IOException {
    try (repository) {
      writer.close();
    }
  }
}
