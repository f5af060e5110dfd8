package io.lodestone.server.config;

import io.lodestone.settings.Booleans;
import io.lodestone.settings.Durations;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Lists;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The values of all flags. Each value was checked to be of its flag's kind. Immutable. */
final class FlagValues {
  /**
   * The values that were set, by the flags' names, which are cheaper to compare than complete
   * flags.
   */
  private final Map<String, String> set;

  private final List<String> notices;

  private FlagValues(Map<String, String> set, List<String> notices) {
    this.set = Map.copyOf(set);
    this.notices = List.copyOf(notices);
  }

  boolean isSet(Flag flag) {
    return set.containsKey(flag.name());
  }

  String text(Flag flag) {
    return set.getOrDefault(flag.name(), flag.fallback());
  }

  Optional<String> optional(Flag flag) {
    return Optional.of(text(flag)).filter(text -> !text.isEmpty());
  }

  boolean on(Flag flag) {
    return Booleans.parse(text(flag)).orElseThrow();
  }

  long number(Flag flag) {
    return number(flag, text(flag)).orElseThrow();
  }

  /** Reads a number or a size. A size may also be negative, which means no limit in etcd. */
  private static Optional<Long> number(Flag flag, String value) {
    Optional<Long> number = Numbers.parse(value);
    return flag.kind() == Flag.Kind.SIZE ? number.or(() -> Sizes.parse(value)) : number;
  }

  Duration duration(Flag flag) {
    return Durations.parse(text(flag)).orElseThrow();
  }

  List<String> list(Flag flag) {
    return Lists.parse(text(flag));
  }

  /** Messages about the flags, to be logged. */
  List<String> notices() {
    return notices;
  }

  /** Collects values; the first to set a flag wins. Confined to one thread. */
  static final class Builder {
    private final Map<String, String> set = new HashMap<>();
    private final List<String> notices = new ArrayList<>();

    /**
     * Sets a flag; if it has a value already, that value stays.
     *
     * @param where the words of an error, for example {@code flag -name}
     */
    void set(Flag flag, String value, String where) {
      if (!fits(flag, value)) {
        throw new InvalidConfigException(
            "invalid value \"" + value + "\" for " + where + ": parse error",
            "--" + flag.name() + " takes " + flag.kind().hint());
      }
      if (flag.equals(Flags.FEATURE_GATES)) {
        FeatureGates.read(value, this);
      }
      if (set.putIfAbsent(flag.name(), value) != null) {
        notices.add(where + " is ignored: the command line overrides it");
      } else if (flag.use() == Flag.Use.POINTLESS) {
        notices.add("--" + flag.name() + " has no effect here: " + flag.help());
      }
      if (flag.kind() == Flag.Kind.SIZE) {
        Sizes.remark(value).ifPresent(remark -> notices.add("--" + flag.name() + ": " + remark));
      }
    }

    /** Sets a flag as the command line does, on which the last value wins. */
    void replace(Flag flag, String value, String where) {
      set.remove(flag.name());
      set(flag, value, where);
    }

    void notice(String notice) {
      notices.add(notice);
    }

    Optional<String> get(Flag flag) {
      return Optional.ofNullable(set.get(flag.name()));
    }

    FlagValues build() {
      return new FlagValues(set, notices);
    }

    private static boolean fits(Flag flag, String value) {
      return switch (flag.kind()) {
        case SWITCH -> Booleans.parse(value).isPresent();
        case NUMBER, SIZE -> number(flag, value).isPresent();
        case DURATION -> Durations.parse(value).isPresent();
        case TEXT, URLS, LIST -> true;
      };
    }
  }

  /**
   * Reads etcd's {@code --feature-gates}, such as {@code
   * InitialCorruptCheck=true,LeaseCheckpoint=true}. From etcd 3.6 on, this flag replaces several
   * flags of 3.5. Errors have etcd's texts. Stateless.
   */
  private static final class FeatureGates {
    private static final Map<String, Flag> FLAGS =
        Map.of(
            "InitialCorruptCheck", Flags.INITIAL_CORRUPT_CHECK,
            "CompactHashCheck", Flags.COMPACT_HASH_CHECK_ENABLED,
            "LeaseCheckpoint", Flags.LEASE_CHECKPOINT,
            "LeaseCheckpointPersist", Flags.LEASE_CHECKPOINT_PERSIST);

    private static final Map<String, String> POINTLESS =
        Map.of(
            "StopGRPCServiceOnDefrag", "defragmentation does not block requests",
            "TxnModeWriteWithSharedBuffer", "there is no such buffer",
            "SetMemberLocalAddr", "the Raft library provides the peer protocol",
            "FastLeaseKeepAlive", "lease renewals do not wait for the log",
            "PriorityRequest", "lease expiry never has to wait",
            "AllAlpha", "name each feature",
            "AllBeta", "name each feature");

    private FeatureGates() {}

    /** Sets the flags that the gates replace. */
    static void read(String gates, FlagValues.Builder values) {
      for (String gate : Lists.parse(gates)) {
        String[] pair = gate.split("=", 2);
        String name = pair[0].strip();
        if (!FLAGS.containsKey(name) && !POINTLESS.containsKey(name)) {
          throw invalid("unrecognized feature gate: " + name);
        }
        if (pair.length == 1) {
          throw invalid("missing bool value for " + name);
        }
        Optional<Boolean> on = Booleans.parse(pair[1]);
        if (on.isEmpty()) {
          throw invalid("invalid value of " + name + "=" + pair[1].strip());
        }
        if (FLAGS.containsKey(name)) {
          values.replace(FLAGS.get(name), on.get().toString(), "feature gate " + name);
        } else {
          values.notice("feature gate " + name + " has no effect here: " + POINTLESS.get(name));
        }
      }
    }

    private static InvalidConfigException invalid(String why) {
      return new InvalidConfigException(
          why,
          "--feature-gates takes Name=true,... with "
              + String.join(", ", FLAGS.keySet().stream().sorted().toList()));
    }
  }
}
