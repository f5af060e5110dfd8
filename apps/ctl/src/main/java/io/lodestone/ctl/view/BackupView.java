package io.lodestone.ctl.view;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeRequest.SortOrder;
import io.lodestone.api.etcdserverpb.RangeRequest.SortTarget;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesBackup;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.tree.BackupTree;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The keys of a backup at one revision. Each range takes a pass over the backup; levels come from
 * one {@link BackupTree}. Confined to one thread.
 */
public final class BackupView implements KeyspaceView {

  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();

  private final BackupContents contents;
  private final ClusterObjects objects;
  private final BackupTree tree;

  BackupView(BackupContents contents, long revision, KubernetesStorage storage) throws IOException {
    this.contents = contents;
    this.objects =
        new KubernetesBackup(contents, storage.layout(), storage.codec()).at(contents.at(revision));
    this.tree = new BackupTree(objects.state());
  }

  public long revision() {
    return objects.state().revision();
  }

  @Override
  public RangeResponse range(RangeRequest request) throws IOException {
    if (request.getRevision() != 0) {
      throw CtlFailure.badArguments("--rev reads the cluster and --at a backup: give one of them");
    }
    long limit =
        request.getCountOnly() ? 0 : request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    boolean inKeyOrder =
        request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
    List<KeyValue> rows = new ArrayList<>();
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision()));
    visit(
        request,
        row -> {
          response.setCount(response.getCount() + 1);
          if (rows.size() < limit || (limit > 0 && !inKeyOrder)) {
            rows.add(row);
          }
        });
    rows.stream()
        .sorted(order(request))
        .limit(limit)
        .forEach(
            row ->
                response.addKvs(
                    request.getKeysOnly() ? row.toBuilder().clearValue().build() : row));
    return response.setMore(limit > 0 && response.getCount() > limit).build();
  }

  private void visit(RangeRequest request, BackupContents.KeyVisitor visitor) throws IOException {
    KeyRange keys = new KeyRange(request.getKey(), request.getRangeEnd());
    if (keys.isSingle()) {
      Optional<RevisionRecord> row = objects.state().get(keys.start());
      if (row.isPresent()) {
        visitor.key(row.get().keyValue());
      }
    } else if ((request.getKeysOnly() || request.getCountOnly())
        && request.getSortTarget() != SortTarget.VALUE) {
      contents.sortedKeys(keys, revision(), visitor);
    } else {
      contents.sorted(keys, revision(), visitor);
    }
  }

  private static Comparator<KeyValue> order(RangeRequest request) {
    Comparator<KeyValue> ascending =
        switch (request.getSortTarget()) {
          case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, BYTES);
          case VALUE -> Comparator.comparing(KeyValue::getValue, BYTES);
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
        };
    return request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending;
  }

  @Override
  public TreeLevel level(ByteString prefix, int size) throws IOException {
    return tree.level(prefix, size);
  }

  @Override
  public Optional<DecodedValue> decode(KeyValue row) throws IOException {
    return objects.decode(row);
  }

  void close() throws IOException {
    tree.close();
    objects.close();
  }
}
