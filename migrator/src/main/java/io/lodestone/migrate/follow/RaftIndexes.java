package io.lodestone.migrate.follow;

import com.google.common.base.Stopwatch;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthStatusRequest;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.PreflightCheck;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a cluster's Raft index above that of the cluster whose clients it takes over.
 *
 * <p>A simple token ends with the Raft index of its login. etcd waits until it has applied that
 * index before it looks at the token. So a cluster with a lower index never answers the client, and
 * one with a higher index tells it at once to log in again. Thread-safe.
 */
public final class RaftIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(RaftIndexes.class);

  /** Covers the logins and refused writes that the other cluster logs until its clients move. */
  static final long MARGIN = 5_000;

  /** etcd takes some thousand proposals a second, so more would take longer than minutes. */
  public static final long MOST_ENTRIES = 1_000_000;

  static final String HINT =
      "restart the clients that log in with a password when they move; JWT tokens and"
          + " certificates are not affected";

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private RaftIndexes() {}

  /**
   * Appends entries that change nothing to the log of {@code behind}, until its index is some
   * thousand above that of {@code ahead}. Either may be fenced. Does nothing if {@code ahead} has
   * authentication off. Gives up with a warning after about 30 seconds, or if a request fails, or
   * at once if the gap is hopeless.
   */
  public static void catchUp(EtcdConnection behind, EtcdConnection ahead)
      throws InterruptedException {
    try {
      if (canHangClients(behind, ahead)) {
        raise(behind, () -> missing(behind, ahead), PATIENCE);
      }
    } catch (LodestoneException e) {
      warnOfFailure(e);
    }
  }

  /** Like {@link #catchUp}, for the index of a stopped cluster. Fails if a request does. */
  public static void raiseAbove(EtcdConnection behind, long index, Duration timeout)
      throws InterruptedException {
    raise(behind, () -> index + MARGIN - of(behind), timeout);
  }

  private static void raise(EtcdConnection behind, LongSupplier gap, Duration timeout)
      throws InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    long missing = gap.getAsLong();
    while (missing > 0 && missing <= MOST_ENTRIES && waited.elapsed().compareTo(timeout) < 0) {
      missing -= HarmlessProposals.send(behind, missing);
      if (missing == 0) {
        missing = gap.getAsLong();
      }
    }
    warnIfBehind(missing);
  }

  /** The index at which a cluster should start that takes over the clients of {@code ahead}. */
  public static long above(EtcdConnection ahead) {
    return of(ahead) + MARGIN;
  }

  /** Returns a warning if a running destination is too far behind to be raised through its API. */
  public static Optional<PreflightCheck> check(EtcdConnection destination, EtcdConnection source) {
    long missing = missing(destination, source);
    if (missing <= MOST_ENTRIES || !canHangClients(destination, source)) {
      return Optional.empty();
    }
    return Optional.of(
        PreflightCheck.warning(
            "tokens",
            "the destination's Raft index is "
                + (missing - MARGIN)
                + " below the source's, so stock etcd will not answer clients that keep their token",
            "let the migration write the destination's data directories, or " + HINT));
  }

  /** The entries that restore the margin; 0 while at least half of it is left. */
  static long missing(EtcdConnection behind, EtcdConnection ahead) {
    long missing = above(ahead) - of(behind);
    return missing > MARGIN / 2 ? missing : 0;
  }

  static long of(EtcdConnection cluster) {
    long unused = cluster.revision(); // The member that answers is up to date, and is asked next.
    return cluster.anyStatus().status().getRaftIndex();
  }

  /** Only a simple token has an index, and only a cluster with simple tokens waits for it. */
  static boolean canHangClients(EtcdConnection behind, EtcdConnection ahead) {
    return issuesTokens(ahead) && !ahead.hasJwt() && !behind.hasJwt();
  }

  /** Whether authentication is on. */
  public static boolean issuesTokens(EtcdConnection cluster) {
    if (cluster.isKine()) {
      return false;
    }
    if (cluster.authRevision().isEmpty()) {
      return checksLogins(cluster);
    }
    return cluster
        .read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance())
        .getEnabled();
  }

  /** Before 3.5, only the reason for refusing a login tells whether authentication is on. */
  private static boolean checksLogins(EtcdConnection cluster) {
    try {
      AuthenticateResponse unused =
          cluster.read(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance());
      return true;
    } catch (StoreException e) {
      if (e.code() == ErrorCode.AUTH_NOT_ENABLED || e.code() == ErrorCode.AUTHENTICATION_FAILED) {
        return e.code() == ErrorCode.AUTHENTICATION_FAILED;
      }
      throw e;
    }
  }

  /** Says nothing if only a part of the margin is missing. */
  static void warnIfBehind(long missing) {
    if (missing > MARGIN) {
      LOG.atWarn()
          .addKeyValue("entriesBehind", missing - MARGIN)
          .addKeyValue("hint", HINT)
          .log(
              "clients with a token will hang at the cluster they move to: its Raft index is lower");
    }
  }

  /** Tells the operator that clients may need a restart, since {@code index} may be too low. */
  public static void warnOfEstimate(long index) {
    LOG.atWarn()
        .addKeyValue("estimatedRaftIndex", index)
        .addKeyValue("hint", HINT)
        .log("the source's Raft index is unknown; clients may hang if it was above the estimate");
  }

  static void warnOfFailure(LodestoneException failure) {
    warnOfFailure(String.valueOf(failure.getMessage()));
  }

  /** Tells the operator to restart the clients that have a token. */
  public static void warnOfFailure(String reason) {
    LOG.atWarn()
        .addKeyValue("reason", reason)
        .addKeyValue("hint", HINT)
        .log("cannot raise the Raft index; clients with a token may hang when they move");
  }
}
