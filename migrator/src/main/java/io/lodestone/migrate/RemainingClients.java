package io.lodestone.migrate;

import io.lodestone.api.Quantities;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The clients that still use the side that was left: the source, or the destination after a
 * rollback. Immutable.
 *
 * @param side {@code source} or {@code destination}
 * @param renewedLeases how many leases clients have renewed there lately; a lower bound if members
 *     are replaced
 * @param undecidedLeases how many more have not been watched for long enough to tell
 * @param leases the first of the renewed leases; none if members are replaced
 * @param lastRenewal a client has renewed a lease at this time or later
 * @param traffic empty if the members' metrics cannot be read
 * @param error why that side cannot be asked at the moment
 */
@NullMarked
public record RemainingClients(
    String side,
    int renewedLeases,
    int undecidedLeases,
    List<RenewedLease> leases,
    Optional<Instant> lastRenewal,
    Optional<Traffic> traffic,
    Optional<String> error) {
  private static final int NAMED_KEYS = 5;

  public RemainingClients {
    leases = List.copyOf(leases);
  }

  /**
   * A lease that a client renews.
   *
   * @param keys its first keys, as printable text
   * @param lost whether it has ended on the side that is in use, which its client does not know
   */
  public record RenewedLease(String id, long ttlSeconds, List<String> keys, boolean lost) {
    public RenewedLease {
      keys = List.copyOf(keys);
    }
  }

  /** The sums of all members' metrics. They include backup agents and monitoring. */
  public record Traffic(
      long watchers,
      long keepAliveStreams,
      double requestsPerSecond,
      double refusedWritesPerSecond) {}

  /** The result for a side that is stopped. */
  public static RemainingClients none(String side) {
    return new RemainingClients(
        side, 0, 0, List.of(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Whether no client depends on a lease there. Readers and watchers may remain. */
  public boolean haveLeft() {
    return renewedLeases == 0 && undecidedLeases == 0;
  }

  /** One sentence that names the first keys. */
  public String summary() {
    if (haveLeft()) {
      return "no lease is renewed at the " + side;
    }
    if (error.isPresent()) {
      return "cannot tell whether leases are still renewed at the " + side + ": " + error.get();
    }
    if (renewedLeases == 0) {
      return "it is too early to tell whether leases are still renewed at the " + side;
    }
    String keys =
        leases.stream()
            .flatMap(lease -> lease.keys().stream())
            .limit(NAMED_KEYS)
            .collect(Collectors.joining(", "));
    return "clients still renew "
        + (leases.isEmpty() ? "leases" : Quantities.count(renewedLeases, "lease"))
        + " at the "
        + side
        + (keys.isEmpty() ? "" : " (" + keys + ")");
  }
}
