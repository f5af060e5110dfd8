package io.lodestone.cli.migrate;

import com.google.protobuf.ByteString;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.SettingsFileOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.migrate.v2.V2Mapping;
import io.lodestone.migrate.v2.V2Migration;
import io.lodestone.migrate.v2.V2Report;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code migrate v2}, which copies keys of etcd's v2 API into v3. */
@Command(
    name = "v2",
    mixinStandardHelpOptions = true,
    description = {
      "Copies keys from etcd's v2 API to v3.",
      "The source must be etcd 3.5 or older, started with --enable-v2. The v2 key /a/b"
          + " becomes --to-prefix followed by /a/b, and",
      "its remaining TTL, or that of its directory, becomes a lease.",
      "Stop all writers first; the command reports at the end if it saw a write."
          + " Hidden nodes (_name) are copied only",
      "if --path names them."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate v2 --from http://10.0.0.1:2379 --endpoints 10.0.1.1:2379",
      "  lodestone migrate v2 --from http://10.0.0.1:2379 --path /config --to-prefix /v2 --endpoints 10.0.1.1:2379"
    })
public final class MigrateV2Command implements Callable<Ending> {
  @Option(
      names = "--from",
      required = true,
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "client URLs of members that serve v2, comma-separated; the first that responds"
              + " is used. Without http:// or https://, TLS is used if a TLS option is given")
  private List<String> members = List.of();

  @Option(
      names = "--from-cacert",
      paramLabel = "FILE",
      description = "their CA; default: the JVM's CAs with https://, else --cacert")
  private Optional<Path> caFile = Optional.empty();

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      description = "the client certificate for them; default: none with https://, else --cert")
  private Optional<Path> certificateFile = Optional.empty();

  @Option(names = "--from-key", paramLabel = "FILE", description = "its private key")
  private Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--path",
      paramLabel = "DIR",
      defaultValue = "",
      description = "copy only this directory, for example /config; default: everything")
  private String path = "";

  @Option(
      names = "--to-prefix",
      paramLabel = "P",
      description = "the prefix to add to each path in v3; default: none")
  private ByteString prefix = ByteString.EMPTY;

  @Option(
      names = "--keep-directories",
      description = "copy each directory as an empty key that ends with a slash")
  private boolean keepDirectories;

  @Option(
      names = "--again",
      description =
          "allow existing keys under the prefix: update them to match v2, and delete those"
              + " that v2 does not have")
  private boolean again;

  @Mixin private final ClusterOptions destination = new ClusterOptions();
  @Mixin private final DestinationLoginOptions login = new DestinationLoginOptions();
  @Spec private CommandSpec command;
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin
  @SuppressWarnings("UnusedVariable") // it sets the other options
  private final SettingsFileOption config = new SettingsFileOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    ClientOptions source =
        destination
            .choice()
            .toClientOptions(
                "--from", members, ClusterAccess.Tls.of(caFile, certificateFile, keyFile));
    List<URI> urls =
        source.endpoints().stream().map(member -> URI.create(member.toString())).toList();
    // A complete URL has never taken the destination's files.
    TlsOptions tls =
        members.stream().allMatch(member -> member.contains("://"))
            ? new TlsOptions(caFile, certificateFile, keyFile, Optional.empty(), false)
            : source.tls();
    try (EtcdConnection cluster =
        EtcdConnection.open(login.applyTo(destination.toClientOptions()))) {
      V2Migration migration =
          new V2Migration(urls, tls, cluster, new V2Mapping(directory(), prefix, keepDirectories));
      return Runner.of(command)
          .accepting(accept.consent())
          .run(
              migration.operation(again),
              (plan, outcome) -> output.print(report(outcome.result())));
    }
  }

  private static Report report(V2Report report) {
    return new Report()
        .fact("keys", report.keys())
        .fact("directories", report.directories())
        .fact("written", report.written())
        .fact("deleted", report.deleted())
        .fact("leases", report.leases())
        .fact("v2Index", report.index());
  }

  /** The directory with a slash before it and none after it. */
  private String directory() {
    String bare = path.strip().replaceAll("^/+|/+$", "");
    return bare.isEmpty() ? "" : "/" + bare;
  }
}
