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
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.ProxyFleet;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.metrics.MigrationPages;
import io.lodestone.migrate.plan.MethodChoice;
import io.lodestone.relocation.Hosts;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.LayoutFinder;
import io.lodestone.relocation.MigrationSpec;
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
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** Turns the settings of a migration into its job, or into the draft of its file. */
@NullMarked
final class ConfiguredMigration {
  private final MigrationSpec spec;
  private final ClusterChoice source;

  private final Optional<Path> commandFile;

  /**
   * @param commandFile the file that names the user's commands, which run in its folder
   */
  ConfiguredMigration(MigrationSpec spec, AccessResolver access, Optional<Path> commandFile) {
    this.commandFile = commandFile;
    this.spec = spec;
    this.source = new ClusterChoice(spec.source(), access);
  }

  MigrationSpec spec() {
    return spec;
  }

  ClientOptions source() {
    return source.toClientOptions().forSide(ClusterSide.SOURCE);
  }

  ClientOptions destination() {
    return DestinationOptions.toClientOptions(spec.destination().access(), source);
  }

  /** Fails with a usage error if the settings do not fit together. */
  MigrationBuilder builder() {
    ClientOptions to = destination();
    spec.check();
    MigrationSpec.Cutover cutover = spec.cutover();
    MigrationBuilder migration =
        Migration.builder(source(), to)
            .directory(spec.run().directoryOrDefault())
            .fence(cutover.fenceKind())
            .hooks(spec.hooks())
            .accept(spec.run().accept())
            .timeout(spec.run().timeoutOrDefault());
    spec.run().pollInterval().ifPresent(migration::pollInterval);
    cutover.leaseGrace().ifPresent(migration::leaseGrace);
    commandFile
        .map(file -> DurableFiles.parent(file.toAbsolutePath()))
        .ifPresent(migration::commandDirectory);
    applyMethod(migration, to.tls());
    new MigrationHosts(spec).applyTo(migration, source(), to);
    applyDestination(migration);
    if (cutover.keepRollback().orElse(false)) {
      migration.keepRollback();
    }
    cutover
        .proxyTokenFile()
        .map(
            file ->
                new ProxyFleet(
                    source.toClientOptions("--proxies", cutover.proxies(), ClusterAccess.Tls.NONE),
                    TextFile.secret(file, file.toString())))
        .ifPresent(migration::proxies);
    return migration;
  }

  private void applyMethod(MigrationBuilder migration, TlsOptions ofClients) {
    MigrationSpec.Method method = spec.method();
    method.hash().ifPresent(migration::hashTiming);
    if (method.byLog()) {
      migration.byLog();
    }
    ClusterAccess.Tls peers = spec.destination().peerTls();
    if (method.byLog() || peers.isSet()) {
      migration.peerTls(
          peers
              .or(
                  ClusterAccess.Tls.of(
                      ofClients.caFile(), ofClients.certificateFile(), ofClients.keyFile()))
              .toOptions());
    }
    if (method.byMembers()) {
      migration.byMembers(spec.destination().members());
    }
    if (method.copyUsers().orElse(false)) {
      migration.copyUsers();
    } else if (method.copyUsers().isPresent()) {
      migration.keepUsers();
    }
  }

  private void applyDestination(MigrationBuilder migration) {
    spec.destination()
        .dataDir()
        .ifPresent(parent -> migration.toDataDir(parent, spec.destination().cluster()));
    spec.destination().storeDir().ifPresent(migration::toStoreDir);
    if (spec.method().toRunning()) {
      migration.toRunning();
    }
    if (spec.method().lateSeed()) {
      migration.lateSeed();
    }
  }

  /** Serves the migration's metrics if that is requested. */
  Optional<MetricsServer> openMetricsPort() {
    return spec.run()
        .listen()
        .map(
            at ->
                MigrationPages.serve(
                    at.getHostString(),
                    at.getPort(),
                    "--listen",
                    new MigrationDirectory(spec.run().directoryOrDefault())));
  }

  /**
   * Returns the data directories that the migration writes, unless it delivers them to the hosts
   * itself.
   */
  List<Path> seedDirectories() {
    MigrationSpec.Destination destination = spec.destination();
    if (!spec.machines().hosts().isEmpty()) {
      return List.of();
    }
    return destination
        .dataDir()
        .map(
            parent ->
                spec.destination().members().stream()
                    .map(member -> parent.resolve(member.name()))
                    .toList())
        .orElse(destination.storeDir().stream().toList());
  }

  /** Inspects both sides, and drafts the settings. With only the new hosts, it finds all else. */
  MigrationDraft draft(CommandSpec command, Path folder) throws IOException, InterruptedException {
    if (!spec.destination().access().endpoints().isEmpty() && !spec.changesMachines()) {
      return new MigrationDraft(
          command, withSource(source(), source.access().login()), chooseMethod(), folder);
    }
    MigrationSpec.Machines machines = spec.machines();
    if (machines.hosts().isEmpty()) {
      throw new InvalidConfigException(
          "name the new machines with --hosts, or the destination with --to-endpoints",
          "run 'lodestone migrate run --help' for options and examples");
    }
    ClusterAccess member =
        source.namesEndpoints() ? source.access() : source.accessFor(localMember());
    try (Hosts hosts = new MigrationHosts(spec).connect()) {
      LayoutFinder finder =
          new LayoutFinder(
              source.toClientOptions(member).forSide(ClusterSide.SOURCE),
              machines.installation(),
              hosts);
      Layout layout = finder.find(machines.sourceHosts(), machines.hosts());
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
  private MigrationSpec withSource(ClientOptions found, ClusterLogin login) {
    ClusterAccess access = ClusterAccess.of(found);
    return spec.withSource(
        new ClusterAccess(access.endpoints(), access.tls(), login, spec.source().callTimeout()));
  }

  private ClientOptions localMember() throws IOException, InterruptedException {
    try {
      return LocalCluster.find(Machine.local(), spec.machines().installation()).member();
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
    boolean allowsLateSeed =
        spec.cutover().fenceKind() != FenceKind.AUTH && spec.machines().hosts().isEmpty();
    MethodChoice choice =
        MethodChoice.inspect(source(), destination(), spec.destination().members());
    return allowsLateSeed ? choice : choice.withoutLateSeed();
  }
}
