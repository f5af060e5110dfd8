package io.lodestone.restore.archive;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the time of a snapshot from the name that a distribution has given it. */
final class SnapshotTimes {
  /** etcd v3 is younger than this. */
  private static final Instant EARLIEST = Instant.parse("2016-01-01T00:00:00Z");

  /** RFC 3339 with any separators or none: Talos, kops, RKE, k0s, OpenShift, and cron jobs. */
  private static final Pattern DATE_AND_TIME =
      Pattern.compile(
          "(?<!\\d)(20\\d\\d)[-_.]?(\\d\\d)[-_.]?(\\d\\d)[-_T ]?(\\d\\d)[-_:.]?(\\d\\d)[-_:.]?(\\d\\d)"
              + "(?!\\d)(?:\\.\\d{1,9})?(?:([-+]\\d\\d):(\\d\\d)|(\\+\\d\\d)[-_]?(\\d\\d))?");

  /** Seconds since 1970 at the end of the name, before its extensions: k3s and RKE2. */
  private static final Pattern UNIX_TIME = Pattern.compile("[-_](1\\d{9})(?:\\.[a-z]+)*$");

  private SnapshotTimes() {}

  /** Returns the time in one name of a file or folder. A time without an offset counts as UTC. */
  static Optional<Instant> inName(String name) {
    Matcher seconds = UNIX_TIME.matcher(name);
    if (seconds.find()) {
      return Optional.of(Instant.ofEpochSecond(Long.parseLong(seconds.group(1))))
          .filter(SnapshotTimes::isPlausible);
    }
    Matcher written = DATE_AND_TIME.matcher(name);
    return written.find() ? parse(written).filter(SnapshotTimes::isPlausible) : Optional.empty();
  }

  /** Returns the time in the last name of a path, or else in that of its folder, as kops has it. */
  static Optional<Instant> inPath(String path) {
    return Lists.reverse(Splitter.on('/').splitToList(path)).stream()
        .limit(2)
        .flatMap(name -> inName(name).stream())
        .findFirst();
  }

  static boolean isPlausible(Instant time) {
    return time.isAfter(EARLIEST);
  }

  private static Optional<Instant> parse(Matcher written) {
    int[] fields =
        IntStream.rangeClosed(1, 6).map(i -> Integer.parseInt(written.group(i))).toArray();
    int offsetGroup = written.group(7) != null ? 7 : 9;
    try {
      ZoneOffset offset =
          written.group(offsetGroup) == null
              ? ZoneOffset.UTC
              : ZoneOffset.of(written.group(offsetGroup) + ":" + written.group(offsetGroup + 1));
      return Optional.of(
          LocalDateTime.of(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5])
              .toInstant(offset));
    } catch (DateTimeException e) {
      return Optional.empty(); // digits that only look like a time
    }
  }
}
