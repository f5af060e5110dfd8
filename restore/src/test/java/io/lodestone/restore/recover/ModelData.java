package io.lodestone.restore.recover;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The content of a simulated cluster. Each write has a number of its own, so two histories are
 * equal only if they have the same writes. Immutable.
 *
 * @param writes the number of each write, by its revision
 * @param authRevision how often its users were changed, which raises no revision
 */
public record ModelData(
    ImmutableSortedMap<Long, Integer> writes, long revision, long authRevision) {
  public static final ModelData EMPTY = new ModelData(ImmutableSortedMap.of(), 1, 0);

  public ModelData with(int write) {
    return new ModelData(
        ImmutableSortedMap.<Long, Integer>naturalOrder()
            .putAll(writes)
            .put(revision + 1, write)
            .buildOrThrow(),
        revision + 1,
        authRevision);
  }

  ModelData withChangedUsers() {
    return new ModelData(writes, revision, authRevision + 1);
  }

  /** Whether it has exactly the writes of the other data, up to their revision. */
  boolean continues(ModelData other) {
    return revision >= other.revision && upTo(other.revision).writes.equals(other.writes);
  }

  ModelData continuingAt(long start) {
    return new ModelData(writes, start, authRevision);
  }

  public ModelData upTo(long last) {
    return new ModelData(writes.headMap(last, true), last, authRevision);
  }

  List<RevisionRecord> rowsAfter(long known) {
    return writes.tailMap(known, false).entrySet().stream()
        .map(write -> row(write.getKey(), write.getValue()))
        .toList();
  }

  private static RevisionRecord row(long revision, int write) {
    return RevisionRecord.put(
        new Revision(revision, 0),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + revision % 4))
            .setValue(ByteString.copyFromUtf8(Integer.toString(write)))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build());
  }

  /** Reads what a restore of this point would. */
  static ModelData read(RepositorySource point) throws IOException, InterruptedException {
    NavigableMap<Long, Integer> writes = new TreeMap<>();
    long revision = 0;
    long authRevision = 0;
    try (RevisionStream stream = point.readingAhead(0).openAtBase(StreamItem.Reason.INITIAL)) {
      for (StreamItem item = stream.next();
          !(item instanceof StreamItem.End);
          item = stream.next()) {
        if (item instanceof RevisionRecord row) {
          writes.put(row.main(), Integer.valueOf(row.keyValue().getValue().toStringUtf8()));
        } else if (item instanceof StreamItem.Complete mark) {
          revision = mark.revision();
        } else if (item instanceof StreamItem.AuthState auth) {
          authRevision = auth.authRevision();
        }
      }
    }
    return new ModelData(ImmutableSortedMap.copyOfSorted(writes), revision, authRevision);
  }
}
