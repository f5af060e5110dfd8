package io.lodestone.cli.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.Outcome;
import io.lodestone.backup.AgentListener;
import io.lodestone.backup.Backup;
import io.lodestone.backup.BackupReport;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.NoEncryptionOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.archive.BackupDestination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that {@code backup run} and {@code backup snapshot} share. Also runs the {@link
 * Backup} that they describe.
 */
final class BackupOptions implements AccessOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final NoEncryptionOption plain = new NoEncryptionOption();

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for a snapshot and for buffered changes; default: the"
              + " system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description =
          "back up only the keys with prefix P, which needs no access to other keys;"
              + " 'restore keys' can restore them, but they are not enough to restore a cluster")
  private Optional<ByteString> prefix = Optional.empty();

  @Option(
      names = "--keep-files",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "auto|PATH",
      description =
          "also back up these local files, encrypted, for 'lodestone recover'; auto"
              + " selects the certificates, tokens and settings of kubeadm, k3s, RKE2, k0s and"
              + " etcd's systemd unit. Requires --keyset")
  private List<String> files = List.of();

  @Option(
      names = "--agent-id",
      paramLabel = "ID",
      description = "the name that identifies this agent to others; default: the host name")
  private Optional<String> agentId = Optional.empty();

  @Option(
      names = "--take-over",
      description =
          "take over from an agent that appears to be alive; that agent stops at its next write")
  private boolean takeOver;

  @Option(
      names = "--same-cluster",
      description =
          "confirm that the backup with this cluster's id is its own, if it was refused"
              + " because both its data and its name or endpoints have changed")
  private boolean sameCluster;

  @Option(
      names = "--no-compare-snapshots",
      description =
          "do not compare a new snapshot with the existing backup, which avoids reading"
              + " that backup")
  private boolean uncompared;

  /**
   * @param ofCommand adds the options of the command to the shared ones
   */
  Ending run(UnaryOperator<Backup> ofCommand) throws IOException, InterruptedException {
    if (prefix.filter(ByteString::isEmpty).isPresent()) {
      throw new ParameterException(
          command.commandLine(), "an empty --prefix means all keys: omit it");
    }
    ClientOptions source = cluster.toClientOptions();
    BackupDestination destination = repository.toWrite(plain);
    try (ProgressDisplay progress = ProgressDisplay.of("captured", " rows", 1)) {
      AgentListener listener =
          new AgentListener() {
            @Override
            public void captured(long records) {
              progress.at(records);
            }
          };
      Backup backup = ofCommand.apply(Backup.of(source, destination).listener(listener));
      prefix.ifPresent(backup::prefix);
      files.stream()
          .map(FileSelection::parse)
          .reduce(FileSelection::and)
          .ifPresent(backup::keepFiles);
      spoolDirectory.ifPresent(backup::spoolDirectory);
      agentId.ifPresent(backup::agentId);
      if (uncompared) {
        backup.withoutSnapshotComparison();
      }
      ConfiguredCluster connected = ConfiguredCluster.here(Optional.empty(), source.endpoints());
      repository
          .cluster()
          .filter(connected::matches)
          .flatMap(ConfiguredCluster::name)
          .ifPresent(backup::named);
      if (sameCluster) {
        backup.sameCluster();
      }
      if (takeOver) {
        backup.takeOver();
      }
      Program.of(command).shutdown().onStop(backup::stop);
      return Runner.of(command)
          .accepting(repository.consent(plain))
          .run(backup, (plan, outcome) -> print(outcome));
    }
  }

  private void print(Outcome<BackupReport> outcome) {
    BackupReport report = outcome.result();
    output.print(
        new Report()
            .detail("lineage", report.lineage())
            .count("resumedAt", report.resumedAt())
            .fact("durableRevision", report.durable())
            .fact("records", report.records())
            .fact("bytes", new Report.Size(report.bytes()))
            .fact("bases", report.bases())
            .fact("seconds", report.elapsed().toMillis() / 1000.0)
            .shortfalls(outcome.shortfalls()));
  }

  @Override
  public void complete(AccessResolver access) {
    if (prefix.isEmpty() && access.appliesTo(cluster.given())) {
      prefix = access.cluster().flatMap(ClusterValues::prefix);
    }
  }
}
