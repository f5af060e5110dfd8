package io.lodestone.server.config;

import io.lodestone.ports.config.RequestLimits;
import io.lodestone.settings.InvalidConfigException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads the limits of a store from etcd's flags. */
@NullMarked
final class LimitFlags {
  private static final int RECOMMENDED_REQUEST_BYTES = 10 << 20;
  private static final long RECOMMENDED_QUOTA_BYTES = 8L << 30;

  private LimitFlags() {}

  static RequestLimits of(FlagValues values) {
    return new RequestLimits(
        values.number(Flags.QUOTA_BACKEND_BYTES),
        count(values, Flags.MAX_TXN_OPS),
        count(values, Flags.MAX_REQUEST_BYTES),
        count(values, Flags.MAX_CONCURRENT_STREAMS),
        values.duration(Flags.KEEPALIVE_MIN_TIME),
        values.duration(Flags.KEEPALIVE_INTERVAL),
        values.duration(Flags.KEEPALIVE_TIMEOUT));
  }

  /** Messages, to be logged, about limits that are wider than etcd recommends, in etcd's words. */
  static List<String> notices(RequestLimits limits) {
    List<String> notices = new ArrayList<>();
    if (limits.maxRequestBytes() > RECOMMENDED_REQUEST_BYTES) {
      notices.add(
          "exceeded recommended request limit: --max-request-bytes is "
              + limits.maxRequestBytes()
              + ", recommended are at most "
              + RECOMMENDED_REQUEST_BYTES);
    }
    if (limits.quotaBytes() > RECOMMENDED_QUOTA_BYTES) {
      notices.add(
          "quota exceeds the maximum value: --quota-backend-bytes is "
              + limits.quotaBytes()
              + ", recommended are at most "
              + RECOMMENDED_QUOTA_BYTES);
    }
    return notices;
  }

  /** A number that is not negative; larger numbers than two billion are reduced to that. */
  private static int count(FlagValues values, Flag flag) {
    long number = values.number(flag);
    if (number < 0) {
      throw new InvalidConfigException(
          "invalid value \"" + number + "\" for flag -" + flag.name() + ": parse error",
          "--" + flag.name() + " cannot be negative");
    }
    return (int) Math.min(number, Integer.MAX_VALUE);
  }
}
