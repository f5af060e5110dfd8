package io.lodestone.cli.migrate;

import com.google.protobuf.ByteString;
import io.lodestone.cli.option.ClusterChoice;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSide;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.compare.KubernetesObjectComparison;
import io.lodestone.compare.KubernetesObjectComparison.Line;
import io.lodestone.compare.MemberHash;
import io.lodestone.compare.ValueComparison;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.migrate.run.WaitNotice;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code migrate verify}, which compares two running clusters. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Compares any two running clusters at one revision.",
      "Compares leases, users, roles, and the HashKV of every member on both sides. If"
          + " the hashes differ, it reads a",
      "snapshot of each side to find the differing keys. Exits with 3 if the clusters"
          + " differ. An etcd member blocks writes while it",
      "computes its HashKV, for about two seconds per GiB."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate verify --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379",
      "  lodestone migrate verify --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 \\",
      "      --sample 10000 --kubernetes"
    })
public final class MigrateVerifyCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final DestinationOptions destination = new DestinationOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin private final MigrationFileOption config = new MigrationFileOption();

  @Option(
      names = "--revision",
      paramLabel = "R",
      converter = Converters.Positive.class,
      description =
          "compare at this revision; default: the newest, and a side that is stuck at an"
              + " earlier one counts as different")
  private Optional<Long> revision = Optional.empty();

  @ArgGroup private Values values = new Values();

  @Option(
      names = "--kubernetes",
      description =
          "also count Kubernetes objects by type and namespace, with the newest"
              + " resourceVersion of each")
  private boolean kubernetes;

  /** Selects the keys whose values are compared. */
  static final class Values {
    @Option(
        names = "--values",
        description = "also read all keys from both sides, and compare them byte for byte")
    private boolean all;

    @Option(
        names = "--sample",
        paramLabel = "N",
        converter = Converters.Positive.class,
        description = "compare a random sample of about N keys byte for byte")
    private Optional<Long> sample = Optional.empty();

    Optional<ValueComparison.Result> compare(ValueComparison comparison, long revision)
        throws InterruptedException {
      if (all) {
        return Optional.of(comparison.all(revision));
      }
      if (sample.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(comparison.sample(revision, sample.get(), new SecureRandom()));
    }
  }

  @Override
  public Ending call() throws IOException, InterruptedException {
    config.find(Optional.empty()).ifPresent(file -> MigrationFileOption.read(file, command));
    ClusterChoice choice = new ClusterChoice(source.given(), Program.of(command).access());
    ClientOptions to = DestinationOptions.toClientOptions(destination.given(), choice);
    try (ScratchDirectory work = ScratchDirectory.create("verify");
        EtcdConnection theirs =
            EtcdConnection.open(choice.toClientOptions().forSide(ClusterSide.SOURCE));
        EtcdConnection ours = EtcdConnection.open(to)) {
      WaitNotice notice = WaitNotice.start("the comparison of the clusters", theirs, ours);
      try (notice) {
        return compare(theirs, ours, work.path());
      }
    }
  }

  private Ending compare(EtcdConnection theirs, EtcdConnection ours, Path work)
      throws IOException, InterruptedException {
    ClusterComparison comparison = new ClusterComparison(theirs, ours, work);
    ComparisonResult finding =
        revision.isPresent() ? comparison.everythingAt(revision.get()) : comparison.everything();
    long at = finding.revision();
    Optional<ValueComparison.Result> read = values.compare(new ValueComparison(theirs, ours), at);
    List<Line> objects =
        kubernetes
            ? new KubernetesObjectComparison(
                    theirs, ours, new StorageCodec(EncryptionConfiguration.NONE)::typeAndNamespace)
                .at(at)
            : List.of();
    boolean equal =
        finding.equal()
            && read.stream().allMatch(result -> result.differing().isEmpty())
            && objects.stream().allMatch(Line::equal);
    Report report = report(finding, equal);
    read.ifPresent(result -> add(result, report));
    if (kubernetes) {
      add(objects, report);
    }
    output.print(report);
    return Ending.ofCheck(equal);
  }

  private static Report report(ComparisonResult finding, boolean equal) {
    Report report =
        new Report()
            .fact("equal", equal)
            .fact("proof", finding.proof())
            .fact("revision", finding.revision())
            .fact("compactRevision", finding.compactRevision())
            .list("members")
            .list("differingKeys")
            .list("differencesBeside");
    for (MemberHash member : finding.hashes()) {
      report.row(
          "members",
          "side",
          member.side(),
          "member",
          member.member(),
          "hash",
          member.hash(),
          "compactRevision",
          member.compactRevision());
    }
    for (ByteString key : finding.keys()) {
      report.row("differingKeys", "key", key);
    }
    finding.nonKeyDifferences().forEach(what -> report.row("differencesBeside", "what", what));
    return report;
  }

  private static void add(ValueComparison.Result values, Report report) {
    report.fact("valuesCompared", values.compared()).list("differingValues");
    values.differing().forEach(key -> report.row("differingValues", "key", key));
  }

  private static void add(List<Line> objects, Report report) {
    report.list("objects");
    for (Line line : objects) {
      report.row(
          "objects",
          "objects",
          line.typeAndNamespace(),
          "equal",
          line.equal(),
          "source",
          line.source().count(),
          "destination",
          line.destination().count(),
          "newestAtSource",
          line.source().newest(),
          "newestAtDestination",
          line.destination().newest());
    }
  }
}
