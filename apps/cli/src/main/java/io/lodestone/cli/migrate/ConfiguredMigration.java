package io.lodestone.cli.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.cli.option.ClusterChoice;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.ClusterSide;
import io.lodestone.client.TlsOptions;
import io.lodestone.metrics.MetricsServer;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.ProxyFleet;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.metrics.MigrationPages;
import io.lodestone.migrate.plan.MethodChoice;
import io.lodestone.relocation.Hosts;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.LayoutFinder;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.UnsupportedPlatformException;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** Turns the settings of a migration into its job, or into the draft of its file. */
@NullMarked
final class ConfiguredMigration {
  private final MigrateOptions options;
  private final ClusterChoice source;

  private final Optional<Path> commandFile;

  /**
   * @param commandFile the file that names the user's commands, which run in its folder
   */
  ConfiguredMigration(MigrateOptions options, AccessResolver access, Optional<Path> commandFile) {
    this.commandFile = commandFile;
    this.options = options;
    this.source = new ClusterChoice(options.source.given(), access);
  }

  ClientOptions source() {
    return source.toClientOptions().forSide(ClusterSide.SOURCE);
  }

  ClientOptions destination() {
    return DestinationOptions.toClientOptions(options.destination.given(), source);
  }

  /** Fails with a usage error if the settings do not fit together. */
  MigrationBuilder builder() {
    ClientOptions to = destination();
    MigrationRules.check(options);
    MigrationBuilder migration =
        new MigrationBuilder(source(), to, options.values)
            .directory(options.directory.path())
            .accept(options.consent());
    commandFile
        .map(file -> DurableFiles.parent(file.toAbsolutePath()))
        .ifPresent(migration::commandDirectory);
    applyMethod(migration, to.tls());
    new MigrationHosts(options).applyTo(migration, source(), to);
    options.dataDir.ifPresent(parent -> migration.toDataDir(parent, options.cluster()));
    options.storeDir.ifPresent(migration::toStoreDir);
    options
        .proxyTokenFile
        .map(
            file ->
                new ProxyFleet(
                    source.toClientOptions("--proxies", options.proxies, ClusterAccess.Tls.NONE),
                    TextFile.secret(file, file.toString())))
        .ifPresent(migration::proxies);
    return migration;
  }

  private void applyMethod(MigrationBuilder migration, TlsOptions ofClients) {
    ClusterAccess.Tls peers = options.peerTls();
    if (options.values.byLog() || peers.isSet()) {
      migration.peerTls(
          peers
              .or(
                  ClusterAccess.Tls.of(
                      ofClients.caFile(), ofClients.certificateFile(), ofClients.keyFile()))
              .toOptions());
    }
    if (options.values.byMembers()) {
      migration.byMembers(options.members());
    }
  }

  /** Serves the migration's metrics if that is requested. */
  Optional<MetricsServer> openMetricsPort() {
    return options.listen.map(
        at ->
            MigrationPages.serve(
                at.getHostString(),
                at.getPort(),
                "--listen",
                new MigrationDirectory(options.directory.path())));
  }

  /**
   * Returns the data directories that the migration writes, unless it delivers them to the hosts
   * itself.
   */
  List<Path> seedDirectories() {
    if (!options.hosts.isEmpty()) {
      return List.of();
    }
    return options
        .dataDir
        .map(
            parent ->
                options.members().stream().map(member -> parent.resolve(member.name())).toList())
        .orElse(options.storeDir.stream().toList());
  }

  /** Inspects both sides, and drafts the settings. With only the new hosts, it finds all else. */
  MigrationDraft draft(CommandSpec command, Path folder) throws IOException, InterruptedException {
    if (!options.destination.given().endpoints().isEmpty() && !options.changesMachines()) {
      return new MigrationDraft(
          command, withSource(source(), source.access().login()), chooseMethod(), folder);
    }
    if (options.hosts.isEmpty()) {
      throw new InvalidConfigException(
          "name the new machines with --hosts, or the destination with --to-endpoints",
          "run 'lodestone migrate run --help' for options and examples");
    }
    ClusterAccess member =
        source.namesEndpoints() ? source.access() : source.accessFor(localMember());
    try (Hosts hosts = new MigrationHosts(options).connect()) {
      LayoutFinder finder =
          new LayoutFinder(
              source.toClientOptions(member).forSide(ClusterSide.SOURCE),
              options.installation,
              hosts);
      Layout layout = finder.find(options.sourceHosts, options.hosts);
      return new MigrationDraft(
          command,
          withSource(layout.source(), member.login()),
          layout,
          finder.defaults(layout, folder));
    }
  }

  /**
   * Includes what variables and saved settings have supplied, since the next shell may not have
   * them.
   */
  private Map<String, Object> withSource(ClientOptions found, ClusterLogin login) {
    ClusterAccess access = ClusterAccess.of(found);
    return options.toSettings(
        new ClusterAccess(
            access.endpoints(), access.tls(), login, options.source.given().callTimeout()));
  }

  private ClientOptions localMember() throws IOException, InterruptedException {
    try {
      return LocalCluster.find(Machine.local(), options.installation).member();
    } catch (UnsupportedPlatformException e) {
      throw new InvalidConfigException(String.valueOf(e.getMessage()), e.hint(), e);
    } catch (LodestoneException e) {
      if (e.remedies().contains(RecoveryRemedy.NAME_INSTALLATION)) {
        throw e;
      }
      throw new InvalidConfigException(
          String.valueOf(e.getMessage()),
          "run this as root on a member's machine, or give --endpoints and its TLS options",
          e);
    }
  }

  private MethodChoice chooseMethod() throws IOException, InterruptedException {
    boolean allowsLateSeed = options.values.fence() != FenceKind.AUTH && options.hosts.isEmpty();
    MethodChoice choice = MethodChoice.inspect(source(), destination(), options.members());
    return allowsLateSeed ? choice : choice.withoutLateSeed();
  }
}
