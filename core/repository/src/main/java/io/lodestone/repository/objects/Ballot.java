package io.lodestone.repository.objects;

import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One attempt of one writer to decide the bytes of an object. No two attempts have the same ballot.
 * Immutable.
 *
 * @param round one above the highest round that the writer has seen
 * @param begunMillis by the writer's clock; tells when a ballot counts as abandoned
 * @param nonce 16 random hex digits
 */
record Ballot(int round, long begunMillis, String nonce) implements Comparable<Ballot> {
  private static final Pattern NAME =
      Pattern.compile("([0-9]{9})-([0-9]{15})-([0-9a-f]{16})\\.(promise|proposal)");

  private static final Comparator<Ballot> ORDER =
      Comparator.comparingInt(Ballot::round)
          .thenComparing(Ballot::nonce)
          .thenComparingLong(Ballot::begunMillis);

  /** An object that a ballot has stored: its empty promise, or its proposal with the bytes. */
  record Vote(Ballot ballot, boolean isProposal) {
    /** Empty for any other name. */
    static Optional<Vote> parse(String name) {
      Matcher parts = NAME.matcher(name);
      if (!parts.matches()) {
        return Optional.empty();
      }
      Ballot ballot =
          new Ballot(
              Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3));
      return Optional.of(new Vote(ballot, parts.group(4).equals("proposal")));
    }

    String name() {
      return String.format(
          Locale.ROOT,
          "%09d-%015d-%s.%s",
          ballot.round,
          ballot.begunMillis,
          ballot.nonce,
          isProposal ? "proposal" : "promise");
    }
  }

  Vote promise() {
    return new Vote(this, false);
  }

  Vote proposal() {
    return new Vote(this, true);
  }

  Instant begun() {
    return Instant.ofEpochMilli(begunMillis);
  }

  @Override
  public int compareTo(Ballot other) {
    return ORDER.compare(this, other);
  }
}
