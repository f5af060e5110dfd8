package io.lodestone.migrate.members;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.run.MigrationContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Probes a real cluster. The source's connection has the endpoints of old and new members. */
@NullMarked
record RemoteMemberProbes(MigrationContext migration) implements MemberProbes {
  @Override
  public List<PreflightCheck> preflight() throws IOException, InterruptedException {
    return new MemberReplacementChecks(migration.options()).run();
  }

  @Override
  public List<PreflightCheck> alarms() {
    return MemberReplacementChecks.alarms(migration.source());
  }

  @Override
  public boolean isRunning(Endpoint member) {
    return migration.source().isRunning(member);
  }

  /** Users are replicated to every member, but only its own flags demand a certificate. */
  @Override
  public boolean admitsStrangers(Endpoint member) {
    ClientOptions source = migration.options().source();
    return Strangers.showsCertificate(source)
        && !RaftIndexes.issuesTokens(migration.source())
        && Strangers.gainAccess(
            source, migration.options().destination().withEndpoints(List.of(member)));
  }

  @Override
  public Optional<ComparisonResult> compare(Endpoint leader, Endpoint member, long revision)
      throws IOException, InterruptedException {
    return ClusterComparison.ofMembers(
            migration.source(), leader, member, migration.directory().fresh("work"))
        .keysWithoutHalting(revision, Long.MAX_VALUE);
  }

  @Override
  public ClientWatch watchRenewals(String side, ClientOptions members) {
    return MemberClients.watch(side, members, migration.source());
  }
}
