package io.lodestone.cli.migrate;

import io.lodestone.cli.output.Report;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.directory.MigrationActivity;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Adds to {@code migrate status} what the running process waits for, and which clients remain. */
@NullMarked
final class ActivityFacts {
  private ActivityFacts() {}

  static void add(Report report, Optional<MigrationActivity> activity) {
    report.fact("running", activity.isPresent());
    activity.ifPresent(now -> report.fact("waitingFor", now.waitingFor()));
    activity
        .flatMap(MigrationActivity::rollback)
        .ifPresent(
            forecast -> {
              report.fact("exactRollbackIsPossible", forecast.obstacle().isEmpty());
              if (forecast.obstacle().isEmpty()) {
                report.fact("rollbackEstimateMillis", forecast.waitMillis());
              }
            });
    activity.flatMap(MigrationActivity::clients).ifPresent(clients -> addClients(report, clients));
  }

  private static void addClients(Report report, RemainingClients clients) {
    report
        .fact("clientsHaveMoved", clients.haveLeft())
        .fact("remainingLeases", clients.renewedLeases());
    clients
        .traffic()
        .ifPresent(
            traffic ->
                report
                    .fact("remainingWatchers", traffic.watchers())
                    .fact("remainingRequestsPerSecond", traffic.requestsPerSecond())
                    .fact("refusedWritesPerSecond", traffic.refusedWritesPerSecond()));
    for (String program :
        clients.connections().map(RemainingClients.Connections::programs).orElse(List.of())) {
      report.row("connectedClients", "client", program, "side", clients.side());
    }
    clients
        .connections()
        .flatMap(RemainingClients.Connections::error)
        .ifPresent(reason -> report.fact("connectedClientsError", reason));
    for (RemainingClients.RenewedLease lease : clients.leases()) {
      report.row(
          "renewedLeases",
          "lease",
          lease.id(),
          "side",
          clients.side(),
          "ttlSeconds",
          lease.ttlSeconds(),
          "keys",
          String.join(", ", lease.keys()));
    }
  }
}
