package io.lodestone.etcdfile.replay;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.ItemReader;
import java.io.IOException;
import java.util.Optional;

/**
 * Evaluates the compares of a transaction in a member's Raft log, as the member did when it applied
 * the transaction. Confined to one thread.
 */
final class ReplayedCompares {
  /** The values with which a compare evaluates a key that does not exist. */
  private static final KeyValue ABSENT = KeyValue.getDefaultInstance();

  private final ReplayedKeys keys;

  ReplayedCompares(ReplayedKeys keys) {
    this.keys = keys;
  }

  boolean hold(TxnRequest txn) throws IOException {
    for (Compare compare : txn.getCompareList()) {
      if (!holds(compare)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Evaluates a compare. In a range, every key must satisfy it. A range without keys is like an
   * absent key, which has no value.
   */
  private boolean holds(Compare compare) throws IOException {
    ItemReader<KeyValue> live = keys.in(RequestRanges.range(compare));
    Optional<KeyValue> key = live.next();
    if (key.isEmpty()) {
      return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, ABSENT);
    }
    while (key.isPresent() && holds(compare, key.get())) {
      key = live.next();
    }
    return key.isEmpty();
  }

  private static boolean holds(Compare compare, KeyValue key) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(key.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(key.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(key.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(key.getLease(), compare.getLease());
          case VALUE ->
              ByteString.unsignedLexicographicalComparator()
                  .compare(key.getValue(), compare.getValue());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
