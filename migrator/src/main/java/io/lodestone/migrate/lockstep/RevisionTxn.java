package io.lodestone.migrate.lockstep;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the transaction that repeats a revision of the source on the destination. It has the same
 * changes in the same order, since the position of a change within its revision is part of {@code
 * HashKV}.
 *
 * <p>A key occurs at most twice in a revision: first put, then deleted. etcd accepts that only in
 * two separate nested transactions.
 *
 * <p>Large revisions need nested transactions too. By default, etcd allows 128 operations in a
 * transaction, and also counts those of the enclosing transactions. So two levels have room for 64
 * times 64 operations, and three levels for 43 times 42 times 43. Any destination with this default
 * limit can therefore repeat a revision of 77,658 changes.
 */
final class RevisionTxn {
  private static final int FLAT = 128;
  private static final int OF_TWO = 64;
  private static final int OUTER_OF_THREE = 43;
  private static final int MIDDLE_OF_THREE = 42;
  private static final int INNER_OF_THREE = 43;

  private RevisionTxn() {}

  /**
   * @param records all changes of the revision
   * @param operations the same as operations
   */
  static TxnRequest of(long revision, List<RevisionRecord> records, List<TxnOperation> operations) {
    return TxnRequest.newBuilder()
        .addCompare(guard(revision, records))
        .addAllSuccess(nested(revision, segments(operations)))
        .build();
  }

  /** Puts of keys without a value or a lease, {@code first} before {@code others}. */
  static List<RequestOp> puts(long revision, ByteString first, List<ByteString> others) {
    List<TxnOperation> operations = new ArrayList<>();
    operations.add(TxnOperation.emptyPut(first));
    others.forEach(key -> operations.add(TxnOperation.emptyPut(key)));
    return nested(revision, segments(operations));
  }

  /**
   * A condition that is true before the revision and false after it, so that the transaction counts
   * once even if it arrives twice. A key that is put and deleted would look alike before and after.
   */
  private static Compare guard(long revision, List<RevisionRecord> records) {
    Set<ByteString> put = new HashSet<>();
    Set<ByteString> changedTwice = new HashSet<>();
    for (RevisionRecord record : records) {
      if (!record.tombstone()) {
        put.add(record.key());
      } else if (put.contains(record.key())) {
        changedTwice.add(record.key());
      }
    }
    RevisionRecord chosen =
        records.stream()
            .filter(record -> !changedTwice.contains(record.key()))
            .findFirst()
            .orElse(records.get(0));
    Compare.Builder compare =
        Compare.newBuilder().setTarget(Compare.CompareTarget.MOD).setKey(chosen.key());
    return chosen.tombstone()
        ? compare.setResult(Compare.CompareResult.GREATER).setModRevision(0).build()
        : compare.setResult(Compare.CompareResult.LESS).setModRevision(revision).build();
  }

  /** Consecutive pieces in which no key occurs twice. */
  private static List<List<RequestOp>> segments(List<TxnOperation> operations) {
    List<List<RequestOp>> segments = new ArrayList<>();
    List<RequestOp> segment = new ArrayList<>();
    Set<ByteString> keys = new HashSet<>();
    for (TxnOperation operation : operations) {
      if (!keys.add(operation.key())) {
        segments.add(segment);
        segment = new ArrayList<>();
        keys.clear();
        keys.add(operation.key());
      }
      segment.add(operation.request());
    }
    segments.add(segment);
    return segments;
  }

  private static List<RequestOp> nested(long revision, List<List<RequestOp>> segments) {
    if (segments.size() == 1 && segments.get(0).size() <= FLAT) {
      return segments.get(0);
    }
    List<RequestOp> two = nest(segments, OF_TWO);
    if (two.size() <= OF_TWO) {
      return two;
    }
    List<RequestOp> three = nest(List.of(nest(segments, INNER_OF_THREE)), MIDDLE_OF_THREE);
    if (three.size() <= OUTER_OF_THREE) {
      return three;
    }
    throw tooLarge(revision);
  }

  /** The failure of a revision whose changes do not fit in one transaction. */
  static LodestoneException tooLarge(long revision) {
    return new LodestoneException(
            "revision " + revision + " has more changes than one transaction can replay",
            "seed the destination again after this revision; in a rollback, merge instead")
        .remediedBy(MigrationRemedy.MERGE);
  }

  private static List<RequestOp> nest(List<List<RequestOp>> segments, int size) {
    List<RequestOp> nested = new ArrayList<>();
    for (List<RequestOp> segment : segments) {
      for (List<RequestOp> piece : Lists.partition(segment, size)) {
        nested.add(
            RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(piece))
                .build());
      }
    }
    return nested;
  }
}
