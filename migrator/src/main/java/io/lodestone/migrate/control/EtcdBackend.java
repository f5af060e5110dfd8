package io.lodestone.migrate.control;

import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.PeerFiles;
import io.lodestone.migrate.cluster.RemoteCluster;
import io.lodestone.migrate.cluster.SharedHistory;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.migrate.fence.Fences;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.TransferMethod;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The connections to the real clusters of a migration. */
final class EtcdBackend implements Backend {
  private final EtcdConnection sourceConnection;
  private final EtcdConnection destinationConnection;
  private final Cluster source;
  private final Cluster destination;
  private final Fence fence;
  private final boolean sharedWithNewMembers;

  private EtcdBackend(
      MigrationOptions options, HookRunner hooks, EtcdConnection from, EtcdConnection to) {
    this.sourceConnection = from;
    this.sharedWithNewMembers =
        options.machines().isPresent() && options.settings().method() == MigrationMethod.BY_MEMBERS;
    this.destinationConnection = to;
    this.source = new RemoteCluster(from, PeerFiles.ofSource(options));
    this.destination = new RemoteCluster(to, PeerFiles.ofDestination(options));
    this.fence = Fences.of(options, from, hooks);
  }

  /** Reads the TLS files, but does not connect yet. */
  public static EtcdBackend open(MigrationOptions options, HookRunner hooks) {
    EtcdConnection source = TransferMethods.connectToSource(options);
    try {
      return new EtcdBackend(options, hooks, source, EtcdConnection.open(options.destination()));
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  @Override
  public Cluster source() {
    return source;
  }

  @Override
  public Cluster destination() {
    return destination;
  }

  @Override
  public Fence fence() {
    return fence;
  }

  @Override
  public boolean shareHistory(long revision) throws InterruptedException {
    return new SharedHistory(sourceConnection, destinationConnection).reaches(revision);
  }

  @Override
  public Optional<String> lastError() {
    // A new member that does not run yet is no reason for a wait.
    return sourceConnection
        .lastFailure()
        .filter(any -> !sharedWithNewMembers)
        .map(failure -> String.valueOf(failure.getMessage()));
  }

  @Override
  public List<PreflightCheck> plan(MigrationOptions options)
      throws IOException, InterruptedException {
    return TransferMethods.plan(options, sourceConnection, destinationConnection);
  }

  @Override
  public TransferMethod method(RunContext run, boolean cutoverAtOnce) {
    return TransferMethods.choose(
        new MigrationContext(run, sourceConnection, destinationConnection, cutoverAtOnce));
  }

  @Override
  public void close() {
    sourceConnection.close();
    destinationConnection.close();
  }
}
