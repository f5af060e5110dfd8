package io.lodestone.migrate.plan;

import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.PreflightCheck.Verdict;
import io.lodestone.migrate.cluster.PeerPorts;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a lock keeps a single holder if the migration's process dies. That needs a source
 * that expires no leases behind its fence, and a destination whose leases are held by a checkpoint
 * until their clients have left the source. Stateless.
 */
public final class LockChecks {
  /** The advice for a destination whose leases are held by checkpoints. */
  static final String DESTINATION_FLAGS =
      "start the destination's etcd with "
          + LeaseCheckpoints.FLAGS
          + "; a store needs none. With them, a client's first renewal ends the hold on its lease, and a"
          + " restart keeps the hold. Without them, only Lodestone ends it, and a member that restarts"
          + " can forget it";

  static final String NAME = "locks";

  private LockChecks() {}

  /** The result for a migration that replaces members. */
  public static PreflightCheck ofOneCluster() {
    return PreflightCheck.fine(
        NAME, "old and new members are one cluster, so locks do not depend on this process");
  }

  /** The results for a migration from etcd to a new cluster. */
  static List<PreflightCheck> ofTwoClusters(MigrationOptions options, EtcdConnection source)
      throws InterruptedException {
    List<PreflightCheck> checks = new ArrayList<>();
    if (options.settings().method() != MigrationMethod.BY_LOG && !options.settings().lateSeed()) {
      checks.add(throughApi());
    }
    if (options.settings().fence() != FenceKind.ALARM) {
      checks.add(expiringSource(options.settings().fence()));
    }
    if (checks.isEmpty()) {
      checks.add(held(options));
    }
    if (options.settings().keepRollback()) {
      checks.add(ofRollback(options, source));
    }
    PatroniCheck.of(source).ifPresent(checks::add);
    return checks;
  }

  /** A migration that sets up the new members gives them the flags itself. */
  private static PreflightCheck held(MigrationOptions options) {
    return new PreflightCheck(
        NAME,
        Verdict.FINE,
        "the destination holds each lease until its client has left the source, so locks stay safe"
            + " if the migration's process dies",
        options.machines().isPresent() ? "" : DESTINATION_FLAGS);
  }

  static PreflightCheck throughApi() {
    return PreflightCheck.warning(
            NAME,
            "through the API, leases that are granted during the migration depend on its process:"
                + " if that dies, a lock can get two holders",
            "let the migration write the destination's data, and ship the log or seed late")
        .remediedBy(MigrationRemedy.BY_LOG, MigrationRemedy.LATE_SEED);
  }

  static PreflightCheck expiringSource(FenceKind fence) {
    return PreflightCheck.warning(
            NAME,
            "with the fence '"
                + fence.name().toLowerCase(Locale.ROOT)
                + "' the source goes on expiring leases, so a client that waits there can take a"
                + " lock whose holder has moved",
            "fence the source with an alarm, or stop all its clients for the cutover")
        .remediedBy(MigrationRemedy.ALARM_FENCE);
  }

  private static PreflightCheck ofRollback(MigrationOptions options, EtcdConnection source) {
    return riskOfRollback(options, source)
        .orElseGet(
            () ->
                PreflightCheck.fine(
                    NAME,
                    "a rollback holds the source's leases through its peer port; that does not work"
                        + " if the source itself runs with lease checkpointing"));
  }

  /** Empty if a rollback can hold the source's leases through its peer ports. */
  static Optional<PreflightCheck> riskOfRollback(MigrationOptions options, EtcdConnection source) {
    List<TlsOptions> candidates =
        Stream.concat(Stream.of(options.source().tls()), options.peerTls().stream()).toList();
    return PeerPorts.whyUnreachable(source, candidates).map(LockChecks::unreachablePeers);
  }

  private static PreflightCheck unreachablePeers(String reason) {
    return PreflightCheck.warning(
            NAME,
            "a rollback cannot use the source's peer port, so it must lift the fence to replay,"
                + " and locks then depend on the migration's process: "
                + reason,
            "let this machine reach the source's peer URLs, with a certificate that they accept")
        .remediedBy(MigrationRemedy.PEER_CERTIFICATE);
  }
}
