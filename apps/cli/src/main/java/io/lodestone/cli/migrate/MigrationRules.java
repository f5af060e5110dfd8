package io.lodestone.cli.migrate;

import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationSettings;
import io.lodestone.settings.InvalidConfigException;
import java.util.stream.Stream;

/** Refuses settings of a migration that do not fit together. Stateless. */
final class MigrationRules {
  private MigrationRules() {}

  /** Fails with a usage error that names the options. */
  static void check(MigrateOptions options) {
    MigrationSettings values = options.values;
    boolean hasDataDir = options.dataDir.isPresent();
    boolean hasHosts = !options.hosts.isEmpty();
    FenceKind fence = options.values.fence();
    refuseIf(
        Stream.of(hasDataDir, options.storeDir.isPresent(), values.toRunning(), values.byMembers())
                .filter(is -> is)
                .count()
            != 1,
        "a migration needs one destination: --to-data-dir, --to-store-dir, --to-running or --by-members");
    refuseIf(
        fence == FenceKind.HOOK
            && (values.hooks().fence().isEmpty() || values.hooks().unfence().isEmpty()),
        "--fence hook needs --fence-command and --unfence-command");
    refuseIf(
        (values.byLog() || (hasHosts && !values.byMembers())) && (!hasDataDir || values.lateSeed()),
        "--by-log and --hosts need --to-data-dir, and cannot be used with --late-seed");
    refuseIf(
        options.changesMachines() && options.sourceHosts.isEmpty(),
        (values.byMembers() ? "--by-members" : "--installation")
            + " with --hosts needs the old members' machines in --source-hosts");
    refuseIf(
        hasHosts && (values.hooks().start().isPresent() || values.hooks().stop().isPresent()),
        "--hosts cannot be used with --start-command or --stop-command");
    refuseIf(
        values.lateSeed() && (values.toRunning() || values.byMembers()),
        "--late-seed needs --to-data-dir or --to-store-dir");
    refuseIf(
        values.lateSeed() && fence == FenceKind.AUTH,
        "--late-seed copies users and roles, so it needs a fence that does not change them");
    refuseIf(
        hasDataDir && options.initialCluster.isEmpty(),
        "--to-data-dir needs the new members: --to-initial-cluster m1=http://10.0.0.1:2380,m2=...");
    requireOneForEachMember(options);
    refuseIf(
        options.proxies.isEmpty() != options.proxyTokenFile.isEmpty(),
        "--proxies and --proxy-token-file must be used together");
  }

  private static void requireOneForEachMember(MigrateOptions options) {
    int members = options.members().size();
    int endpoints = options.destination.given().endpoints().size();
    int hosts = options.hosts.size();
    refuseIf(
        options.values.byMembers() && members != endpoints,
        "--by-members needs the new members in --to-initial-cluster, and one endpoint for each in --to-endpoints, in the same order");
    refuseIf(
        options.changesMachines() && members != endpoints,
        "--to-endpoints needs one endpoint for each member of --to-initial-cluster");
    refuseIf(
        hosts > 0 && hosts != members,
        "--hosts needs one host for each member of --to-initial-cluster, in the same order");
  }

  private static void refuseIf(boolean wrong, String message) {
    if (wrong) {
      throw new InvalidConfigException(
          message, "run 'lodestone migrate run --help' for options and examples");
    }
  }
}
