package io.lodestone.ctl.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.CtlFlag;

/** The keys that the operands of {@code get} and {@code del} name. */
final class RangeOperands {
  static final CtlFlag PREFIX = CtlFlag.toggle("prefix", "all keys that begin with KEY");
  static final CtlFlag FROM_KEY =
      CtlFlag.toggle("from-key", "all keys from KEY on, in the order of their bytes");

  private RangeOperands() {}

  static KeyRange of(Invocation call) {
    call.requireAtMostOne(PREFIX, FROM_KEY);
    ByteString key = call.style().key(call.operands().get(0));
    boolean open = call.flags().isOn(PREFIX) || call.flags().isOn(FROM_KEY);
    if (call.operands().size() > 1) {
      if (open) {
        throw CtlFailure.badArguments(
            "with " + PREFIX + " or " + FROM_KEY + ", name one key and no end of a range");
      }
      return new KeyRange(key, end(call, call.operands().get(1)));
    }
    if (call.flags().isOn(FROM_KEY) && !key.isEmpty()) {
      return new KeyRange(key, KeyRange.all().end());
    }
    return open ? KeyRange.prefix(key) : KeyRange.single(key);
  }

  /** The end of a range. Two values have a meaning of their own, and are no keys. */
  static ByteString end(Invocation call, ByteString typed) {
    return typed.isEmpty() || typed.equals(KeyRange.all().end()) ? typed : call.style().key(typed);
  }
}
