package io.lodestone.cli.migrate;

import io.lodestone.cli.option.ClusterChoice;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.SettingsFile;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options for the connection to the destination cluster, to which a source cluster is moved or
 * with which it is compared. If an option is not given, the source's value is used.
 */
final class DestinationOptions implements SettingsFile.Section {
  @Option(
      names = "--to-endpoints",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "HOST:PORT",
      description = "client addresses of every member of the destination, comma-separated")
  private List<String> endpoints = List.of();

  @Option(
      names = "--to-cacert",
      paramLabel = "FILE",
      description = "the destination's CA; default: the source's --cacert")
  private Optional<Path> caFile = Optional.empty();

  @Option(
      names = "--to-cert",
      paramLabel = "FILE",
      description = "the client certificate for the destination; default: --cert")
  private Optional<Path> certificateFile = Optional.empty();

  @Option(names = "--to-key", paramLabel = "FILE", description = "its private key; default: --key")
  private Optional<Path> keyFile = Optional.empty();

  @Mixin private final DestinationLoginOptions login = new DestinationLoginOptions();

  private ClusterAccess inFile = ClusterAccess.NONE;

  @Override
  public void read(SettingsGroup file) {
    inFile =
        new ClusterAccess(
            ClusterAccess.readEndpoints(file, "to-endpoints"),
            ClusterAccess.Tls.of(
                file.value("to-cacert", FilePaths::parse),
                file.value("to-cert", FilePaths::parse),
                file.value("to-key", FilePaths::parse)),
            ClusterLogin.NONE,
            Optional.empty());
  }

  /** Returns what the options and the command's own file say. */
  ClusterAccess given() {
    return new ClusterAccess(
            endpoints,
            ClusterAccess.Tls.of(caFile, certificateFile, keyFile),
            login.given(),
            Optional.empty())
        .or(inFile);
  }

  /** Completes a destination's access from its source's. */
  static ClientOptions toClientOptions(ClusterAccess own, ClusterChoice source) {
    if (own.endpoints().isEmpty()) {
      throw new InvalidConfigException(
          "Missing required option: '--to-endpoints=HOST:PORT'",
          "give it, or the file that 'lodestone migrate init' has written, with --config");
    }
    return DestinationLoginOptions.apply(
        own.login(), source.toClientOptions("--to-endpoints", own.endpoints(), own.tls()));
  }
}
