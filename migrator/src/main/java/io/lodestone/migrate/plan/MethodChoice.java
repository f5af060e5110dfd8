package io.lodestone.migrate.plan;

import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.run.WaitNotice;
import java.util.List;
import java.util.Optional;

/**
 * The method that suits a source and its destination. Immutable.
 *
 * @param findings what was measured, and why the method was chosen
 * @param copiesUsers whether the source has users that a running destination can be given
 */
public record MethodChoice(
    Kind kind, List<String> findings, boolean fromKine, boolean copiesUsers) {
  private static final String LOCKS_AT_RISK =
      " Locks then depend on the migration's process: if that dies, a lock can get two holders.";

  /**
   * Replacing members is never chosen, since it depends on a network and a release that cannot be
   * seen from here.
   */
  public enum Kind {
    INTO_RUNNING,
    BY_LOG,
    BY_API,
    LATE_SEED
  }

  public MethodChoice {
    findings = List.copyOf(findings);
  }

  /** Inspects both sides, and changes nothing. Takes at least a second. */
  public static MethodChoice inspect(
      ClientOptions from, ClientOptions to, List<MemberSpec> newMembers)
      throws InterruptedException {
    WaitNotice notice =
        WaitNotice.start(
            () -> Optional.of("answers from " + from.endpoints() + " and " + to.endpoints()));
    try (notice;
        EtcdConnection source = EtcdConnection.open(from);
        EtcdConnection destination = EtcdConnection.open(to)) {
      if (source.isKine()) {
        return new MethodChoice(
            Kind.LATE_SEED,
            List.of("The source is kine, which needs a late seed and a fence command."),
            true,
            false);
      }
      StatusResponse status = source.status(source.endpoints().get(0));
      double rate = Preflight.writeRate(source);
      boolean running = isRunning(destination);
      boolean slow = rate <= WaitEstimate.replayRate(RoundTrip.toCluster(destination).orElse(0));
      boolean peersAnswer =
          !running
              && newMembers.stream()
                  .allMatch(
                      member ->
                          RoundTrip.toPort(Endpoint.parse(member.peerUrls().get(0))).isPresent());
      Kind kind = running ? Kind.INTO_RUNNING : peersAnswer ? Kind.BY_LOG : Kind.LATE_SEED;
      String found =
          "The source is etcd "
              + status.getVersion()
              + " with "
              + Quantities.bytes(status.getDbSize())
              + " and "
              + Quantities.count(Math.round(rate), "revision")
              + " per second.";
      boolean hasUsers =
          source
                  .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                  .getUsersCount()
              > 0;
      return new MethodChoice(kind, List.of(found, reason(kind, slow)), false, running && hasUsers);
    }
  }

  /** The choice for settings that rule a late seed out. kine has no other method. */
  public MethodChoice withoutLateSeed() {
    return kind != Kind.LATE_SEED || fromKine
        ? this
        : new MethodChoice(
            Kind.BY_API, List.of(findings.get(0), reason(Kind.BY_API, true)), false, copiesUsers);
  }

  private static boolean isRunning(EtcdConnection destination) {
    try {
      return destination.status(destination.endpoints().get(0)).hasHeader();
    } catch (UnavailableException e) {
      if (TlsChecks.isTlsFailure(e)) {
        throw e;
      }
      return false;
    }
  }

  private static String reason(Kind kind, boolean slow) {
    return switch (kind) {
      case INTO_RUNNING ->
          "The destination runs already, so it is filled through its API."
              + (slow ? "" : " That is too slow for this source.")
              + LOCKS_AT_RISK
              + " To avoid that, begin with a destination that is stopped and has no data.";
      case BY_LOG ->
          "Nothing blocks the way to the new peer addresses, so the log can be shipped, which is fastest.";
      case BY_API ->
          "The new peer addresses are not reachable, and the other settings rule out a late seed,"
              + " so the destination is filled through its API."
              + LOCKS_AT_RISK;
      case LATE_SEED ->
          "The new peer addresses are not reachable, so the destination is seeded late. Unlike the"
              + " API, that keeps locks safe if the migration's process dies. It needs a"
              + " start-command, because writers wait until the destination runs.";
    };
  }
}
