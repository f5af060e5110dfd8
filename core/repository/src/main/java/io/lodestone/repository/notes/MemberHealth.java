package io.lodestone.repository.notes;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The voters that an agent has found in trouble, from one time on. Immutable.
 *
 * @param troubled empty once all are well again
 */
@NullMarked
public record MemberHealth(List<Entry> troubled) {
  /** The name of the series in {@link LineageNotes}. */
  public static final String SERIES = "member-health";

  public MemberHealth {
    troubled = List.copyOf(troubled);
  }

  /** What is wrong with a member. */
  public enum Trouble {
    /** It does not answer the agent, while a majority does. */
    DOWN,
    /** A CORRUPT alarm names it. */
    CORRUPT
  }

  /**
   * One member in trouble.
   *
   * @param id in hex
   * @param since when an agent first saw this
   */
  public record Entry(String id, Trouble trouble, Instant since) {}

  /** Reads the last note. Without one, no member is in trouble. */
  public static MemberHealth read(LineageNotes notes) throws IOException {
    return notes.newest(SERIES, MemberHealth.class, 1).stream()
        .findFirst()
        .orElse(new MemberHealth(List.of()));
  }
}
