package io.lodestone.repository.chain;

import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The name of the parts of a base that was uploaded while the log continued. The number of its
 * entry was unknown then, so the name has that of the base before it. Immutable.
 *
 * @param epoch of the only writer that can append this base
 */
@NullMarked
public record BaseSet(long previousBaseSeq, long epoch, long random) {
  private static final String PREFIX = "base-";
  private static final Pattern OBJECT =
      Pattern.compile(
          "lineages/[^/]+/parts/base-(0[0-8][0-9]{18})-([0-9]{1,18})-([0-9a-f]{16})/[^/]+");

  /** The set of a part or key index; empty for all other objects. */
  public static Optional<BaseSet> of(String object) {
    Matcher name = OBJECT.matcher(object);
    return name.matches()
        ? Optional.of(
            new BaseSet(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Long.parseUnsignedLong(name.group(3), 16)))
        : Optional.empty();
  }

  /** The prefix of all such objects of a lineage. */
  public static String directory(LineageObjectNames names) {
    return names.parts() + PREFIX;
  }

  /** As in {@link PartReference#set}. */
  public String id() {
    return PREFIX
        + LineageObjectNames.digits(previousBaseSeq)
        + "-"
        + epoch
        + "-"
        + HexFormat.of().toHexDigits(random);
  }

  /** Finds the BASE that names this set. Reads two headers for each later base. */
  OptionalLong findEntry(EntryLog log) throws IOException {
    Optional<EntryHeader> next =
        log.lastReadable(previousBaseSeq + 1, log.lastKnownSeq().orElse(0));
    while (next.isPresent()) {
      EntryHeader header = next.get();
      if (header.parts().stream().map(PartReference::set).anyMatch(id()::equals)) {
        return OptionalLong.of(header.seq());
      }
      long before = header.firstSeq() - 1;
      next =
          log.lastReadable(
              previousBaseSeq + 1,
              header.state().hasBase() ? Math.min(header.state().baseSeq(), before) : before);
    }
    return OptionalLong.empty();
  }
}
