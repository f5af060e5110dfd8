package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.CompressionOption;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.NoEncryptionOption;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.RepositoryCopy;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.restore.access.MachineKeysets;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code backup copy}, which copies the backups of a repository to a second one. */
@Command(
    name = "copy",
    mixinStandardHelpOptions = true,
    description = {
      "Copies a repository, or brings an earlier copy up to date.",
      "Each object is verified before it is stored, and objects that the copy already"
          + " has are skipped. If",
      "interrupted, the copy is restorable up to its last entry, and the next run"
          + " resumes there. An agent may keep",
      "writing to the original, but nothing else may write to the copy (exit code 4)."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone backup copy --from s3://backups/prod --to file:/mnt/elsewhere/prod   # from cron")
public final class BackupCopyCommand implements Callable<Ending>, AccessOptions {
  @Spec private CommandSpec command;

  @Option(
      names = {"--from", "--repository"},
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = "the repository to copy")
  private Optional<String> given = Optional.empty();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = "the address of the copy; credentials are looked up as for the original")
  private String to = "";

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "objects to copy in parallel, up to 32; more than 6 need a larger heap, by"
              + " LODESTONE_JAVA_OPTS=-Xmx512m; default: 4")
  private int parallel;

  @Option(
      names = "--all",
      description =
          "copy all lineages; default: those of the cluster that --lineage selects, or of"
              + " the only cluster")
  private boolean all;

  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final NoEncryptionOption plain = new NoEncryptionOption();
  @Mixin private final CompressionOption compression = new CompressionOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    ResolvedRepository from = CommandAccess.requireRepository(command);
    if (parallel < 1 || parallel > RepositoryCopySettings.MAX_PARALLEL) {
      throw new ParameterException(
          command.commandLine(),
          "--parallel "
              + parallel
              + " is not between 1 and "
              + RepositoryCopySettings.MAX_PARALLEL);
    }
    ContentCipher cipher = keyset.cipher();
    try (Repository source =
            RepositoryOrSnapshot.at(asOf.applyTo(from))
                .withKeyset(cipher)
                .open()
                .warningTo(RepositoryOption.warningsOf(command));
        ObjectStore store = RepositoryOrSnapshot.at(to).openStore();
        ProgressDisplay progress = ProgressDisplay.of("copied", " MiB", 1 << 20)) {
      RepositoryCopySettings settings =
          new RepositoryCopySettings(
              WriterIdentity.here("copy of " + from.address()),
              parallel,
              compression.applyTo(WriterSettings.DEFAULT),
              progress::at);
      EncryptionRule rule =
          MachineKeysets.find(Program.of(command).settingsLocation(), from).rule();
      return Runner.of(command)
          .accepting(plain.consent())
          .run(
              new RepositoryCopy(source, chosen(source), store, to, rule, settings),
              (plan, outcome) -> print(outcome));
    }
  }

  private void print(Outcome<RepositoryCopy.Result> outcome) {
    Report report = new Report().list("lineages");
    outcome
        .result()
        .copied()
        .forEach(
            (copied, done) ->
                report.row(
                    "lineages",
                    "lineage",
                    copied,
                    "entries",
                    done.entries(),
                    "objects",
                    done.objects(),
                    "bytes",
                    new Report.Size(done.bytes()),
                    "alreadyThere",
                    done.present(),
                    "lastSeq",
                    done.lastSeq(),
                    "revision",
                    done.revision()));
    output.print(report.shortfalls(outcome.shortfalls()));
  }

  /** All lineages of a cluster and of its predecessors, the older ones first. */
  private List<Lineage> chosen(Repository source) throws IOException {
    if (all) {
      return source.lineages();
    }
    return lineage.in(source).ofCluster(lineage.choose(source).clusterId()).lineages();
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    return RepositoryRequest.required(given);
  }
}
