package io.lodestone.cli;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.codec.StorageCodec;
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
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Writes a repository without an etcd: first a base, then changes, one revision for each. */
public final class WrittenBackup implements AutoCloseable {
  static final Instant START = Instant.parse("2026-03-02T06:00:00Z");
  private static final StorageCodec CODEC = new StorageCodec(EncryptionConfiguration.NONE);

  private final Repository repository;
  private final RepositoryWriter writer;
  private final Duration betweenChanges;
  private Optional<Instant> time = Optional.empty();
  private long revision = 1;

  public WrittenBackup(Path folder, Duration betweenChanges) throws Exception {
    this.betweenChanges = betweenChanges;
    repository = Repository.openOrCreate(ObjectStores.open(folder.toString()));
    writer =
        Writers.open(
            repository,
            7,
            new WriterIdentity("agent", "host", 1),
            TakeoverTimeout.WHEN_SILENT,
            WriterSettings.DEFAULT);
    writer.accept(new BaseStart(new StreamOrigin(7, 1, "3.5.30"), START, Reason.INITIAL));
    writer.accept(new Compaction(-1, -1));
  }

  /** The stored form of an object in JSON, which may have single quotes. */
  public static ByteString stored(String json) throws IOException {
    return CODEC.encode(
        JsonTrees.objectAt(JsonTrees.parse(ByteString.copyFromUtf8(json.replace('\'', '"')))));
  }

  public void put(String key, ByteString value) throws Exception {
    revision++;
    KeyValue.Builder row =
        KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value);
    add(
        RevisionRecord.put(
            new Revision(revision, 0),
            row.setCreateRevision(revision).setModRevision(revision).setVersion(1).build()));
  }

  public void delete(String key) throws Exception {
    add(RevisionRecord.delete(new Revision(++revision, 0), ByteString.copyFromUtf8(key)));
  }

  private void add(RevisionRecord row) throws Exception {
    writer.accept(row);
    time = time.map(last -> last.plus(betweenChanges));
    if (time.isPresent()) {
      writer.accept(new Complete(revision, time.get()));
    }
  }

  /** Ends the base, or an entry of the log. Returns the revision. */
  public long commit() throws Exception {
    if (time.isEmpty()) {
      time = Optional.of(START);
      writer.accept(new Complete(revision, START));
    }
    return writer.commit();
  }

  @Override
  public void close() throws IOException {
    writer.close();
    repository.close();
  }
}
